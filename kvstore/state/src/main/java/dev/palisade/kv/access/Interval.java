package dev.palisade.kv.access;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keys, or names of fences in UTF-8, within [from, toExclusive), in the order of unsigned bytes.
 *
 * @param toExclusive null for no end
 */
public record Interval(byte[] from, byte @Nullable [] toExclusive) {
  /** Everything. */
  public static final Interval ALL = new Interval(new byte[0], null);

  /** Only this one. */
  public static Interval of(byte[] only) {
    return new Interval(only, Arrays.copyOf(only, only.length + 1));
  }

  /** Everything that begins with these bytes. */
  public static Interval ofPrefix(byte[] prefix) {
    int length = prefix.length;
    while (length > 0 && prefix[length - 1] == (byte) 0xFF) {
      length--;
    }
    if (length == 0) {
      return new Interval(prefix, null);
    }
    byte[] next = Arrays.copyOf(prefix, length);
    next[length - 1]++;
    return new Interval(prefix, next);
  }

  /** Whether nothing lies within it. */
  public boolean isEmpty() {
    return toExclusive != null && Arrays.compareUnsigned(from, toExclusive) >= 0;
  }

  /** Whether these intervals together contain all of it. */
  public boolean isCoveredBy(List<Interval> intervals) {
    return Intervals.cover(intervals, this);
  }

  /**
   * Whether the whole range lies within this one; if the range is empty, whether its start does.
   */
  boolean contains(Interval range) {
    return Arrays.compareUnsigned(from, range.from) <= 0
        && isBefore(range.from, toExclusive)
        && (range.isEmpty() || !isBefore(toExclusive, range.toExclusive));
  }

  /** Whether one end comes before the other; null is the last. */
  static boolean isBefore(byte @Nullable [] end, byte @Nullable [] other) {
    return end != null && (other == null || Arrays.compareUnsigned(end, other) < 0);
  }
}
