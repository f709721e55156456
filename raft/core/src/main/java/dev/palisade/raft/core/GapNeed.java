package dev.palisade.raft.core;

/** Whether a leader must write a gap before it proposes further calls; see {@link LeaderGaps}. */
public enum GapNeed {
  NONE,
  /** Calls wait until a gap is committed, or until it is known that none is needed. */
  WAIT,
  /** Propose a gap now. Calls wait. */
  DUE
}
