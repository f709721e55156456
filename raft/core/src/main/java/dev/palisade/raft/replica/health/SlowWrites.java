package dev.palisade.raft.replica.health;

import dev.palisade.raft.detect.Report;

/**
 * Remembers that a leader's writes are slow, also while it writes nothing: until a fast write, or
 * for the time of twenty slow ones. One thread observes, and any may ask.
 */
final class SlowWrites {
  /** With longer writes, a canary that waits for another write first cannot be in time. */
  private static final long SLOW_MICROS = 1_000_000;

  private static final int WRITES = 20;
  private static final long LONGEST_MICROS = 60_000_000;

  private volatile long untilNanos = Long.MIN_VALUE;

  void observe(Report.Vitals own, long nowNanos) {
    long micros = Math.max(own.disk().micros(), own.commit().micros());
    if (own.leads() && micros > SLOW_MICROS) {
      untilNanos = nowNanos + 1_000 * Math.min(WRITES * micros, LONGEST_MICROS);
    } else if (!own.leads() || micros > 0) {
      untilNanos = Long.MIN_VALUE;
    }
  }

  boolean areRecent(long nowNanos) {
    return nowNanos < untilNanos;
  }
}
