package dev.palisade.raft.detect;

import java.util.ArrayDeque;
import java.util.OptionalLong;

/**
 * Reads a peer's wall clock against this node's monotonic clock, which nobody sets. Of the last
 * five readings, the one with the shortest round trip counts (the clock filter of RFC 5905, §10).
 * Not thread-safe.
 */
final class ClockSamples {
  private static final int KEPT = 5;
  private static final long MILLI = 1_000_000;

  /** The year 6429; no sum of such times overflows. */
  private static final long LATEST_MILLIS = 1L << 47;

  private record Reading(long originMillis, long roundTripNanos, long atNanos) {}

  private final ArrayDeque<Reading> readings = new ArrayDeque<>();

  /** What a wall clock showed when this node's monotonic clock showed 0. */
  static long originMillis(long wallMillis, long atNanos) {
    return Math.clamp(wallMillis, 0, LATEST_MILLIS) - Math.floorDiv(atNanos, MILLI);
  }

  /** A beat arrived that the peer sent at this time of its wall clock. */
  void add(long sentWallMillis, long roundTripNanos, long nowNanos) {
    if (readings.size() == KEPT) {
      readings.removeFirst();
    }
    long origin = originMillis(sentWallMillis, nowNanos - roundTripNanos / 2);
    readings.addLast(new Reading(origin, roundTripNanos, nowNanos));
  }

  /** The shortest of the last round trips; 0 if there was none. */
  long leastRoundTripNanos() {
    return readings.stream().mapToLong(Reading::roundTripNanos).min().orElse(0);
  }

  /** The origin of the peer's clock; empty unless a fresh reading has a round trip this short. */
  OptionalLong originMillis(long mostRoundTripMillis, Moment now) {
    Reading best = null;
    for (Reading each : readings) {
      boolean isUsable =
          now.nanos() - each.atNanos <= ReportBook.FRESH_NANOS
              && each.roundTripNanos <= mostRoundTripMillis * MILLI;
      if (isUsable && (best == null || each.roundTripNanos <= best.roundTripNanos)) {
        best = each;
      }
    }
    return best == null ? OptionalLong.empty() : OptionalLong.of(best.originMillis);
  }
}
