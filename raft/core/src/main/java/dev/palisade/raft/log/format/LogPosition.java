package dev.palisade.raft.log.format;

import java.util.Comparator;

/** A place in the log: everything before {@code offset} of segment {@code segment}. */
public record LogPosition(long segment, long offset) implements Comparable<LogPosition> {
  private static final Comparator<LogPosition> ORDER =
      Comparator.comparingLong(LogPosition::segment).thenComparingLong(LogPosition::offset);

  public boolean isBeyond(LogPosition other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(LogPosition other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return SegmentHeader.fileName(segment) + " byte " + offset;
  }
}
