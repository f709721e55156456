package dev.palisade.kv.edge;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.replica.PendingProposal;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Periodic work of the leader for leases and locks: it proposes to end leases that were not
 * renewed, and answers calls that have waited for a lock long enough. It reads the state on the
 * applying thread, and only if there is something to do. One tick at a time.
 */
final class OwnershipRounds {
  /** Longer than any disk hangs: only one round waits at a time, and it must run. */
  private static final long ROUND_NANOS = 3_600_000_000_000L;

  /** An entry that was not proposed in this time is decided again. */
  private static final long DEADLINE_NANOS = 1_000_000_000;

  private final EdgeParts parts;
  private final AtomicBoolean isWaiting = new AtomicBoolean();

  /**
   * The roles by which waiting calls were judged, and in which term. A node that no longer leads
   * does not keep them in memory.
   */
  private volatile WeakReference<Policy> judged = new WeakReference<>(Policy.OPEN);

  private volatile long judgedTerm;

  OwnershipRounds(EdgeParts parts) {
    this.parts = parts;
  }

  void tick(long nowNanos) {
    long term = parts.leadership().leadingTerm();
    if (isDue(term, nowNanos) && isWaiting.compareAndSet(false, true)) {
      Runnable missed = () -> isWaiting.set(false);
      parts
          .replica()
          .readForObserver(new ObserverRead(nowNanos + ROUND_NANOS, () -> run(term), missed));
    }
  }

  private boolean isDue(long term, long nowNanos) {
    if (term == 0) {
      return !parts.held().isEmpty();
    }
    return isToJudge(term)
        || parts.held().isDue(nowNanos)
        || (!parts.ownership().hasNoLeases()
            && parts.leases().isDue(term, nowNanos, parts.ownership().hasLocksToPassOn()));
  }

  private boolean isToJudge(long term) {
    Policy policy = parts.policy();
    return policy.isEnforced() && (!judged.refersTo(policy) || term != judgedTerm);
  }

  /**
   * Ends the waiting calls of principals that lost the right to them. Their leases run out, because
   * renewals are denied: a holder relies on its lease until its own deadline.
   */
  private void judge(long term) {
    Policy policy = parts.policy();
    judged = new WeakReference<>(policy);
    judgedTerm = term;
    parts.held().endDenied();
  }

  /**
   * Does a round. This node led in this term when the round was due; the term may have ended since.
   */
  private void run(long term) {
    isWaiting.set(false);
    long now = parts.nowNanos();
    if (parts.leadership().isHere()) {
      parts.held().answerLate(now);
    } else {
      parts.held().refuseAll(parts.leadership().refusal(now));
    }
    if (term == 0) {
      return;
    }
    if (isToJudge(term)) {
      judge(term);
    }
    List<PendingProposal<Outcome>> calls = new ArrayList<>(2);
    for (Command command : parts.leases().decide(parts.ownership(), term, now)) {
      calls.add(new InternalCommand(command, now + DEADLINE_NANOS, parts.leases()::ended));
    }
    if (!calls.isEmpty()) {
      parts.replica().propose(calls);
    }
  }
}
