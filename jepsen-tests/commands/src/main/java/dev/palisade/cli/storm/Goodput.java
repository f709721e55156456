package dev.palisade.cli.storm;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Counts calls, and those that were answered in time, by the time at which they began. Times are
 * nanoseconds since the drill began. Thread-safe.
 */
final class Goodput {
  /** The user no longer needs an answer that takes longer. */
  static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long SLOT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier clock;
  private final AtomicLongArray made;
  private final AtomicLongArray inTime;

  /** Microseconds of the calls that were answered in time, by the second in which they began. */
  private final Map<Long, Histogram> latencies = new ConcurrentHashMap<>();

  /** Counts calls that begin before {@code endNanos} on this clock. */
  Goodput(LongSupplier clock, long endNanos) {
    this.clock = clock;
    made = new AtomicLongArray(slot(endNanos) + 1);
    inTime = new AtomicLongArray(made.length());
  }

  /** Calls begin now; returns the time for {@link #answered}. */
  long began(int calls) {
    long now = clock.getAsLong();
    if (slot(now) < made.length()) {
      made.addAndGet(slot(now), calls);
    }
    return now;
  }

  /** A call succeeded now. */
  void answered(long beganNanos) {
    long took = clock.getAsLong() - beganNanos;
    if (took <= PATIENCE_NANOS && slot(beganNanos) < inTime.length()) {
      inTime.incrementAndGet(slot(beganNanos));
      latencies
          .computeIfAbsent(beganNanos / SECOND_NANOS, _ -> histogram())
          .recordValue(took / 1_000);
    }
  }

  /** The calls from this period that were answered in time, per second. */
  double perSecond(long fromNanos, long toNanos) {
    return sum(inTime, fromNanos, toNanos) * 1e9 / (toNanos - fromNanos);
  }

  /** All calls from this period. */
  long made(long fromNanos, long toNanos) {
    return sum(made, fromNanos, toNanos);
  }

  /** All calls from this period, per second. */
  double madePerSecond(long fromNanos, long toNanos) {
    return made(fromNanos, toNanos) * 1e9 / (toNanos - fromNanos);
  }

  /** The 99th percentile of the calls from these whole seconds that were answered in time. */
  double p99Millis(long fromNanos, long toNanos) {
    Histogram all = histogram();
    for (long second = fromNanos / SECOND_NANOS; second < toNanos / SECOND_NANOS; second++) {
      Optional.ofNullable(latencies.get(second)).ifPresent(all::add);
    }
    return all.getValueAtPercentile(99) / 1e3;
  }

  /** The calls that began in one second and were answered in time: how many, and their p99. */
  record Second(long answered, double p99Millis) {}

  /** Each whole second before this time. */
  List<Second> seconds(long toNanos) {
    return LongStream.range(0, toNanos / SECOND_NANOS)
        .map(second -> second * SECOND_NANOS)
        .mapToObj(
            at -> new Second(sum(inTime, at, at + SECOND_NANOS), p99Millis(at, at + SECOND_NANOS)))
        .toList();
  }

  /**
   * When the first second began in which at least this many calls were answered in time, counted
   * from {@code fromNanos}; negative if there was none.
   */
  long nanosUntil(double perSecond, long fromNanos, long toNanos) {
    for (long at = fromNanos; at + SECOND_NANOS <= toNanos; at += SLOT_NANOS) {
      if (perSecond(at, at + SECOND_NANOS) >= perSecond) {
        return at - fromNanos;
      }
    }
    return -1;
  }

  private static Histogram histogram() {
    return new ConcurrentHistogram(PATIENCE_NANOS / 1_000, 2);
  }

  private static long sum(AtomicLongArray counts, long fromNanos, long toNanos) {
    long sum = 0;
    for (int i = slot(fromNanos); i < slot(toNanos); i++) {
      sum += counts.get(i);
    }
    return sum;
  }

  private static int slot(long nanos) {
    return (int) (nanos / SLOT_NANOS);
  }
}
