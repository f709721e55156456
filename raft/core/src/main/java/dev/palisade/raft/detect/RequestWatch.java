package dev.palisade.raft.detect;

import java.util.Arrays;

/**
 * Follows the real requests to one peer from window to window: how long it takes to acknowledge
 * entries, and how many connections to it failed. Not thread-safe.
 */
final class RequestWatch {
  /** Five seconds. */
  private static final int WINDOWS = 10;

  private final WorkWatch replication = new WorkWatch();

  /** A ring with the errors of each window. */
  private final long[] errors = new long[WINDOWS];

  private int window;
  private long errorsBefore;
  private boolean isNewProcess;

  /** The peer has a new process, and the errors so far concern the old one. */
  void restarted() {
    isNewProcess = true;
  }

  /** The window that ends now. */
  Report.Requests next(Sample.Peer now) {
    window = (window + 1) % WINDOWS;
    errors[window] = Math.max(0, now.errors().count() - errorsBefore);
    errorsBefore = now.errors().count();
    if (isNewProcess) {
      isNewProcess = false;
      Arrays.fill(errors, 0);
    }
    long recent = Arrays.stream(errors).sum();
    return new Report.Requests(
        replication.next(now.replication()),
        now.unacknowledgedNanos() / 1_000_000,
        recent == 0 ? LinkErrors.NONE : new LinkErrors(recent, now.errors().cause()));
  }
}
