package dev.palisade.kv.edge.admission;

/**
 * The most writes that the replica has lately finished in one interval. It halves in about four
 * seconds unless it is reached again. Not thread-safe.
 */
final class BestRate {
  private static final int FADING_INTERVALS = 64;

  private double perNano;

  /** So many writes ended in the last interval, which took this long. */
  void measure(long writes, long nanos) {
    perNano = Math.max((double) writes / nanos, perNano - perNano / FADING_INTERVALS);
  }

  /** How many writes end in this time at that rate. */
  long writesIn(long nanos) {
    return (long) (perNano * nanos);
  }
}
