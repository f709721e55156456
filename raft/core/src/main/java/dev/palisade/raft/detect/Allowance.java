package dev.palisade.raft.detect;

import java.util.Collection;
import java.util.List;

/**
 * How much delay busy processors, distance and lost packets explain. A thread that wakes waits for
 * a processor once. Longer work waits again after each of its time slices, so each kind of work has
 * a multiple of the {@link Report.Vitals#waitMicros wait}.
 */
final class Allowance {
  /** A message or a write passes a few threads, each of which may have other work first. */
  static final int WAITS_OF_A_STEP = 20;

  /** A collection of garbage stops a whole node, and is the longest such work. */
  static final int WAITS_OF_A_PAUSE = 150;

  /** The configured timeouts have room for this wait, which a JVM that compiles causes. */
  private static final long COVERED_WAIT_MICROS = 3_000;

  /** More than a pause, to make up for the covered wait on a starved machine. */
  private static final int WAITS_OF_A_TIMEOUT = 250;

  /** Caps the wait, so that no report can hide a failure for long. */
  private static final long MOST_WAIT_MICROS = 20_000;

  private static final long MOST_ROUND_TRIP_MICROS = 10_000_000;

  /** The configured timeouts have room for a local network. */
  private static final long LOCAL_ROUND_TRIP_MICROS = 20_000;

  /** TCP waits this long before it repeats a packet, and twice as long each further time. */
  private static final long GAP_MICROS = 200_000;

  /** An outage leaves one gap, and the return of its connections may leave another. */
  private static final int GAPS_OF_AN_OUTAGE = 2;

  private Allowance() {}

  /** How long so many waits take on this node. */
  static long micros(Report report, int waits) {
    return waits * Math.clamp(report.vitals().waitMicros(), 0, MOST_WAIT_MICROS);
  }

  /** The same on the busiest of these nodes. */
  static long micros(Collection<Report> reports, int waits) {
    return reports.stream().mapToLong(report -> micros(report, waits)).max().orElse(0);
  }

  /**
   * How much longer than configured a node should wait for the voters.
   *
   * @param concerned their reports and its own
   * @param roundTrip to the most distant one, in microseconds
   * @param gaps see {@link LinkWatch#gaps}; of the worst link
   */
  static long extraTimeoutNanos(List<Report> concerned, long roundTrip, int gaps) {
    // An election takes two round trips, and the winner's first heartbeat a third.
    long distance = 3 * Math.clamp(roundTrip - LOCAL_ROUND_TRIP_MICROS, 0, MOST_ROUND_TRIP_MICROS);
    long pause = WAITS_OF_A_TIMEOUT * Math.max(0, micros(concerned, 1) - COVERED_WAIT_MICROS);
    long losses = gaps > GAPS_OF_AN_OUTAGE ? gaps * GAP_MICROS : 0;
    return 1_000 * (distance + pause + losses);
  }
}
