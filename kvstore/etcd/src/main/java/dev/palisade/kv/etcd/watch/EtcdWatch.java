package dev.palisade.kv.etcd.watch;

import dev.palisade.proto.etcd.WatchCreateRequest;

/** A watch that its client knows. */
final class EtcdWatch {

  private final long id;
  private final long idAtEdge;
  private final boolean takesFragments;
  private final boolean wantsProgress;
  private final long compactedRevision;

  private boolean hadEvents;

  /**
   * Has no events yet.
   *
   * @param compactedRevision as etcd counts it, when the watch was created
   */
  EtcdWatch(long id, long idAtEdge, WatchCreateRequest request, long compactedRevision) {
    this.compactedRevision = request.getStartRevision() == 0 ? 0 : compactedRevision;
    this.id = id;
    this.idAtEdge = idAtEdge;
    takesFragments = request.getFragment();
    wantsProgress = request.getProgressNotify();
  }

  long id() {
    return id;
  }

  long idAtEdge() {
    return idAtEdge;
  }

  boolean wantsProgress() {
    return wantsProgress;
  }

  /** A period has ended; returns whether the watch is now owed a notification of progress. */
  boolean endPeriod() {
    boolean isProgressDue = wantsProgress && !hadEvents;
    hadEvents = false;
    return isProgressDue;
  }

  void gotEvents() {
    hadEvents = true;
  }

  boolean takesFragments() {
    return takesFragments;
  }

  /** What the compacted revision replaced counts as compacted, although the store still has it. */
  boolean showsPrevious(long revision) {
    return revision != compactedRevision;
  }
}
