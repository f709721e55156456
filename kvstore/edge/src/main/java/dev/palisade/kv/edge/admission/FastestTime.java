package dev.palisade.kv.edge.admission;

import java.util.Arrays;

/**
 * Estimates how long a step takes by itself, such as a write to the disk: the lowest of the last
 * ten measurements, as TCP Vegas does for the round-trip time. A single measurement also contains
 * waiting, which grows with the load; a limit that followed it would admit more the more overloaded
 * the node is. Not thread-safe.
 */
final class FastestTime {
  private static final int MEASUREMENTS = 10;

  /** Ten slow steps would take too long, and a single stall shows in at most two. */
  private static final int SLOW_MEASUREMENTS = 3;

  private static final long SLOW_NANOS = 400_000_000;

  private final long[] recentNanos = new long[MEASUREMENTS];
  private int next;
  private long slowInARow;

  /**
   * Adds a measurement, and returns the estimate; 0 if nothing was measured yet.
   *
   * @param nanos 0 if there is no new measurement
   */
  long fastest(long nanos) {
    if (nanos > 0) {
      slowInARow = nanos < SLOW_NANOS ? 0 : slowInARow + 1;
      if (slowInARow == SLOW_MEASUREMENTS) {
        Arrays.setAll(recentNanos, i -> recentNanos[i] < SLOW_NANOS ? 0 : recentNanos[i]);
      }
      recentNanos[next] = nanos;
      next = (next + 1) % MEASUREMENTS;
    }
    return Arrays.stream(recentNanos).filter(each -> each > 0).min().orElse(0);
  }
}
