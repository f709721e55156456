package dev.palisade.kv.rocks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The entries of a {@link Memtable} in the order of their keys, sorted when somebody scans them.
 * What came since the last scan is sorted by itself and merged with other sorted parts of about the
 * same size, so each entry is merged only a few times, however many scans there are. One thread
 * adds, any thread reads.
 */
final class SortedEntries {
  static final int[][] EMPTY = {};

  private static final int FIRST_ENTRIES = 64;

  private final Memtable table;

  /** The entries in the order of their arrival, then zeros; replaced when it is full. */
  private volatile int[] added = new int[FIRST_ENTRIES];

  /** Only the thread that adds uses it. */
  private int count;

  /** The sorted parts, the newest last. */
  private final List<int[]> parts = new ArrayList<>();

  /** How many of the added entries are in a sorted part. */
  private int sorted;

  SortedEntries(Memtable table) {
    this.table = table;
  }

  void added(int entry) {
    int[] all = added;
    if (count == all.length) {
      all = Arrays.copyOf(all, 2 * count);
      all[count++] = entry;
      added = all;
    } else {
      all[count++] = entry;
    }
  }

  /** The sorted parts, the newest first, with at least the entries below the limit. */
  synchronized int[][] upTo(int limit) {
    int[] all = added;
    int from = sorted;
    while (sorted < all.length && all[sorted] != Memtable.NONE && all[sorted] < limit) {
      sorted++;
    }
    if (from < sorted) {
      parts.add(newestOfEach(EntrySort.sorted(table, Arrays.copyOfRange(all, from, sorted))));
      while (parts.size() > 1 && parts.get(parts.size() - 2).length <= 2 * parts.getLast().length) {
        mergeLastTwo();
      }
    }
    return parts.reversed().toArray(EMPTY);
  }

  /** All entries in one part. */
  synchronized int[] all(int limit) {
    int[][] newestFirst = upTo(limit);
    while (parts.size() > 1) {
      mergeLastTwo();
    }
    return newestFirst.length == 0 ? new int[0] : parts.getFirst();
  }

  private void mergeLastTwo() {
    int[] newer = parts.removeLast();
    int[] older = parts.removeLast();
    int[] merged = new int[older.length + newer.length];
    int length = 0;
    int i = 0;
    int k = 0;
    while (i < older.length && k < newer.length) {
      int order = table.compare(older[i], newer[k]);
      if (order < 0) {
        merged[length++] = older[i++];
      } else {
        merged[length++] = newer[k++];
        i += order == 0 ? 1 : 0;
      }
    }
    System.arraycopy(older, i, merged, length, older.length - i);
    length += older.length - i;
    System.arraycopy(newer, k, merged, length, newer.length - k);
    length += newer.length - k;
    parts.add(length == merged.length ? merged : Arrays.copyOf(merged, length));
  }

  /** Drops older changes of the same key; they come first. */
  private int[] newestOfEach(int[] entries) {
    int length = 0;
    for (int i = 0; i < entries.length; i++) {
      if (i + 1 == entries.length || table.compare(entries[i], entries[i + 1]) != 0) {
        entries[length++] = entries[i];
      }
    }
    return length == entries.length ? entries : Arrays.copyOf(entries, length);
  }

  /** Forgets all entries, for a table that begins again and that nobody reads. */
  synchronized void clear() {
    Arrays.fill(added, 0, count, Memtable.NONE);
    count = 0;
    parts.clear();
    sorted = 0;
  }
}
