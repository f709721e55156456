package dev.palisade.harness.internal.report;

/**
 * Times of a run as the page stores them: in units of ten microseconds, which is enough for eleven
 * hours.
 */
final class RunTime {
  private static final long NANOS_PER_TICK = 10_000;

  private RunTime() {}

  static long ticks(long nanos) {
    return nanos / NANOS_PER_TICK;
  }
}
