package dev.palisade.kv.state.command;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.state.Holding;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.session.SessionView;
import dev.palisade.kv.state.store.Store;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** No principal can take all of a limit, and what it holds can be ended. */
class SharesTest {
  private final TestMachine store =
      new TestMachine(new Bounds(5, 1 << 20, 1 << 20, 10, 100, 1 << 20, 10, 3_400, 10)).draining();

  private Outcome run(String principal, Command command) {
    return store.run(new Request(null, command).by(new Caller.Known(principal, 1)));
  }

  private Outcome run(String principal, long session, long sequence, Command command) {
    Request.Once once = new Request.Once(session, sequence, 0);
    return store.run(new Request(once, command).by(new Caller.Known(principal, 1)));
  }

  private long session(String principal) {
    return ((Outcome.SessionOpened) run(principal, new Command.OpenSession(60_000))).session();
  }

  private long lease(String principal) {
    return ((Outcome.LeaseGranted) run(principal, new Command.GrantLease(60_000))).lease();
  }

  /** How many attempts succeed before the first one finds no room. */
  private static int untilNoRoom(IntFunction<Outcome> attempt) {
    int done = 0;
    Outcome outcome;
    while (!((outcome = attempt.apply(done + 1)) instanceof Outcome.Refused)) {
      done++;
    }
    assertThat(outcome).isInstanceOf(Outcome.NoRoom.class);
    return done;
  }

  private static Command acquire(String lock, long lease) {
    return new Command.Acquire(lock, lease, "", LockShare.EXCLUSIVE, false);
  }

  @Test
  void aPrincipalThatOpensSessionsWithoutEndLosesOnlyItsOwn() {
    long honest = session("honest");
    long first = session("greedy");
    for (int i = 0; i < 20; i++) {
      session("greedy");
    }
    long root = session("root");

    assertThat(store.machine.sessions())
        .extracting(SessionView::id)
        .hasSize(5)
        .contains(honest, root)
        .doesNotContain(first);
  }

  @Test
  void aPrincipalGetsFourFifthsOfTheAnswersAndLeasesAndPlaces() {
    long greedy = session("greedy");
    long honest = session("honest");
    assertThat(untilNoRoom(i -> run("greedy", greedy, i, put("k", "v")))).isEqualTo(8);
    assertThat(untilNoRoom(i -> run("honest", honest, i, put("k", "v")))).isEqualTo(2);

    long lease = lease("greedy");
    assertThat(untilNoRoom(_ -> run("greedy", new Command.GrantLease(60_000)))).isEqualTo(7);
    long other = lease("honest");
    assertThat(untilNoRoom(i -> run("greedy", acquire("g" + i, lease)))).isEqualTo(9);
    assertThat(run("honest", acquire("h", other))).isInstanceOf(Outcome.Acquired.class);

    List<Holding> holdings = store.machine.holdings();
    store.reopen();
    assertThat(store.machine.holdings()).isEqualTo(holdings);
  }

  @Test
  void anAnswerIsNotCutBecauseOthersKeepTheirs() {
    long greedy = store.openSession();
    long reader = store.openSession();
    store.run(put("a", "x".repeat(3_000)));
    store.run(put("b", "x".repeat(3_000)));
    untilNoRoom(i -> store.run(greedy, i, put("k", "v")));
    RangeQuery both =
        new RangeQuery(
            TestMachine.range("a", "c"), 10, Store.Direction.ASCENDING, RangeQuery.Shape.PAIRS);
    Command.Txn txn =
        new Command.Txn(
            new Step.Choice(
                List.of(),
                List.of(
                    new Step.Put(bytes("c"), bytes("v"), 0L, false),
                    new Step.Range(both, new Query.At.Newest())),
                List.of()),
            List.of(),
            Dialect.FLAT);

    assertThat(store.run(reader, 1, txn)).isInstanceOf(Outcome.NoRoom.class);
    assertThat(store.value("c")).isEqualTo("-");

    store.run(new Command.DropAnswers(List.of(new Command.Acknowledged(greedy, 11))));
    assertThat(store.run(reader, 1, txn)).as("a retry").isInstanceOf(Outcome.NoRoom.class);
    assertThat(store.run(reader, 2, txn)).isInstanceOf(Outcome.TxnDone.class);
  }

  @Test
  void aSessionThatWasUsedMeanwhileIsNotEndedAsIdle() {
    long idle = store.openSession();
    long busy = store.openSession();
    long decidedAt = store.machine.appliedIndex();
    store.run(busy, 1, put("k", "v"));

    store.run(new Command.EndIdleSessions(List.of(idle, busy), decidedAt));

    assertThat(store.machine.sessions()).extracting(SessionView::id).containsExactly(busy);
  }

  @Test
  void sessionsEndWithTheirPrincipalAndAnAdministratorEndsItsLeases() {
    store.run(new Command.PutPrincipal("gone", List.of()));
    session("gone");
    run("gone", acquire("lock", lease("gone")));
    Outcome waiting = run("next", acquire("lock", lease("next")));

    store.run(new Command.DropPrincipal("gone"));
    assertThat(store.machine.sessions()).isEmpty();
    assertThat(store.machine.holdings())
        .extracting(Holding::principal)
        .containsExactly("gone", "next");

    assertThat(store.run(new Command.EndHoldings("gone")))
        .isEqualTo(new Outcome.HoldingsEnded(0, 1, 0));
    assertThat(store.machine.holdings()).extracting(Holding::principal).containsExactly("next");
    assertThat(store.machine.ownership().positionOf("lock", ((Outcome.Acquired) waiting).ticket()))
        .isZero();
    assertThat(store.machine.ownership().isHeld("lock")).isTrue();
  }
}
