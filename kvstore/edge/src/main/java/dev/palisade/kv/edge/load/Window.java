package dev.palisade.kv.edge.load;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;

/** The last few periods of time, each with a value of its own. Not thread-safe. */
final class Window<T> {
  private record Period<T>(long beginNanos, T value) {}

  private final ArrayDeque<Period<T>> periods = new ArrayDeque<>();
  private final long periodNanos;
  private final int count;
  private final Supplier<T> empty;

  Window(long periodNanos, int count, long nowNanos, Supplier<T> empty) {
    this.periodNanos = periodNanos;
    this.count = count;
    this.empty = empty;
    periods.add(new Period<>(nowNanos, empty.get()));
  }

  T current(long nowNanos) {
    advance(nowNanos);
    return periods.getLast().value();
  }

  List<T> all(long nowNanos) {
    advance(nowNanos);
    return periods.stream().map(Period::value).toList();
  }

  /** The time that {@link #all} covers. */
  long nanos(long nowNanos) {
    advance(nowNanos);
    return nowNanos - periods.getFirst().beginNanos();
  }

  private void advance(long nowNanos) {
    long last = periods.getLast().beginNanos();
    if (nowNanos - last < periodNanos) {
      return;
    }
    long passed = (nowNanos - last) / periodNanos;
    for (long next = Math.max(1, passed - count + 1); next <= passed; next++) {
      periods.add(new Period<>(last + next * periodNanos, empty.get()));
      if (periods.size() > count) {
        periods.remove();
      }
    }
  }
}
