package dev.palisade.raft.replica;

import dev.palisade.raft.clock.TimeSource;

/** When the log writer wrote its newest batches, and began to sync them. Thread-safe. */
final class AppendTimes {
  /** The replica asks after each sync, so it is rarely more than one batch behind. */
  private static final int KEPT = 8;

  private final TimeSource time;
  private final long[] lastIndexes = new long[KEPT];
  private final long[] nanos = new long[KEPT];
  private int oldest;

  AppendTimes(TimeSource time) {
    this.time = time;
  }

  /** The log's file has the entries up to this index now. */
  synchronized void appended(long lastIndex) {
    lastIndexes[oldest] = lastIndex;
    nanos[oldest] = time.monotonicNanos();
    oldest = (oldest + 1) % KEPT;
  }

  /** When a durable proposal was written; the time of the proposal if that is unknown. */
  synchronized long of(ProposalStages proposal) {
    for (int i = 0; i < KEPT; i++) {
      int batch = (oldest + i) % KEPT;
      // An earlier batch had entries of another leader at these indexes.
      if (lastIndexes[batch] >= proposal.lastIndex()
          && nanos[batch] - proposal.proposedNanos() >= 0) {
        return nanos[batch];
      }
    }
    return proposal.proposedNanos();
  }
}
