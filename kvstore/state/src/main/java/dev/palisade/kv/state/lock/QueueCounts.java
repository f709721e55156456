package dev.palisade.kv.state.lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.keys.VersionScan;
import dev.palisade.kv.state.lease.QueueKeys;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Store;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Counts the {@link QueueKeys} of each etcd lock, so that a native lock need not scan the data
 * below {@code NAME/}. Clients can make any number of names, so the counts have a budget. Beyond
 * it, names share a few sums, and a native lock scans its keys once unless its sum is 0. The budget
 * changes no result. The counts are only in memory, at every feature level. Not thread-safe.
 *
 * <p>C1: either a name has its exact count, or all its keys are in its sum. C2: no key of a name
 * whose native lock has places is in a sum.
 */
final class QueueCounts {
  private static final int SUMS = 4_096;
  private static final int NAME_OVERHEAD_BYTES = 100;

  private final long budgetBytes;
  private final Predicate<String> hasPlaces;
  private final TreeMap<String, Long> counts = new TreeMap<>();
  private final long[] sums = new long[SUMS];
  private long bytes;

  /** What the last {@link #trim} had to keep; the limit of places bounds that. */
  private long keptBytes;

  QueueCounts(long budgetBytes, Predicate<String> hasPlaces) {
    this.budgetBytes = budgetBytes;
    this.hasPlaces = hasPlaces;
  }

  /** Counts the keys of the store. The native locks must be loaded. */
  void load(Store store) {
    byte[] from = {Layout.LEASED_KEYS};
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.LEASED_KEYS), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        byte[] row = rows.key();
        if (row.length <= 1 + Long.BYTES) {
          throw RowDamage.contradiction("a row of the leased keys names no key");
        }
        String name = QueueKeys.nameOf(Layout.restAfterNumber(row), BigEndian.getLong(row, 1));
        if (name != null) {
          add(name);
          trim();
        }
      }
    }
  }

  /** Whether the queue has a key. Exact for a lock with places, and after {@link #recall}. */
  boolean has(String name) {
    return counts.getOrDefault(name, 0L) > 0;
  }

  /** Keeps C2: call it before a command that may give this lock its first place. */
  void recall(String name, Keyspace keyspace) {
    if (isKnown(name)) {
      return;
    }
    long count = 0;
    LockKeys lock = new LockKeys(name.getBytes(UTF_8));
    try (VersionScan keys = keyspace.scan(lock.queue(), Store.Direction.ASCENDING)) {
      for (Version key = keys.next(); key != null; key = keys.next()) {
        count += name.equals(QueueKeys.nameOf(key.key(), key.lease())) ? 1 : 0;
      }
    }
    sums[sumOf(name)] -= count;
    put(name, count);
  }

  void add(String name) {
    if (isKnown(name)) {
      put(name, counts.getOrDefault(name, 0L) + 1);
    } else {
      sums[sumOf(name)]++;
    }
  }

  void remove(String name) {
    Long count = counts.get(name);
    if (count == null) {
      sums[sumOf(name)]--;
    } else if (count > 1 || sums[sumOf(name)] > 0) { // A count of 0 then saves a scan.
      put(name, count - 1);
    } else {
      counts.remove(name);
      bytes -= bytesOf(name);
    }
  }

  /** Moves the counts into the sums if they exceed the budget. Never call it within a command. */
  void trim() {
    if (bytes <= keptBytes + budgetBytes) {
      return;
    }
    for (Iterator<Map.Entry<String, Long>> all = counts.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<String, Long> count = all.next();
      if (!hasPlaces.test(count.getKey())) { // Keeps C2.
        sums[sumOf(count.getKey())] += count.getValue();
        bytes -= bytesOf(count.getKey());
        all.remove();
      }
    }
    keptBytes = bytes;
  }

  /** About how much heap the counts take. */
  long bytes() {
    return bytes;
  }

  private boolean isKnown(String name) {
    return sums[sumOf(name)] == 0 || counts.containsKey(name) || hasPlaces.test(name);
  }

  private void put(String name, long count) {
    if (counts.put(name, count) == null) {
      bytes += bytesOf(name);
    }
  }

  private static int sumOf(String name) {
    return Math.floorMod(name.hashCode(), SUMS);
  }

  private static long bytesOf(String name) {
    return NAME_OVERHEAD_BYTES + (long) Character.BYTES * name.length();
  }
}
