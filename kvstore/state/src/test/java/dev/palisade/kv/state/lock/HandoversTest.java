package dev.palisade.kv.state.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.SmallBounds;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome.Acquired;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Locks that pass to the next client in later commands, because each grants only a few. */
class HandoversTest {
  private static final Bounds ONE_AT_A_TIME =
      SmallBounds.ofCounts(
          Bounds.STANDARD.sessions(), Bounds.STANDARD.answers(), Bounds.STANDARD.fences(), 1);
  private static final Command CONTINUE = new Command.CheckpointLeases(1, List.of());

  private final TestMachine kv = new TestMachine(ONE_AT_A_TIME);

  /** The lease 1 ended while lease 2 waited for three of its locks. */
  @BeforeEach
  void endTheHolder() {
    kv.runTogether(new Command.GrantLease(10_000), new Command.GrantLease(10_000));
    for (long lease = 1; lease <= 2; lease++) {
      for (String lock : List.of("a", "b", "c")) {
        acquire(lock, lease);
      }
    }
    kv.run(new Command.RevokeLease(1, List.of()));
  }

  private Acquired acquire(String lock, long lease) {
    return (Acquired) kv.run(new Command.Acquire(lock, lease, "", LockShare.EXCLUSIVE, false));
  }

  private List<String> held() {
    return Stream.of("a", "b", "c").filter(kv.machine.ownership()::isHeld).toList();
  }

  @Test
  void eachCommandGrantsALimitedNumberOfLocksInOrder() {
    assertThat(held()).containsExactly("a");
    kv.run(CONTINUE);
    assertThat(held()).containsExactly("a", "b");
    assertThat(kv.machine.ownership().hasLocksToPassOn()).isTrue();
    kv.run(CONTINUE);
    assertThat(held()).containsExactly("a", "b", "c");
    assertThat(kv.machine.ownership().hasLocksToPassOn()).isFalse();
  }

  @Test
  void nobodyOvertakesAClientWhoseLockIsStillToCome() {
    assertThat(acquire("b", 2).token()).isZero();
    assertThat(kv.machine.ownership().waiting("b")).isEqualTo(2);
  }

  @Test
  void aQueueTakesTenThousandWaitersAndRefusesTheNext() {
    long lease = 0;
    for (int waiter = 0; waiter <= 10_000; waiter += Limits.LEASE_PLACES) {
      kv.run(new Command.GrantLease(10_000));
      lease = kv.machine.applied().index();
      Command[] acquires = new Command[Math.min(Limits.LEASE_PLACES, 10_001 - waiter)];
      Arrays.fill(acquires, new Command.Acquire("crowded", lease, "", LockShare.EXCLUSIVE, false));
      assertThat(kv.runTogether(acquires)).hasOnlyElementsOfType(Acquired.class);
    }
    assertThat(kv.run(new Command.Acquire("crowded", lease, "", LockShare.EXCLUSIVE, false)))
        .asString()
        .contains("limit of 10,000 waiters reached for lock 'crowded'");
    assertThat(kv.machine.ownership().waiting("crowded")).isEqualTo(10_000);
  }

  @Test
  void aReplicaThatRestartsPassesOnTheSameLocks() {
    kv.machine = new KvStateMachine(kv.store, ONE_AT_A_TIME);
    assertThat(kv.machine.ownership().hasLocksToPassOn()).isTrue();
    kv.run(CONTINUE);
    assertThat(held()).containsExactly("a", "b");
  }
}
