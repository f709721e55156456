package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Counts the present keys of ranges. It remembers large counts, so that the next count of the same
 * range reads only the changes since. It is no part of the state. Thread-safe.
 */
public final class RangeCounts {
  private static final int MOST_RANGES = 64;
  private static final int FEW_KEYS = 1_000;

  /** How many rows it passes between two calls of the check. */
  private static final int CHECKED_EVERY = 1_024;

  private record Counted(KeyRange range, long revision, long keys) {
    boolean isOf(KeyRange other) {
      return Arrays.equals(range.from(), other.from())
          && Arrays.equals(range.toExclusive(), other.toExclusive());
    }
  }

  /** The one that was counted last comes first. */
  private final ArrayDeque<Counted> known = new ArrayDeque<>();

  /**
   * Counts a range that is not empty.
   *
   * @param store is at this position, and does not change
   * @param check is called at regular intervals, and throws to end a long read
   */
  public long count(Store store, AppliedPosition position, KeyRange range, Runnable check) {
    Counted before = find(range);
    Long keys =
        before != null
                && position.compactedRevision <= before.revision
                && before.revision <= position.revision
            ? countChanges(store, before, position.revision, check)
            : null;
    Counted now =
        new Counted(range, position.revision, keys == null ? countRows(store, range, check) : keys);
    keep(now);
    return now.keys;
  }

  private synchronized @Nullable Counted find(KeyRange range) {
    return known.stream().filter(each -> each.isOf(range)).findFirst().orElse(null);
  }

  private synchronized void keep(Counted counted) {
    known.removeIf(each -> each.isOf(counted.range));
    if (counted.keys > FEW_KEYS) {
      known.addFirst(counted);
    }
    if (known.size() > MOST_RANGES) {
      known.removeLast();
    }
  }

  private static long countRows(Store store, KeyRange range, Runnable check) {
    byte[] end = range.toExclusive();
    long keys = 0;
    try (Store.Cursor rows =
        store.scan(
            Layout.key(Layout.LATEST, range.from()),
            end == null ? Layout.endOf(Layout.LATEST) : Layout.key(Layout.LATEST, end),
            Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        if (++keys % CHECKED_EVERY == 0) {
          check.run();
        }
      }
    }
    return keys;
  }

  /** Null if there are more changes than keys, or if a restore has skipped revisions. */
  private static @Nullable Long countChanges(
      Store store, Counted before, long newest, Runnable check) {
    long keys = before.keys;
    long budget = before.keys - (newest - before.revision);
    long next = before.revision + 1;
    try (Store.Cursor rows =
        store.scan(
            ChangeRow.keyFrom(store, next),
            Layout.endOf(Layout.CHANGES),
            Store.Direction.ASCENDING)) {
      for (; next <= newest; rows.next()) {
        check.run();
        ChangeRow row = rows.valid() ? ChangeRow.of(rows.key(), rows.value()) : null;
        if (budget < 0 || row == null || row.firstRevision() > next) {
          return null;
        }
        for (long revision = row.firstRevision(); revision <= row.lastRevision(); revision++) {
          for (ChangeRow.Change change : row.nextChanges()) {
            if (revision > before.revision) {
              keys += growth(change, before.range);
              budget--;
            }
          }
        }
        next = row.lastRevision() + 1;
      }
    }
    return keys;
  }

  private static int growth(ChangeRow.Change change, KeyRange range) {
    byte[] end = range.toExclusive();
    if (Arrays.compareUnsigned(change.key(), range.from()) < 0
        || (end != null && Arrays.compareUnsigned(change.key(), end) >= 0)) {
      return 0;
    }
    return (change.isTombstone() ? 0 : 1) - (change.superseded() == null ? 0 : 1);
  }
}
