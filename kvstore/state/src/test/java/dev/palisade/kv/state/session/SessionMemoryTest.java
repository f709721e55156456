package dev.palisade.kv.state.session;

import static dev.palisade.kv.state.TestMachine.guard;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.SmallBounds;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the state remembers of its sessions, and what it tells the leader about them. */
class SessionMemoryTest {
  private final TestMachine store =
      new TestMachine(SmallBounds.of(3, 1 << 20, 1 << 20, 9)).draining();

  private List<Long> open() {
    return store.machine.sessions().stream().map(SessionView::id).toList();
  }

  private boolean mayHaveApplied(long session, long sequence) {
    return store.machine.mayHaveApplied(new Request.Once(session, sequence, 0));
  }

  @Test
  void afterARestartANewSessionStillReplacesTheLeastRecentlyUsedOne() {
    long first = store.openSession();
    store.openSession();
    long third = store.openSession();
    store.run(first, 1, put("k", "v"));
    store.reopen();

    long fourth = store.openSession();

    assertThat(open()).containsExactlyInAnyOrder(first, third, fourth);
    assertThat(store.machine.sessions()).extracting(SessionView::ttlMillis).containsOnly(60_000L);
  }

  @Test
  void anIdleSessionEndsUnlessAnEntryAfterTheLeadersLookHasUsedIt() {
    long idle = store.openSession();
    long busy = store.openSession();
    store.run(idle, 1, put("k", "v"));
    long looked = store.machine.appliedIndex();
    store.run(busy, 1, put("k", "v"));

    store.run(new Command.EndIdleSessions(List.of(idle, busy), looked));

    assertThat(open()).containsExactly(busy);
  }

  @Test
  void aSequenceIsCertainlyNotAppliedOnlyIfItsSessionShowsThat() {
    long session = store.openSession();
    store.run(session, 1, put("k", "v", guard("none", 1)));
    store.run(new Request(new Request.Once(session, 2, 2), put("k", "v", guard("none", 1))));
    store.run(session, 3, put("k", "v"));

    assertThat(mayHaveApplied(session, 1)).as("its answer is dropped").isTrue();
    assertThat(mayHaveApplied(session, 2)).as("it was refused").isFalse();
    assertThat(mayHaveApplied(session, 3)).as("it was applied").isTrue();
    assertThat(mayHaveApplied(session, 4)).as("it never ran").isFalse();
    assertThat(mayHaveApplied(session + 1, 1)).as("its session has ended").isTrue();
  }

  @Test
  void itKnowsWhetherAnAcknowledgementWouldFreeAnAnswer() {
    long session = store.openSession();
    store.run(session, 2, put("k", "v"));

    assertThat(store.machine.keepsAnswerBelow(session, 2)).isFalse();
    assertThat(store.machine.keepsAnswerBelow(session, 3)).isTrue();
    assertThat(store.machine.keepsAnswerBelow(session + 1, 3)).isFalse();
  }

  @Test
  void aRefusalForLackOfRoomDoesNotHitTheSequenceOneWindowLater() {
    TestMachine small = new TestMachine(SmallBounds.of(3, 0, 1 << 20, 9)).draining();
    long session = small.openSession();
    small.run(session, 1, put("k", "v"));
    assertThat(small.run(session, 2, put("k", "v"))).isInstanceOf(Outcome.NoRoom.class);
    small.run(new Request(new Request.Once(session, 3, 3), put("k", "v")));

    long later = 2 + Limits.UNACKNOWLEDGED;
    small.run(new Request(new Request.Once(session, later, later), put("k", "later")));

    assertThat(small.value("k")).isEqualTo("later");
  }
}
