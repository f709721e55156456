package dev.palisade.client.internal.engine;

/**
 * Limits how many calls are sent again after the leader refused them for overload: one for ten
 * calls, and a few in any case. Without it, every refused call returns, and the more the leader
 * refuses, the more it gets.
 */
final class RetryBudget {
  private static final double PER_CALL = 0.1;
  private static final double PER_SECOND = 10;
  private static final double MOST = 100;

  private double left = MOST;
  private long countedNanos;

  RetryBudget(long nowNanos) {
    countedNanos = nowNanos;
  }

  /** A call was made. */
  void called() {
    left = Math.min(MOST, left + PER_CALL);
  }

  /** Takes one retry; returns false if none is left. */
  boolean take(long nowNanos) {
    left = Math.min(MOST, left + (nowNanos - countedNanos) * PER_SECOND / 1e9);
    countedNanos = nowNanos;
    if (left < 1) {
      return false;
    }
    left--;
    return true;
  }
}
