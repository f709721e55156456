package dev.palisade.kv.state;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.put;
import static dev.palisade.kv.state.TestMachine.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.Store;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An entry that a program of format 2 wrote has the effect that it had there, not today's. */
class Format2RulesTest {
  private final TestMachine old = new TestMachine(Bounds.FORMAT_2);
  private final TestMachine today = new TestMachine();

  @Test
  void aTransactionCountsAnyNumberOfKeys() {
    inBoth(Limits.TXN_RANGE_KEYS + 1, i -> put("k" + i, ""));
    RangeQuery count =
        new RangeQuery(range("k", "l"), 1, Store.Direction.ASCENDING, RangeQuery.Shape.COUNT);
    Command txn =
        new Command.Txn(
            new Step.Choice(
                List.of(),
                List.of(
                    new Step.Range(count, new Query.At.Newest()),
                    new Step.Put(bytes("x"), bytes("1"), 0L, false)),
                List.of()),
            List.of(),
            Dialect.FLAT);

    assertThat(old.run(txn)).isInstanceOf(Outcome.TxnDone.class);
    assertThat(today.run(txn)).isInstanceOf(Outcome.Invalid.class);
  }

  @Test
  void protectedPrefixesMayBeLongTogether() {
    inBoth(1, _ -> new Command.Grant("f", "", false, null));
    inBoth(1_100, i -> new Command.Protect(bytes(i + "p".repeat(4_000)), "f"));
    Command more = new Command.Protect(bytes("q".repeat(4_000)), "f");

    assertThat(old.run(more)).isInstanceOf(Outcome.Protected.class);
    assertThat(today.run(more)).isInstanceOf(Outcome.Invalid.class);
  }

  @Test
  void aSessionBeyondTheLimitEndsTheLeastRecentlyUsed() {
    inBoth(10_000, _ -> new Command.OpenSession(60_000));
    old.run(1, 1, put("a", "1"));

    assertThat(old.run(new Command.OpenSession(60_000))).isInstanceOf(Outcome.SessionOpened.class);
    assertThat(old.run(2, 1, put("a", "2"))).isInstanceOf(Outcome.NoSuchSession.class);
    assertThat(old.run(1, 2, put("a", "3"))).isInstanceOf(Outcome.PutDone.class);
  }

  @Test
  void anyNumberOfShortAnswersIsKept() {
    inBoth(7, _ -> new Command.OpenSession(60_000));
    for (int session = 1; session <= 7; session++) {
      assertThat(mutate(session, 4_000, put("a", "1"))).allMatch(Outcome.PutDone.class::isInstance);
    }
  }

  @Test
  void answersBeyondTheLimitEndTheLeastRecentlyUsedSession() {
    inBoth(10, _ -> new Command.OpenSession(60_000));
    old.run(put("large", "v".repeat(1 << 20)));
    Command read =
        new Command.Txn(
            new Step.Choice(List.of(), List.of(new Step.Get(bytes("large"))), List.of()),
            List.of(),
            Dialect.FLAT);
    for (int session = 1; session <= 10; session++) {
      assertThat(mutate(session, 7, read)).allMatch(Outcome.TxnDone.class::isInstance);
    }

    assertThat(old.machine.hasSession(1)).isFalse();
    assertThat(old.machine.hasSession(2)).isTrue();
  }

  private List<Outcome> mutate(long session, int times, Command command) {
    return IntStream.rangeClosed(1, times)
        .mapToObj(
            sequence -> apply(old, new Request(new Request.Once(session, sequence, 0), command)))
        .toList();
  }

  private void inBoth(int times, IntFunction<Command> commands) {
    for (int i = 0; i < times; i++) {
      apply(old, new Request(null, commands.apply(i)));
      apply(today, new Request(null, commands.apply(i)));
    }
  }

  /** Without recomputing the hash after each entry. */
  private static Outcome apply(TestMachine kv, Request request) {
    long index = kv.machine.appliedIndex() + 1;
    return kv.machine.apply(List.of(TestMachine.entry(index, 1_000 * index, request))).getFirst();
  }
}
