package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.Store;
import java.util.Arrays;

/**
 * Rows of one origin in the order of their keys, with deletions, for a {@link MergedCursor}. A
 * source knows the bounds of the scan, and its direction.
 */
abstract class RowSource implements AutoCloseable {
  /** Sources with a higher number have newer changes. */
  final int age;

  // The key of the current row, as a part of an array.
  byte[] keys = new byte[0];
  int keyFrom;
  int keyTo;

  RowSource(int age) {
    this.age = age;
  }

  /** Whether it is on a row or a deletion. */
  abstract boolean valid();

  abstract void next();

  /** As {@link Store.Cursor#seek}. */
  abstract void seek(byte[] key);

  abstract boolean isDeletion();

  abstract byte[] value();

  @Override
  public void close() {}

  final int compareKey(RowSource other) {
    return Arrays.compareUnsigned(keys, keyFrom, keyTo, other.keys, other.keyFrom, other.keyTo);
  }

  final byte[] key() {
    return Arrays.copyOfRange(keys, keyFrom, keyTo);
  }

  /** Rows that a memtable had at some moment: one of its sorted parts. */
  static final class OfMemtable extends RowSource {
    private final Memtable table;
    private final int limit;
    private final int[] entries;
    private final boolean ascending;
    private final byte[] from;
    private final byte[] toExclusive;
    private int at;
    private int entry = Memtable.NONE;

    /**
     * Starts on the first row in the direction of the scan.
     *
     * @param limit only entries below it count
     * @param entries of the table, in the order of their keys, possibly some beyond the limit
     */
    OfMemtable(int age, Memtable table, int limit, int[] entries, Bounds bounds) {
      super(age);
      this.table = table;
      this.limit = limit;
      this.entries = entries;
      this.ascending = bounds.ascending();
      this.from = bounds.from();
      this.toExclusive = bounds.toExclusive();
      keys = table.entries();
      at = ascending ? firstNotBelow(from) : firstNotBelow(toExclusive) - 1;
      settle();
    }

    private int firstNotBelow(byte[] key) {
      int low = 0;
      int high = entries.length;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (table.compare(entries[middle], key) < 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    /** Passes rows that came after the moment, and ends at the bound. */
    private void settle() {
      entry = Memtable.NONE;
      while (at >= 0 && at < entries.length) {
        int candidate = entries[at];
        boolean within =
            ascending
                ? table.compare(candidate, toExclusive) < 0
                : table.compare(candidate, from) >= 0;
        if (!within) {
          return;
        }
        entry = table.asOf(candidate, limit);
        if (entry != Memtable.NONE) {
          keyFrom = table.startOfKey(entry);
          keyTo = table.endOfKey(entry);
          return;
        }
        at += ascending ? 1 : -1;
      }
    }

    @Override
    boolean valid() {
      return entry != Memtable.NONE;
    }

    @Override
    void next() {
      at += ascending ? 1 : -1;
      settle();
    }

    @Override
    void seek(byte[] key) {
      at = firstNotBelow(key);
      if (!ascending && (at == entries.length || table.compare(entries[at], key) != 0)) {
        at--;
      }
      settle();
    }

    @Override
    boolean isDeletion() {
      return table.isDeletion(entry);
    }

    @Override
    byte[] value() {
      return table.value(entry);
    }
  }

  /** The keys [from, toExclusive), and the direction of a scan. */
  record Bounds(byte[] from, byte[] toExclusive, boolean ascending) {}
}
