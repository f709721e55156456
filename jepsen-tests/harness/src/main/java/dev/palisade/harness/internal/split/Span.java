package dev.palisade.harness.internal.split;

import java.util.Locale;

/**
 * A period in nanoseconds since the start of the run; the end is exclusive.
 *
 * @param begin not after {@code end}
 */
record Span(long begin, long end) {
  Span {
    if (begin > end) {
      throw new IllegalArgumentException("a span from " + begin + " back to " + end);
    }
  }

  boolean meets(Span other) {
    return begin < other.end && other.begin < end;
  }

  long nanos() {
    return end - begin;
  }

  /** A duration in seconds, for people. */
  static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.2f s", nanos / 1e9);
  }
}
