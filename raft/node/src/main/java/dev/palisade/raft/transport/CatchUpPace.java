package dev.palisade.raft.transport;

/**
 * Decides when the next part of the log may be read from disk for followers that are far behind.
 * After each read, the disk gets as much time for other work as the read took: a fast disk hardly
 * delays them, and a busy one is never busy for more than half of the time because of them. Pure;
 * not thread-safe.
 */
final class CatchUpPace {
  /** After a read that hung, followers must not wait for as long again. */
  private static final long MOST_NANOS = 1_000_000_000;

  private boolean hasRead;
  private long nextNanos;

  /** A read took from one moment to the other. */
  void read(long fromNanos, long untilNanos) {
    hasRead = true;
    nextNanos = untilNanos + Math.min(untilNanos - fromNanos, MOST_NANOS);
  }

  /** How long the next read must wait; 0 or less if it may begin. */
  long pauseNanos(long nowNanos) {
    return hasRead ? nextNanos - nowNanos : 0;
  }
}
