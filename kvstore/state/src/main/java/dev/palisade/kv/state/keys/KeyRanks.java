package dev.palisade.kv.state.keys;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Limits;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Marks in a range at one revision, each with its rank: the number of keys of the range before it.
 * Clients spread their pages over all nodes, so a node must find its place from any key. The keys
 * of a revision never change, so no mark becomes wrong. Thread-safe.
 */
final class KeyRanks {
  private static final int MOST_BYTES = 128 << 10;

  /** What a mark costs in the heap, besides the bytes of its key. */
  private static final int MARK_OVERHEAD_BYTES = 80;

  /** Follows every key, and every bound of a range. */
  private static final byte[] AFTER_ALL = new byte[Limits.KEY_BYTES + 2];

  static {
    Arrays.fill(AFTER_ALL, (byte) 0xff);
  }

  final byte[] from;
  final byte[] end;
  final long revision;
  private final TreeMap<byte[], Long> marks = new TreeMap<>(Arrays::compareUnsigned);
  private volatile long spacing = 32;
  private long bytes;

  KeyRanks(KeyRange range, long revision) {
    this.revision = revision;
    from = range.from();
    end = endOf(range);
    mark(from, 0);
  }

  static byte[] endOf(KeyRange range) {
    return requireNonNullElse(range.toExclusive(), AFTER_ALL);
  }

  /** Whether pages can have left this range of it, in either direction. */
  boolean hasRest(KeyRange range) {
    int starts = Arrays.compareUnsigned(from, range.from());
    int ends = Arrays.compareUnsigned(end, endOf(range));
    return (starts <= 0 && ends == 0) || (starts == 0 && ends >= 0);
  }

  synchronized long bytes() {
    return bytes;
  }

  /** The last mark at or before a key, which must not precede the range. */
  synchronized Map.Entry<byte[], Long> markUpTo(byte[] key) {
    return requireNonNull(marks.floorEntry(key));
  }

  /** Takes each key of a walk, and marks some. */
  void pass(byte[] key, long rank) {
    if (rank % spacing == 0) {
      mark(key, rank);
    }
  }

  synchronized void mark(byte[] key, long rank) {
    if (bytes > MOST_BYTES) {
      thinOut();
      while (bytes > MOST_BYTES / 4 * 3) {
        spacing *= 2;
        thinOut();
      }
    }
    if (marks.put(key, rank) == null) {
      bytes += key.length + MARK_OVERHEAD_BYTES;
    }
  }

  /** The same marks for another revision; {@link #grow} makes them right. */
  synchronized KeyRanks copyFor(long otherRevision) {
    KeyRanks copy = new KeyRanks(new KeyRange(from, end), otherRevision);
    copy.marks.putAll(marks);
    copy.spacing = spacing;
    copy.bytes = bytes;
    return copy;
  }

  /** Adds so many keys after each of these marks. */
  synchronized void grow(TreeMap<byte[], Long> growth) {
    long added = 0;
    for (Map.Entry<byte[], Long> mark : marks.entrySet()) {
      mark.setValue(mark.getValue() + added);
      added += growth.getOrDefault(mark.getKey(), 0L);
    }
  }

  /** Drops the inner marks that follow another more closely than the spacing. */
  private void thinOut() {
    long keptRank = 0;
    for (var inner = marks.subMap(from, false, end, false).entrySet().iterator();
        inner.hasNext(); ) {
      Map.Entry<byte[], Long> mark = inner.next();
      if (mark.getValue() - keptRank >= spacing) {
        keptRank = mark.getValue();
      } else {
        bytes -= mark.getKey().length + MARK_OVERHEAD_BYTES;
        inner.remove();
      }
    }
  }
}
