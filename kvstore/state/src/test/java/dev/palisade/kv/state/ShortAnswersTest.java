package dev.palisade.kv.state;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.AnswerNotShort;
import dev.palisade.kv.state.command.Outcome.TxnDone;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A command that asks for a short answer has one, or does nothing and may come again. */
class ShortAnswersTest {
  private final TestMachine kv = new TestMachine();

  private static Request shortly(Step... ops) {
    return new Request(
            null,
            new Command.Txn(
                new Step.Choice(List.of(), List.of(ops), List.of()), List.of(), Dialect.FLAT))
        .shortly();
  }

  private static Step opPut(String key, String value) {
    return new Step.Put(bytes(key), bytes(value), 0L, false);
  }

  private static Step range(Shape shape, int limit) {
    return new Step.Range(
        new RangeQuery(TestMachine.range("k", "l"), limit, Store.Direction.ASCENDING, shape),
        new Query.At.Newest());
  }

  private void fill(int keys) {
    List<Command> puts = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      puts.add(put("k%03d".formatted(i), "v"));
    }
    kv.runTogether(puts.toArray(Command[]::new));
  }

  @Test
  void aLongValueIsNotReadAndWhatWasPutBeforeIsTakenBack() {
    kv.run(put("long", "v".repeat(4_096)));
    kv.run(put("short", "v"));

    assertThat(kv.run(shortly(opPut("a", "1"), new Step.Get(bytes("long")))))
        .isEqualTo(new AnswerNotShort());
    assertThat(kv.value("a")).isEqualTo("-");
    assertThat(kv.run(shortly(opPut("a", "1"), new Step.Get(bytes("short")))))
        .isInstanceOf(TxnDone.class);
    assertThat(kv.value("a")).isEqualTo("1");
  }

  @Test
  void previousValuesCountToo() {
    kv.run(put("long", "v".repeat(4_096)));

    Command put = new Command.Put(bytes("long"), bytes("2"), List.of(), true);
    assertThat(kv.run(new Request(null, put).shortly())).isEqualTo(new AnswerNotShort());
    Command delete = new Command.Delete(KeyRange.ofKey(bytes("long")), List.of(), true);
    assertThat(kv.run(new Request(null, delete).shortly())).isEqualTo(new AnswerNotShort());
    assertThat(kv.value("long")).hasSize(4_096);
  }

  @Test
  void aRangeIsNeverCutToBeShort() {
    fill(129);

    assertThat(kv.run(shortly(range(Shape.COUNT, 1)))).isEqualTo(new AnswerNotShort());
    assertThat(kv.run(shortly(range(Shape.KEYS, 1_000)))).isEqualTo(new AnswerNotShort());
    assertThat(kv.run(shortly(range(Shape.PAIRS, 1_000)))).isEqualTo(new AnswerNotShort());
    TxnDone page = (TxnDone) kv.run(shortly(range(Shape.PAIRS, 10)));
    assertThat(((StepResult.Range) page.root().results().getFirst()).result().pairs()).hasSize(10);
  }

  @Test
  void aDeletionOfManyKeysIsNotShort() {
    fill(129);
    Request many =
        new Request(null, new Command.Delete(TestMachine.range("k", "l"), List.of(), false));

    assertThat(kv.run(many.shortly())).isEqualTo(new AnswerNotShort());
    assertThat(kv.run(many)).extracting("deleted").isEqualTo(129L);
  }

  @Test
  void aSessionRemembersOnlyTheWholeAnswer() {
    kv.run(put("long", "v".repeat(10_000)));
    long session = kv.openSession();
    Step get = new Step.Get(bytes("long"));
    Command txn =
        new Command.Txn(
            new Step.Choice(List.of(), List.of(opPut("a", "1"), get), List.of()),
            List.of(),
            Dialect.FLAT);
    Request request = new Request(new Request.Once(session, 1, 0), txn);

    assertThat(kv.run(request.shortly())).isEqualTo(new AnswerNotShort());
    Outcome first = kv.run(request);
    assertThat(first).isInstanceOf(TxnDone.class);
    assertThat(kv.run(request.shortly())).as("kept, and long").isEqualTo(new AnswerNotShort());
    assertThat(kv.run(request)).usingRecursiveComparison().isEqualTo(first);
    assertThat(kv.get("a")).extracting("version").isEqualTo(1L);
  }

  @Test
  void aLongValueIsOnlyReadToCompareItsOrder() {
    kv.run(put("long", "v".repeat(4_096)));

    assertThat(compare(Condition.Operator.EQUAL)).extracting("root.succeeded").isEqualTo(false);
    assertThat(compare(Condition.Operator.NOT_EQUAL)).extracting("root.succeeded").isEqualTo(true);
    assertThat(compare(Condition.Operator.GREATER)).isEqualTo(new AnswerNotShort());
  }

  private Outcome compare(Condition.Operator operator) {
    Condition compare = new Condition.Value(KeyRange.ofKey(bytes("long")), operator, bytes("a"));
    Command txn =
        new Command.Txn(
            new Step.Choice(List.of(compare), List.of(), List.of()), List.of(), Dialect.FLAT);
    return kv.run(new Request(null, txn).shortly());
  }
}
