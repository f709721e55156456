package dev.palisade.kv.edge.lease;

import java.util.Iterator;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The renewals that this node has admitted, and that its {@link LeaseClock} has not recorded. They
 * may wait for room, a majority, the log or the applier, and their clients are not to blame for
 * that. Thread-safe.
 */
final class UnansweredRenewals {
  /** Failed renewals have given back their room, so only this many of their leases are kept. */
  private static final int MOST_FAILED_LEASES = 50_000;

  /** A renewal takes as much memory as this many of its leases. */
  private static final int OVERHEAD_LEASES = 16;

  private final ConcurrentLinkedQueue<Renewal> renewals = new ConcurrentLinkedQueue<>();
  private volatile boolean hasFailed;

  void add(Renewal renewal) {
    renewals.add(renewal);
  }

  /** Drops those that the clock does not need; it needs no failed ones unless it runs. */
  void prune(boolean isClockRunning) {
    long failed = 0;
    for (Iterator<Renewal> each = renewals.iterator(); each.hasNext(); ) {
      Renewal next = each.next();
      if (next.isRecorded()) {
        each.remove();
      } else if (next.hasEnded()) {
        failed += OVERHEAD_LEASES + next.size();
        if (!isClockRunning || failed > MOST_FAILED_LEASES) {
          each.remove();
        }
      }
    }
    hasFailed = failed > 0;
  }

  /** Whether the last {@link #prune} found failed ones, which wait for {@link #holdLeases}. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Call it on the applying thread, before the clock decides. */
  void holdLeases(long nowNanos) {
    for (Iterator<Renewal> each = renewals.iterator(); each.hasNext(); ) {
      Renewal next = each.next();
      if (next.hasEnded()) {
        each.remove();
      }
      if (!next.isRecorded()) {
        next.hold(nowNanos);
      }
    }
  }
}
