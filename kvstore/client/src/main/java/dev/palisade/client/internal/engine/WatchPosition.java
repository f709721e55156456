package dev.palisade.client.internal.engine;

/**
 * How far a watch has come, and so what to ask for when it continues, on any node. It skips nothing
 * and repeats nothing because a revision arrives whole or not at all.
 */
final class WatchPosition {
  /** The first revision that is missing; 0 before the node has said where the watch starts. */
  private long next;

  /**
   * Nothing has arrived yet.
   *
   * @param fromRevision the first revision asked for; 0 for the next one
   */
  WatchPosition(long fromRevision) {
    next = fromRevision;
  }

  /** The first revision to ask for; 0 for the next one. */
  long next() {
    return next;
  }

  /** The node delivers everything from this revision on. */
  void started(long fromRevision) {
    next = Math.max(next, fromRevision);
  }

  /** All changes of this revision arrived. */
  void received(long revision) {
    next = revision + 1;
  }

  /** Everything up to this revision arrived. */
  void progressed(long revision) {
    next = Math.max(next, revision + 1);
  }
}
