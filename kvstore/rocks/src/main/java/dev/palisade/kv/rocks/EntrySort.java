package dev.palisade.kv.rocks;

import java.util.Arrays;

/**
 * A stable merge sort of the entries of a memtable, in linear time if their keys rise already. The
 * keys are far apart in memory. So it sorts by their heads, the first eight bytes in which they
 * differ, and then sorts each group with the same head in the same way.
 */
final class EntrySort {
  /** The last pass compares whole keys, so that no choice of keys makes the passes many. */
  private static final int PASSES = 3;

  private static final int FEW_ENTRIES = 8;

  private record Half(long[] heads, int[] entries) {}

  private final Memtable table;
  private final int laterPasses;

  private EntrySort(Memtable table, int laterPasses) {
    this.table = table;
    this.laterPasses = laterPasses;
  }

  /** Sorts at least one entry; it may overwrite the array. */
  static int[] sorted(Memtable table, int[] entries) {
    return new EntrySort(table, PASSES - 1).sort(entries);
  }

  private int[] sort(int[] entries) {
    int common = table.commonBytes(entries);
    long[] heads = new long[entries.length];
    for (int i = 0; i < entries.length; i++) {
      heads[i] = table.eightBytes(entries[i], common) ^ Long.MIN_VALUE; // Ordered as unsigned.
    }
    Half from = new Half(heads, entries);
    Half to = new Half(new long[entries.length], new int[entries.length]);
    for (int width = 1; width < entries.length; width *= 2) {
      for (int low = 0; low < entries.length; low += 2 * width) {
        int middle = Math.min(low + width, entries.length);
        merge(from, to, low, middle, Math.min(middle + width, entries.length));
      }
      Half swapped = from;
      from = to;
      to = swapped;
    }
    for (int low = 0, high = 1; laterPasses > 0 && low < entries.length; high++) {
      if (high == entries.length || from.heads[high] != from.heads[low]) {
        sortGroup(from.entries, low, high);
        low = high;
      }
    }
    return from.entries;
  }

  private void sortGroup(int[] entries, int low, int high) {
    if (high - low > FEW_ENTRIES) {
      int[] group = Arrays.copyOfRange(entries, low, high);
      int[] sorted = new EntrySort(table, laterPasses - 1).sort(group);
      System.arraycopy(sorted, 0, entries, low, sorted.length);
      return;
    }
    for (int i = low + 1; i < high; i++) {
      int entry = entries[i];
      int at = i;
      for (; at > low && table.compare(entries[at - 1], entry) > 0; at--) {
        entries[at] = entries[at - 1];
      }
      entries[at] = entry;
    }
  }

  private void merge(Half from, Half to, int low, int middle, int high) {
    if (middle == high || isOrdered(from, middle - 1, middle)) {
      System.arraycopy(from.heads, low, to.heads, low, high - low);
      System.arraycopy(from.entries, low, to.entries, low, high - low);
      return;
    }
    int i = low;
    int k = middle;
    for (int at = low; at < high; at++) {
      int taken = k == high || i < middle && isOrdered(from, i, k) ? i++ : k++;
      to.heads[at] = from.heads[taken];
      to.entries[at] = from.entries[taken];
    }
  }

  private boolean isOrdered(Half in, int left, int right) {
    long difference = Long.compare(in.heads[left], in.heads[right]);
    return difference == 0
        ? laterPasses > 0 || table.compare(in.entries[left], in.entries[right]) <= 0
        : difference < 0;
  }
}
