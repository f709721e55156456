package dev.palisade.kv.state.keys;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how many keys remain in the lists that clients read in pages. The keys of a revision
 * never change, so nothing here becomes wrong; it is no part of the state. Thread-safe.
 */
public final class ListCounts {
  private static final int MOST_BYTES = 2 << 20;
  private static final int MOST_BYTES_OF_A_LIST = 128 << 10;
  private static final int MOST_LISTS = 256;

  /** What a key costs in the heap, besides its bytes. */
  private static final int KEY_OVERHEAD_BYTES = 24;

  /** The one that was used last comes first. */
  private final ArrayDeque<Marks> lists = new ArrayDeque<>();

  private final RangeCounts ranges = new RangeCounts();
  private long bytes;

  /** The counts of the ranges that clients count without listing them. */
  public RangeCounts ranges() {
    return ranges;
  }

  /** A key, and the number of keys from it to the end of its list. */
  record Mark(byte[] key, long rest) {}

  /** The marks of the list that ends there, if they begin at this key or before it. */
  synchronized @Nullable Marks find(long revision, byte @Nullable [] end, byte[] key) {
    Marks found = take(revision, end);
    if (found == null) {
      return null;
    }
    add(found);
    return Arrays.compareUnsigned(found.keys.getFirst(), key) <= 0 ? found : null;
  }

  /** Keeps the marks of a list whose keys have all been passed. */
  synchronized void keep(Marks marks) {
    take(marks.revision, marks.end);
    add(marks);
    while (bytes > MOST_BYTES || lists.size() > MOST_LISTS) {
      bytes -= lists.removeLast().bytes;
    }
  }

  private void add(Marks marks) {
    lists.addFirst(marks);
    bytes += marks.bytes;
  }

  private @Nullable Marks take(long revision, byte @Nullable [] end) {
    for (Marks marks : lists) {
      if (marks.revision == revision && Arrays.equals(marks.end, end)) {
        lists.remove(marks);
        bytes -= marks.bytes;
        return marks;
      }
    }
    return null;
  }

  /**
   * Evenly spaced keys of one list. Clients spread their pages over all nodes, so a node must find
   * its place from any key. One thread passes all keys; after that, any may use it.
   */
  static final class Marks {
    private final long revision;
    private final byte @Nullable [] end;
    private List<byte[]> keys = new ArrayList<>();
    private long spacing = 32;
    private long count;
    private long bytes;

    /** Where the last page ended. */
    volatile @Nullable Mark next;

    Marks(long revision, byte @Nullable [] end) {
      this.revision = revision;
      this.end = end;
    }

    /** Counts the next key. */
    void pass(byte[] key) {
      if (count++ % spacing != 0) {
        return;
      }
      keys.add(key);
      bytes += key.length + KEY_OVERHEAD_BYTES;
      if (bytes > MOST_BYTES_OF_A_LIST) {
        keepEveryOther();
      }
    }

    long count() {
      return count;
    }

    /** The first mark at or after this key; null if none follows. */
    @Nullable Mark from(byte[] key) {
      int found = Collections.binarySearch(keys, key, Arrays::compareUnsigned);
      int index = found >= 0 ? found : -found - 1;
      return index == keys.size() ? null : new Mark(keys.get(index), count - index * spacing);
    }

    private void keepEveryOther() {
      List<byte[]> all = keys;
      keys = new ArrayList<>();
      bytes = 0;
      spacing *= 2;
      for (int i = 0; i < all.size(); i += 2) {
        keys.add(all.get(i));
        bytes += all.get(i).length + KEY_OVERHEAD_BYTES;
      }
    }
  }
}
