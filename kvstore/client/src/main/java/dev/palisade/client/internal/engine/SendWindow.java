package dev.palisade.client.internal.engine;

/**
 * How many calls the client has at the leader at a time. It shrinks when the leader refuses some
 * for overload, and grows while all find room, so calls wait in the client, which sees their
 * deadlines, and not at the leader, which would refuse them. Messages shrink with it.
 */
final class SendWindow {
  static final int LEAST = 16;
  static final int MOST = 16_384;

  /** A refusal says nothing about a window that has just shrunk. */
  private static final long PAUSE_NANOS = 50_000_000;

  private static final double SHRINK = 0.7;
  private static final double GROWTH_PER_ANSWER = 0.25;

  /**
   * Shortly after a refusal, the window is near what the leader can take. CoDel needs 100 ms to
   * report a queue; a window that doubled in that time would make every call wait in that queue.
   */
  private static final double CAREFUL_GROWTH = 1.0 / 32;

  private static final long LATELY_NANOS = 1_000_000_000;

  /**
   * The window keeps room for the calls that the leader has lately accepted in this time, which a
   * busy leader takes for one call. Otherwise, a short stall would leave it idle for seconds.
   */
  private static final long BUSY_TRIP_NANOS = 30_000_000;

  private long countedSinceNanos;
  private int accepted;
  private double callsOfATrip;
  private double calls = MOST;
  private long shrunkNanos;

  SendWindow(long nowNanos) {
    shrunkNanos = nowNanos - LATELY_NANOS;
    countedSinceNanos = nowNanos;
  }

  int calls() {
    return (int) calls;
  }

  /**
   * The leader refused a call for overload.
   *
   * @param sent how many calls were at the leader; a window that is not full says nothing
   */
  void refused(int sent, long nowNanos) {
    if (nowNanos - shrunkNanos >= PAUSE_NANOS) {
      shrunkNanos = nowNanos;
      measure(nowNanos);
      double least = Math.max(LEAST, Math.min(calls, callsOfATrip));
      calls = Math.max(least, SHRINK * Math.min(calls, Math.max(sent, LEAST)));
    }
  }

  /** The leader accepted a call. */
  void accepted(long nowNanos) {
    accepted++;
    measure(nowNanos);
    if (calls < MOST) {
      calls =
          Math.min(MOST, calls + (hasShrunkLately(nowNanos) ? CAREFUL_GROWTH : GROWTH_PER_ANSWER));
    }
  }

  private void measure(long nowNanos) {
    long nanos = nowNanos - countedSinceNanos;
    if (nanos >= LATELY_NANOS) {
      callsOfATrip = (double) accepted * BUSY_TRIP_NANOS / nanos;
      accepted = 0;
      countedSinceNanos = nowNanos;
    }
  }

  /** Whether the leader refused a call for overload within about the last second. */
  boolean hasShrunkLately(long nowNanos) {
    return nowNanos - shrunkNanos < LATELY_NANOS;
  }
}
