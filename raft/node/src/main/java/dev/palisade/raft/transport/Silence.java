package dev.palisade.raft.transport;

/**
 * Decides when a peer has left questions unanswered for too long. A single lost one does not count:
 * a node that starts asks for pre-votes before its links are up, and then never again. Thread-safe.
 */
final class Silence {
  private final long mostNanos;
  private boolean isWaiting;
  private long firstNanos;
  private long lastNanos;

  Silence(long mostNanos) {
    this.mostNanos = mostNanos;
  }

  /** A message that needs an answer is sent now. */
  synchronized void asked(long nowNanos) {
    if (!isWaiting) {
      isWaiting = true;
      firstNanos = nowNanos;
    }
    lastNanos = nowNanos;
  }

  synchronized void answered() {
    isWaiting = false;
  }

  /** The length of a silence that is too long, which then begins anew; otherwise 0. */
  synchronized long takeOverdueNanos(long nowNanos) {
    long nanos = nowNanos - firstNanos;
    boolean isOverdue = isWaiting && nanos > mostNanos && lastNanos - firstNanos >= mostNanos / 2;
    if (isOverdue || nowNanos - lastNanos > 2 * mostNanos) {
      isWaiting = false;
    }
    return isOverdue ? nanos : 0;
  }
}
