package dev.palisade.raft.replica;

import dev.palisade.raft.core.Pace;

/**
 * Holds calls back while several entries are on their way to a majority, so that they become one
 * proposal: its messages and syncs cost more than its entries. They wait until those entries are
 * committed, or for one {@link Pace}. Only the replica's turn calls it.
 */
final class PacedProposing {
  /** With fewer callers, the processors are idle, and waiting would gain nothing. */
  static final int LEAST_OPEN_ENTRIES = 4;

  private final Pace pace;
  private long lastIndex;

  PacedProposing(long paceNanos) {
    pace = new Pace(paceNanos);
  }

  /**
   * Whether to propose the waiting calls now. If not, ask again after a commit, and at {@link
   * #dueNanos}.
   */
  boolean allows(boolean fillProposal, long commitIndex, long nowNanos) {
    return pace.allows(fillProposal || lastIndex - commitIndex < LEAST_OPEN_ENTRIES, nowNanos);
  }

  void proposedThrough(long index) {
    lastIndex = index;
  }

  void leadershipLost() {
    lastIndex = 0;
  }

  long dueNanos() {
    return pace.dueNanos();
  }
}
