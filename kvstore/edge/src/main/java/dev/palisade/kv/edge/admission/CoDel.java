package dev.palisade.kv.edge.admission;

/**
 * Tells a standing queue from a burst, and paces the drops that signal it to the sender (Nichols
 * and Jacobson, "Controlling Queue Delay", 2012; RFC 8289). A queue is standing once its delay has
 * stayed above a target for an interval. The first drop comes then, and the n-th one after a
 * further interval / sqrt(n - 1), until the delay is below the target again.
 *
 * <p>The RFC chooses the interval from the round-trip time of the senders. Here it follows their
 * timeout, so that a patient caller is not refused early: a timeout of 500 ms gives the RFC's
 * interval of 100 ms and target of 5 ms. Not thread-safe.
 */
final class CoDel {
  private static final long LEAST_TARGET_NANOS = 5_000_000;
  private static final long MOST_INTERVAL_NANOS = 2_000_000_000;
  private static final int INTERVALS_OF_TIMEOUT = 5;
  private static final int TARGETS_OF_INTERVAL = 20;

  private boolean isAboveTarget;
  private long nextDropNanos;

  /** Since the delay was last below the target. */
  private long drops;

  /**
   * Whether to drop the oldest element now.
   *
   * @param delayNanos how long it has waited
   * @param timeoutNanos how long its sender waits in all
   */
  boolean drops(long delayNanos, long timeoutNanos, long nowNanos) {
    long interval = Math.min(timeoutNanos / INTERVALS_OF_TIMEOUT, MOST_INTERVAL_NANOS);
    long target = Math.max(interval / TARGETS_OF_INTERVAL, LEAST_TARGET_NANOS);
    if (delayNanos < target) {
      reset();
      return false;
    }
    if (!isAboveTarget) {
      isAboveTarget = true;
      nextDropNanos = nowNanos + interval;
    }
    if (nowNanos - nextDropNanos < 0) {
      return false;
    }
    drops++;
    nextDropNanos = nowNanos + 1 + (long) (interval / Math.sqrt((double) drops));
    return true;
  }

  /** The queue was empty. */
  void reset() {
    isAboveTarget = false;
    drops = 0;
  }
}
