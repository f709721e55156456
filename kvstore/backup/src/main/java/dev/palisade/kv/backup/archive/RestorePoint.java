package dev.palisade.kv.backup.archive;

import dev.palisade.raft.clock.Hlc;

/** A moment of a cluster. */
public sealed interface RestorePoint {
  /** The state after the last entry up to this timestamp. */
  record Time(long hlc) implements RestorePoint {
    /**
     * The end of a millisecond stands for a time of day; any other timestamp is a place in the log.
     */
    public boolean isOfClock() {
      return Hlc.counter(hlc) == Hlc.MAX_COUNTER;
    }
  }

  /** The state after this entry. */
  record Index(long index) implements RestorePoint {}

  /**
   * The state right after the entry that made this revision. Later entries can change leases, roles
   * or quotas without making a revision. If that entry is gone, it is the oldest base with this
   * revision.
   */
  record Revision(long revision) implements RestorePoint {}

  static RestorePoint atTime(long hlc) {
    return new Time(hlc);
  }

  static RestorePoint atIndex(long index) {
    return new Index(index);
  }

  static RestorePoint atRevision(long revision) {
    return new Revision(revision);
  }
}
