package dev.palisade.raft;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts durations by their length, for observers. It has coarse buckets, whose bounds double from
 * 0.1 ms on, and fine ones, of which four cover a doubling. Recording takes some nanoseconds and
 * allocates nothing. Thread-safe.
 */
public final class DurationCounts {
  /** The number of coarse buckets; longer durations are counted in one more. */
  public static final int COARSE = 17;

  /** A fine bucket ends at 2^(n / 4) seconds; this is the n of the first. */
  public static final int FIRST_FINE = -80;

  /** The n of the last fine bucket, which also counts everything longer. */
  private static final int LAST_FINE = 25;

  private static final long FIRST_COARSE_NANOS = 100_000;
  private static final long[] FINE_BOUNDS = fineBounds();

  private final AtomicLongArray coarse = new AtomicLongArray(COARSE + 1);
  private final AtomicLongArray fine = new AtomicLongArray(FINE_BOUNDS.length);
  private final AtomicLong sumNanos = new AtomicLong();

  /** Counts one duration. */
  public void record(long nanos) {
    record(nanos, 1);
  }

  /** Counts a duration that several things have in common; a negative one counts as 0. */
  public void record(long nanos, int times) {
    long length = Math.max(0, nanos);
    coarse.addAndGet(coarseIndex(length), times);
    fine.addAndGet(fineIndex(length), times);
    sumNanos.addAndGet(length * times);
  }

  /** How many durations were counted. */
  public long count() {
    return Arrays.stream(coarse()).sum();
  }

  /** The counts of the coarse buckets, and of the longer durations; each duration counts once. */
  public long[] coarse() {
    return copy(coarse);
  }

  /** The counts of the fine buckets, from {@link #FIRST_FINE} on; each duration counts once. */
  public long[] fine() {
    return copy(fine);
  }

  /** The sum of all durations. */
  public double sumSeconds() {
    return sumNanos.get() / 1e9;
  }

  /** The longest duration that a coarse bucket counts. */
  public static double coarseBoundSeconds(int bucket) {
    return (FIRST_COARSE_NANOS << bucket) / 1e9;
  }

  private static int coarseIndex(long nanos) {
    long beyondFirst = Math.max(0, nanos - 1) / FIRST_COARSE_NANOS;
    return Math.min(COARSE, Long.SIZE - Long.numberOfLeadingZeros(beyondFirst));
  }

  private static int fineIndex(long nanos) {
    int found = Arrays.binarySearch(FINE_BOUNDS, nanos);
    return Math.min(FINE_BOUNDS.length - 1, found >= 0 ? found : -found - 1);
  }

  private static long[] fineBounds() {
    long[] bounds = new long[LAST_FINE - FIRST_FINE + 1];
    for (int i = 0; i < bounds.length; i++) {
      bounds[i] = (long) (1e9 * StrictMath.pow(2, (FIRST_FINE + i) / 4.0));
    }
    return bounds;
  }

  private static long[] copy(AtomicLongArray counts) {
    long[] copy = new long[counts.length()];
    for (int i = 0; i < copy.length; i++) {
      copy[i] = counts.get(i);
    }
    return copy;
  }
}
