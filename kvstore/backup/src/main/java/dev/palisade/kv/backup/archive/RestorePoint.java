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
   * or quotas without making a revision.
   *
   * @param keysOnly whether a later state with this revision will do if that entry is gone, since
   *     it has the same keys
   */
  record Revision(long revision, boolean keysOnly) implements RestorePoint {}

  static RestorePoint atTime(long hlc) {
    return new Time(hlc);
  }

  static RestorePoint atIndex(long index) {
    return new Index(index);
  }

  static RestorePoint atRevision(long revision) {
    return new Revision(revision, false);
  }

  /** The same moment, for a caller that reads only its keys. */
  default RestorePoint forKeys() {
    return this instanceof Revision(var revision, _) ? new Revision(revision, true) : this;
  }
}
