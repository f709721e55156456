package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.model.Descriptions;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.SmallBounds;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.TableCensus;
import dev.palisade.raft.FeatureLevel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WideDeletionsTest {
  private static final int KEYS = 30_000;
  private static final Request ALL =
      new Request(null, new Command.Delete(range("k", "l"), List.of(), false));

  private final TestMachine kv = new TestMachine().atLevel(FeatureLevel.ANY_SIZE);

  @Test
  void aRangeIsDeletedAtOneRevisionIfTheDiskHasRoom() {
    fill(0);
    long before = kv.machine.revision();

    assertThat(kv.run(ALL.with(new Request.Room(3 << 20))))
        .asString()
        .contains("the disk has no room");
    Outcome.DeleteDone done = (Outcome.DeleteDone) kv.run(ALL.with(new Request.Room(5 << 20)));

    assertThat(done.deleted()).isEqualTo(KEYS);
    assertThat(done.revision()).isEqualTo(before + 1);
    assertThat(kv.value("k29999")).isEqualTo("-");
    assertThat(kv.value("k29999", new Query.At.Revision(before))).isEqualTo("v");
    requireNothingAfterACompaction();
  }

  @Test
  void aLeaseTakesAnyNumberOfKeysAndEndsWithThem() {
    kv.run(new Command.GrantLeaseAs(7, 1_000));
    fill(7);
    kv.reopen();
    assertThat(kv.machine.ownership().leases().diskBytesToEnd()).isGreaterThan(128L * KEYS);
    long before = kv.machine.revision();

    assertThat(kv.run(new Command.RevokeLease(7, List.of())))
        .isEqualTo(new Outcome.LeaseRevoked(true, KEYS, before + 1));
    assertThat(kv.machine.ownership().leases().diskBytesToEnd()).isZero();
    requireNothingAfterACompaction();
  }

  @Test
  void comparedValuesAreLongWorkAndHaveALimit() {
    AnswerBudget budget =
        AnswerBudget.of(
            ALL.with(new Request.Room(0, 1)), Limits.ANSWER_BYTES, Bounds.Rules.CURRENT);
    AtomicLong pauses = new AtomicLong();
    budget.forEachKey(pauses::incrementAndGet);

    assertThat(IntStream.range(0, 7_000).takeWhile(_ -> budget.skim(1 << 20)).count())
        .isEqualTo(25_000_000 / 4_096);
    assertThat(pauses).hasPositiveValue();
  }

  @Test
  void aLowerLevelGrantsNoRoom() {
    assertThat(
            new TestMachine().atLevel(FeatureLevel.ONE_HISTORY).run(ALL.with(new Request.Room(1))))
        .asString()
        .contains("needs feature level 7");
  }

  /** Deletions overlap each other and puts, in one batch and one command; a quota refuses some. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5})
  @Tag("long")
  void piecesChangeNoOutcomeAndNoHash(int pieceKeys) {
    Random random = new Random(pieceKeys);
    TestMachine inPieces = new TestMachine().atLevel(FeatureLevel.ANY_SIZE);
    inPieces.machine =
        new KvStateMachine(
            inPieces.store, Bounds.STANDARD, SmallBounds.inPieces(StateSizes.SMALL, pieceKeys));
    Set<Class<?>> kinds = new HashSet<>();
    for (int round = 0; round < 600; round++) {
      Command[] batch =
          Stream.generate(() -> command(random))
              .limit(1 + random.nextInt(4))
              .toArray(Command[]::new);
      List<Outcome> expected = kv.runTogether(batch);
      assertThat(expected).doesNotHaveAnyElementsOfTypes(Outcome.Invalid.class);
      expected.forEach(outcome -> kinds.add(outcome.getClass()));

      List<Outcome> found = new ArrayList<>();
      while (found.size() < batch.length) { // Long work ends a batch.
        found.addAll(inPieces.runTogether(Arrays.copyOfRange(batch, found.size(), batch.length)));
      }
      assertThat(found)
          .map(Descriptions::of)
          .isEqualTo(expected.stream().map(Descriptions::of).toList());
      assertThat(inPieces.machine.stateHash()).isEqualTo(kv.machine.stateHash());
    }
    assertThat(kinds).contains(Outcome.TxnDone.class, Outcome.OverQuota.class);
  }

  private Command command(Random random) {
    return switch (random.nextInt(20)) {
      case 0 -> new Command.RevokeLease(7, List.of());
      case 1, 2, 3, 4 -> new Command.GrantLeaseAs(7, 1_000);
      case 5 -> new Command.SetQuota(bytes("k"), 300 + random.nextInt(1_500));
      case 6 -> new Command.Compact(kv.machine.revision());
      default -> txn(Stream.generate(() -> step(random)).limit(16).toList());
    };
  }

  private static Step step(Random random) {
    int from = 10 + random.nextInt(30);
    Command.KeyRange keys = range("k" + from, "k" + (from + 1 + random.nextInt(14)));
    return switch (random.nextInt(9)) {
      case 0 -> new Step.Delete(keys, random.nextBoolean());
      case 1 -> new Step.Get(keys.from());
      case 2 ->
          new Step.Range(
              new RangeQuery(
                  keys, 100, Store.Direction.values()[random.nextInt(2)], RangeQuery.Shape.PAIRS),
              new Query.At.Newest());
      default ->
          new Step.Put(
              keys.from(),
              new byte[random.nextInt(60)],
              random.nextInt(3) == 0 ? 7L : 0L,
              random.nextBoolean());
    };
  }

  private void fill(long lease) {
    for (int from = 0; from < KEYS; from += 100) {
      Command puts =
          txn(
              IntStream.range(from, from + 100)
                  .<Step>mapToObj(key -> new Step.Put(bytes("k" + key), bytes("v"), lease, false))
                  .toList());
      kv.machine.apply(
          List.of(TestMachine.entry(kv.machine.appliedIndex() + 1, 0, new Request(null, puts))));
    }
  }

  private static Command txn(List<Step> steps) {
    return new Command.Txn(new Step.Choice(List.of(), steps, List.of()), List.of(), Dialect.PAGED);
  }

  private void requireNothingAfterACompaction() {
    kv.run(new Command.Compact(kv.machine.revision()));
    assertThat(TableCensus.of(kv.store))
        .filteredOn(table -> table.rows() > 0)
        .map(TableCensus::table)
        .containsExactly("meta", "terms");
  }
}
