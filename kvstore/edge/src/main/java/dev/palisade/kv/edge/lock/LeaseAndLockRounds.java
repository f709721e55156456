package dev.palisade.kv.edge.lock;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.edge.lease.Leases;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.replica.Replica;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Periodic work for leases and locks: the leader proposes to end leases that were not renewed, and
 * every node answers calls that have waited for a lock long enough. It reads the state on the
 * applying thread, and only if there is something to do. One tick at a time.
 */
public final class LeaseAndLockRounds {
  /** Longer than any disk hangs: only one round waits at a time, and it must run. */
  private static final long ROUND_NANOS = 3_600_000_000_000L;

  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final Leadership leadership;
  private final Leases leases;
  private final LockWaiters lockWaiters;
  private final TimeSource time;
  private final AtomicBoolean isWaiting = new AtomicBoolean();

  /**
   * The roles by which waiting calls were judged, and in which term. A node that no longer leads
   * does not keep them in memory.
   */
  private volatile WeakReference<Policy> judged = new WeakReference<>(Policy.OPEN);

  private volatile long judgedTerm;

  public LeaseAndLockRounds(
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      Leadership leadership,
      Leases leases,
      LockWaiters lockWaiters,
      TimeSource time) {
    this.replica = replica;
    this.state = state;
    this.leadership = leadership;
    this.leases = leases;
    this.lockWaiters = lockWaiters;
    this.time = time;
  }

  public void tick(long nowNanos) {
    leases.tick();
    long term = leadership.leadingTerm();
    if (isDue(term, nowNanos) && isWaiting.compareAndSet(false, true)) {
      Runnable missed = () -> isWaiting.set(false);
      replica.readForObserver(new ObserverRead(nowNanos + ROUND_NANOS, () -> run(term), missed));
    }
  }

  /** Whether a tick at this time would have work, as far as is known now. */
  public boolean isDueBy(long nanos) {
    return isDue(leadership.leadingTerm(), nanos);
  }

  private boolean isDue(long term, long nowNanos) {
    if (lockWaiters.missesChangesOf(state.get())) {
      return true;
    }
    if (term == 0) {
      return !lockWaiters.isEmpty()
          && (lockWaiters.needsLeadership() || lockWaiters.isDue(nowNanos) || isToJudge(term));
    }
    return isToJudge(term) || lockWaiters.isDue(nowNanos) || leases.isDue(term, nowNanos);
  }

  private boolean isToJudge(long term) {
    Policy policy = state.get().policy();
    return policy.isEnforced() && (!judged.refersTo(policy) || term != judgedTerm);
  }

  /**
   * Ends the waiting calls of principals that lost the right to them. Their leases run out, because
   * renewals are denied: a holder relies on its lease until its own deadline.
   */
  private void judge(long term) {
    Policy policy = state.get().policy();
    judged = new WeakReference<>(policy);
    judgedTerm = term;
    lockWaiters.endDenied();
  }

  /**
   * Does a round. This node led in this term when the round was due; the term may have ended since.
   */
  private void run(long term) {
    isWaiting.set(false);
    long now = time.monotonicNanos();
    if (!leadership.isHere() && lockWaiters.needsLeadership()) {
      lockWaiters.redirect(leadership.refusal(now));
    }
    lockWaiters.watch(state.get());
    lockWaiters.answerLate(now);
    if (isToJudge(term)) {
      judge(term);
    }
    if (term != 0) {
      leases.proposeWhatIsDue(term, now);
    }
  }
}
