package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.put;
import static dev.palisade.kv.state.TestMachine.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Condition.Field;
import dev.palisade.kv.state.command.Condition.Operator;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Invalid;
import dev.palisade.kv.state.command.Outcome.TxnDone;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.store.Store.Direction;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionsTest {
  private final TestMachine kv = new TestMachine();

  @Test
  void theComparesChooseWhichListRuns() {
    kv.run(put("a", "1"));
    Condition isOne = new Condition.Value(KeyRange.ofKey(bytes("a")), Operator.EQUAL, bytes("1"));

    assertThat(txn(List.of(isOne), opPut("a", "2"), opPut("a", "x")).root().succeeded()).isTrue();
    assertThat(txn(List.of(isOne), opPut("a", "2"), opPut("b", "else")).root().succeeded())
        .isFalse();

    assertThat(kv.value("a")).isEqualTo("2");
    assertThat(kv.value("b")).isEqualTo("else");
  }

  @Test
  void aKeyOfAFullLeaseCanBeWrittenAgain() {
    long lease = ((Outcome.LeaseGranted) kv.run(new Command.GrantLease(60_000))).lease();
    String rest = "k".repeat(Limits.KEY_BYTES - 3);
    kv.runTogether(
        IntStream.range(0, Limits.DELETED_KEY_BYTES / Limits.KEY_BYTES)
            .mapToObj(i -> attached("%03d".formatted(i) + rest, lease))
            .toArray(Command[]::new));
    assertThat(kv.run(attached("one more", lease))).isInstanceOf(Invalid.class);
    assertThat(kv.run(attached("000" + rest, lease))).isInstanceOf(Outcome.PutDone.class);
  }

  private static Command attached(String key, long lease) {
    return new Command.Put(bytes(key), bytes("v"), List.of(), false, lease);
  }

  @Test
  void anAbsentKeyHasNoValueButTheNumberZero() {
    for (Operator operator : Operator.values()) {
      boolean valueHolds = operator == Operator.NOT_EQUAL;
      boolean numberHolds = operator == Operator.EQUAL;

      assertThat(holds(new Condition.Value(KeyRange.ofKey(bytes("absent")), operator, bytes(""))))
          .as("value %s", operator)
          .isEqualTo(valueHolds);
      assertThat(
              holds(
                  new Condition.Number(
                      KeyRange.ofKey(bytes("absent")), operator, Field.VERSION, 0)))
          .as("version %s", operator)
          .isEqualTo(numberHolds);
    }
  }

  @Test
  void numbersOfAKeyAreCompared() {
    kv.run(put("a", "1"));
    kv.run(put("a", "2"));

    assertThat(holds(number(Operator.EQUAL, Field.VERSION, 2))).isTrue();
    assertThat(holds(number(Operator.EQUAL, Field.CREATE_REVISION, 2))).isTrue();
    assertThat(holds(number(Operator.GREATER, Field.MOD_REVISION, 2))).isTrue();
    assertThat(holds(number(Operator.LESS, Field.MOD_REVISION, 3))).isFalse();
  }

  @Test
  void laterOperationsSeeEarlierOnesAndAllShareOneRevision() {
    kv.run(put("a", "0"));

    TxnDone done =
        run(
            List.of(
                opPut("b", "1"),
                new Step.Put(bytes("b"), bytes("2"), 0L, true),
                new Step.Get(bytes("b")),
                new Step.Range(query("a", "z", Direction.DESCENDING), new Query.At.Newest()),
                new Step.Delete(range("a", "b"), true),
                new Step.Range(query("a", "z", Direction.ASCENDING), new Query.At.Newest()),
                new Step.Delete(KeyRange.ofKey(bytes("b")), false),
                new Step.Get(bytes("b"))));

    assertThat(done.root().revision()).isEqualTo(3);
    assertThat(done.root().results()).hasSize(8);
    assertThat(((StepResult.Put) done.root().results().get(1)).previous())
        .extracting(TestMachine::text)
        .isEqualTo("1");
    assertThat(((StepResult.Get) done.root().results().get(2)).found())
        .extracting("version", "modRevision", "createRevision")
        .containsExactly(2L, 3L, 3L);
    assertThat(pairs(done, 3)).isEqualTo("b=2 a=0");
    assertThat(TestMachine.text(((StepResult.Delete) done.root().results().get(4)).previous()))
        .isEqualTo("a=0");
    assertThat(pairs(done, 5)).isEqualTo("b=2");
    assertThat(((StepResult.Get) done.root().results().get(7)).found()).isNull();
    assertThat(kv.value("b", new Query.At.Revision(3))).isEqualTo("-");
  }

  @Test
  void aTransactionThatOnlyReadsHasNoRevisionOfItsOwn() {
    kv.run(put("a", "1"));

    TxnDone done = run(List.of(new Step.Get(bytes("a"))));

    assertThat(done.root().revision()).isEqualTo(2);
    assertThat(kv.machine.revision()).isEqualTo(2);
  }

  @Test
  void aTransactionThatIsRefusedOnItsWayLeavesNothingBehindForTheNextInItsBatch() {
    kv.run(new Command.Put(bytes("big"), new byte[1 << 20], List.of(), false));
    List<Step> ops = new ArrayList<>(List.of(opPut("a", "1"), opPut("a", "2")));
    ops.add(new Step.Delete(KeyRange.ofKey(bytes("big")), false));
    ops.add(new Step.Put(bytes("big"), new byte[1 << 20], 0L, false));
    for (int i = 0; i < 5; i++) {
      ops.add(new Step.Get(bytes("big")));
    }
    RangeQuery all = query("a", "z", Direction.ASCENDING);

    List<Outcome> outcomes =
        kv.runTogether(
            put("a", "0"),
            new Command.Txn(new Step.Choice(List.of(), ops, List.of()), List.of(), Dialect.FLAT),
            new Command.Txn(
                new Step.Choice(
                    List.of(),
                    List.of(new Step.Get(bytes("a")), new Step.Range(all, new Query.At.Newest())),
                    List.of()),
                List.of(),
                Dialect.FLAT));

    assertThat(outcomes.get(1)).isInstanceOf(Invalid.class);
    TxnDone after = (TxnDone) outcomes.get(2);
    assertThat(((StepResult.Get) after.root().results().getFirst()).found())
        .extracting("version", "modRevision")
        .containsExactly(1L, 3L);
    assertThat(after.root().revision()).isEqualTo(3);
    assertThat(kv.value("a")).isEqualTo("0");
  }

  @Test
  void theRangesOfATransactionReadABoundedNumberOfKeysTogether() {
    for (int from = 0; from < 10_001; from += 100) {
      List<Step> puts = new ArrayList<>();
      for (int key = from; key < Math.min(from + 100, 10_001); key++) {
        puts.add(opPut("%05d".formatted(key), ""));
      }
      Command fill =
          new Command.Txn(new Step.Choice(List.of(), puts, List.of()), List.of(), Dialect.FLAT);
      kv.runPayload(RequestCodec.encode(new Request(null, fill)));
    }
    Step half = scan("05000", Shape.COUNT);

    assertThat(counts(run(List.of(half, half)))).containsExactly(5_000L, 5_000L);
    assertThat(refused(scan("10001", Shape.COUNT))).contains("more than 10,000 keys");
    assertThat(refused(half, half, scan("00001", Shape.COUNT))).contains("more than 10,000 keys");
    TxnDone cut = run(List.of(half, scan("10001", Shape.KEYS)));
    var keys = ((StepResult.Range) cut.root().results().getLast()).result();
    assertThat(keys.pairs()).hasSize(5_000);
    assertThat(keys.more()).isTrue();
  }

  private static Step scan(String toExclusive, Shape shape) {
    return new Step.Range(
        new RangeQuery(range("0", toExclusive), 10_000, Direction.ASCENDING, shape),
        new Query.At.Newest());
  }

  private static List<Long> counts(TxnDone done) {
    return done.root().results().stream()
        .map(result -> ((StepResult.Range) result).result().count())
        .toList();
  }

  private String refused(Step... ops) {
    Outcome outcome =
        kv.run(
            new Command.Txn(
                new Step.Choice(List.of(), List.of(ops), List.of()), List.of(), Dialect.FLAT));
    return ((Invalid) outcome).message();
  }

  private boolean holds(Condition compare) {
    return txn(List.of(compare), new Step.Get(bytes("a")), new Step.Get(bytes("a")))
        .root()
        .succeeded();
  }

  private static Condition number(Operator operator, Field field, long number) {
    return new Condition.Number(KeyRange.ofKey(bytes("a")), operator, field, number);
  }

  private static Step opPut(String key, String value) {
    return new Step.Put(bytes(key), bytes(value), 0L, false);
  }

  private static RangeQuery query(String from, String toExclusive, Direction direction) {
    return new RangeQuery(range(from, toExclusive), 100, direction, Shape.PAIRS);
  }

  private TxnDone txn(List<Condition> compares, Step success, Step failure) {
    return (TxnDone)
        kv.run(
            new Command.Txn(
                new Step.Choice(compares, List.of(success), List.of(failure)),
                List.of(),
                Dialect.FLAT));
  }

  private TxnDone run(List<Step> ops) {
    return (TxnDone)
        kv.run(
            new Command.Txn(new Step.Choice(List.of(), ops, List.of()), List.of(), Dialect.FLAT));
  }

  private static String pairs(TxnDone done, int operation) {
    return TestMachine.text(
        ((StepResult.Range) done.root().results().get(operation)).result().pairs());
  }
}
