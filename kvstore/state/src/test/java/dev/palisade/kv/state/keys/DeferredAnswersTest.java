package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Order;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.command.RangeQuery.Window;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.Store.Direction;
import dev.palisade.raft.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeferredAnswersTest {
  private static final Command.KeyRange ALL = TestMachine.range("k", "l");
  private static final Query.At NOW = new Query.At.Newest();

  private final TestMachine kv = new TestMachine().atLevel(FeatureLevel.ANY_SIZE);

  @Test
  void piecesOfAnySizeHaveThePairsOfOneAnswerInEveryPass() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 100; i++) {
      String key = "k" + random.nextInt(40);
      // Some values differ only beyond what a sorted run keeps of them.
      String value =
          "v".repeat(List.of(0, 63, 64, 100, 5_000).get(random.nextInt(5)))
              + "azv".charAt(random.nextInt(3));
      kv.run(i % 7 == 0 ? TestMachine.delete(key) : put(key, value));
    }
    for (int i = 0; i < 500; i++) {
      RangeQuery range =
          new RangeQuery(
              ALL,
              random.nextBoolean() ? 0 : random.nextInt(40),
              new RangeQuery.Sorting(Order.values()[i % 5], Direction.values()[i % 2]),
              Shape.values()[i % 3],
              new Window(random.nextInt(40), 0),
              Window.ALL);
      Query.Range query =
          new Query.Range(
              range, random.nextBoolean() ? NOW : new Query.At.Revision(random.nextInt(1, 80)));
      Outcome.RangeResult expected = ((Query.Answer.Ranged) kv.machine.read(query)).result();
      Deferral deferral = new Deferral(Deferral.ALWAYS);
      try (StateView view = kv.machine.view()) {
        view.read(query, deferral, () -> {});
        DeferredPairs pairs = view.pairs(deferral.sources().getFirst(), 1 << random.nextInt(14));

        for (int pass = 0; pass < 2; pass++) {
          assertThat(TestMachine.text(readAll(pairs)))
              .as("%s", query)
              .isEqualTo(TestMachine.text(expected.pairs()));
          assertThat(pairs.count()).isEqualTo(expected.count());
          assertThat(pairs.hasMore()).isEqualTo(expected.more());
          pairs.rewind();
        }
      }
    }
  }

  @Test
  void noCompactionComesBetweenAWriteAndTheViewOfItsAnswer() {
    kv.runTogether(put("k1", "a"), put("k2", "b"));
    long index = kv.machine.appliedIndex();
    Request compact = new Request(null, new Command.Compact(kv.machine.revision() + 1));

    List<Outcome> outcomes =
        kv.machine.apply(
            List.of(
                TestMachine.entry(index + 1, 0, deferring(new Step.Delete(ALL, true))),
                TestMachine.entry(index + 2, 0, compact)));

    try (StateView view = kv.machine.view()) {
      PairSource previous =
          Objects.requireNonNull(kv.machine.leftOutOf(outcomes.getFirst())).getFirst();
      kv.run(compact);
      assertThat(TestMachine.text(readAll(view.pairs(previous, 1)))).isEqualTo("k1=a k2=b");
    }
  }

  @Test
  void aWriteThatPassesManyKeysLetsOthersGoOnAndIsMeasuredInSteps() {
    int keys = 40_000;
    for (int from = 0; from < keys; from += 10_000) {
      kv.runTogether(
          IntStream.range(from, from + 10_000)
              .mapToObj(i -> put("k" + i, ""))
              .toArray(Command[]::new));
    }
    Request write =
        deferring(
            new Step.Put(bytes("k"), bytes(""), 0L, false),
            new Step.Range(RangeQuery.of(ALL), NOW));
    AtomicInteger overtaken = new AtomicInteger();

    Outcome outcome =
        kv.machine
            .apply(
                List.of(TestMachine.entry(kv.machine.appliedIndex() + 1, 0, write)),
                overtaken::incrementAndGet)
            .getFirst();

    assertThat(overtaken).hasValueGreaterThan(100);
    try (StateView view = kv.machine.view()) {
      DeferredPairs pairs =
          view.pairs(Objects.requireNonNull(kv.machine.leftOutOf(outcome)).getFirst(), 1);
      AtomicInteger measured = new AtomicInteger();
      pairs.measure((_, _) -> measured.incrementAndGet());
      assertThat(pairs.hasEnded()).isFalse();
      pairs.measure((_, _) -> measured.incrementAndGet());
      assertThat(pairs.count()).isEqualTo(measured.get()).isEqualTo(keys + 1);
    }
  }

  @Test
  void anAnswerInOneResultHasRoomForOneValueOfAnySize() {
    byte[] value = new byte[Limits.LARGEST_VALUE_BYTES];
    kv.run(txn(new Step.Put(bytes("k1"), value, 0L, false)));
    kv.run(txn(new Step.Put(bytes("k2"), value, 0L, false)));
    long session = kv.openSession();

    var page =
        (Query.Answer.Ranged)
            kv.machine.read(
                new Query.Range(new RangeQuery(ALL, 10, Direction.ASCENDING, Shape.PAIRS), NOW));

    assertThat(page.result().pairs()).hasSize(1);
    assertThat(kv.run(txn(new Step.Delete(ALL, true)))).isInstanceOf(Outcome.Impossible.class);
    for (int attempt = 0; attempt < 2; attempt++) {
      var deleted = (Outcome.DeleteDone) kv.run(session, 1, TestMachine.delete("k1"));
      assertThat(deleted.previous().getFirst().value().length).isEqualTo(value.length);
      kv.reopen();
    }
  }

  private static Command txn(Step... steps) {
    return new Command.Txn(
        new Step.Choice(List.of(), List.of(steps), List.of()), List.of(), Dialect.WHOLE);
  }

  private static Request deferring(Step... steps) {
    return new Request(null, txn(steps)).with(new Request.Room(0, 60));
  }

  private static List<KeyValue> readAll(DeferredPairs pairs) {
    List<KeyValue> all = new ArrayList<>();
    while (!pairs.hasEnded()) {
      all.addAll(pairs.read());
    }
    return all;
  }
}
