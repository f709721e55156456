package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys that a range had at a revision. For a recent revision it reads no values: they are
 * the present keys that existed then, and those that the changes since then have deleted. Not
 * thread-safe.
 */
final class KeysOfRevision {
  /** Beyond these, reading the history of the range is no worse than reading the changes. */
  private static final long MOST_REVISIONS = 50_000;

  private static final long MOST_DELETED_BYTES = 1 << 20;
  private static final int KEY_OVERHEAD_BYTES = 64;

  private final Store store;
  private final KeyRange range;
  private final long revision;
  private final Runnable passed;

  /**
   * @param passed is called for each row, and throws to end a long read
   */
  KeysOfRevision(Store store, KeyRange range, long revision, Runnable passed) {
    this.store = store;
    this.range = range;
    this.revision = revision;
    this.passed = passed;
  }

  /** Passes them on in ascending order. The store is at the revision {@code newest}. */
  void forEach(long newest, Consumer<byte[]> receiver) {
    TreeSet<byte[]> deleted = newest - revision <= MOST_REVISIONS ? deletedUpTo(newest) : null;
    if (deleted == null) {
      fromHistory(receiver);
    } else {
      fromLatest(deleted, newest, receiver);
    }
  }

  private void fromHistory(Consumer<byte[]> receiver) {
    try (VersionScan scan = new PastScan(store, range, revision, Store.Direction.ASCENDING)) {
      for (Version version = scan.next(); version != null; version = scan.next()) {
        passed.run();
        receiver.accept(version.key());
      }
    }
  }

  /** A key that was deleted and created again is too young here, and so is listed only once. */
  private void fromLatest(TreeSet<byte[]> deleted, long newest, Consumer<byte[]> receiver) {
    byte[] end = range.toExclusive();
    try (Store.Cursor rows =
        store.scan(
            Layout.key(Layout.LATEST, range.from()),
            end == null ? Layout.endOf(Layout.LATEST) : Layout.key(Layout.LATEST, end),
            Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        passed.run();
        byte[] key = Layout.rest(rows.key());
        while (!deleted.isEmpty() && Arrays.compareUnsigned(deleted.first(), key) < 0) {
          receiver.accept(deleted.removeFirst());
        }
        if (revision == newest
            || Version.ofLatestRow(key, rows.value()).createRevision() <= revision) {
          receiver.accept(key);
        }
      }
    }
    deleted.forEach(receiver);
  }

  /** The keys of the revision that later ones have deleted; null if they are too many. */
  private @Nullable TreeSet<byte[]> deletedUpTo(long newest) {
    TreeSet<byte[]> deleted = new TreeSet<>(Arrays::compareUnsigned);
    long bytes = 0;
    long next = revision + 1;
    try (Store.Cursor rows =
        store.scan(
            ChangeRow.keyFrom(store, next),
            Layout.endOf(Layout.CHANGES),
            Store.Direction.ASCENDING)) {
      for (; next <= newest && bytes <= MOST_DELETED_BYTES; rows.next()) {
        ChangeRow row = rows.valid() ? ChangeRow.of(rows.key(), rows.value()) : null;
        if (row == null || row.firstRevision() > next) {
          throw ChangeRow.missing(next);
        }
        bytes += addDeleted(row, deleted);
        next = row.lastRevision() + 1;
      }
    }
    if (bytes > MOST_DELETED_BYTES) {
      return null;
    }
    deleted.removeIf(this::wasAbsent);
    return deleted;
  }

  /** Returns how many bytes it has added. */
  private long addDeleted(ChangeRow row, TreeSet<byte[]> deleted) {
    long bytes = 0;
    for (long each = row.firstRevision(); each <= row.lastRevision(); each++) {
      for (ChangeRow.Change change : row.nextChanges()) {
        passed.run();
        byte[] key = change.key();
        if (each > revision && change.isTombstone() && isInRange(key) && deleted.add(key)) {
          bytes += key.length + KEY_OVERHEAD_BYTES;
        }
      }
    }
    return bytes;
  }

  private boolean wasAbsent(byte[] key) {
    passed.run();
    return PastScan.find(store, key, revision) == null;
  }

  private boolean isInRange(byte[] key) {
    byte[] end = range.toExclusive();
    return Arrays.compareUnsigned(key, range.from()) >= 0
        && (end == null || Arrays.compareUnsigned(key, end) < 0);
  }
}
