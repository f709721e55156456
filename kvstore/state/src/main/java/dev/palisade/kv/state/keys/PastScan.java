package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the versions of a range that were the newest at a revision. It skims the whole history of
 * the range, so the cost grows with the number of versions. It also reads the latest versions, to
 * notice missing rows. A key that was absent comes as a tombstone, so that a reader can pause among
 * any number of them.
 */
final class PastScan implements VersionScan {
  private final Store store;
  private final Store.Cursor history;
  private final LatestVersionsCheck latest;
  private final long atRevision;
  private final int beforeSub;
  private final boolean ascending;

  /** Of the changes of that revision, it sees those with a lower sub-number. */
  PastScan(Store store, KeyRange range, long atRevision, int beforeSub, Store.Direction direction) {
    this.store = store;
    this.beforeSub = beforeSub;
    this.atRevision = atRevision;
    this.ascending = direction == Store.Direction.ASCENDING;
    history =
        store.skim(Layout.historyFrom(range.from()), VersionScan.historyEnd(range), direction);
    latest = new LatestVersionsCheck(store, range, direction);
  }

  /**
   * The version of one key at a revision, or null.
   *
   * @throws StateDamagedException if rows of this key are missing
   */
  static @Nullable Version find(Store store, byte[] key, long atRevision, int beforeSub) {
    byte[] latest = store.get(Layout.key(Layout.LATEST, key));
    if (latest != null) {
      Version newest = Version.ofLatestRow(key, latest);
      if (newest.modRevision() < atRevision
          || (newest.modRevision() == atRevision && newest.sub() < beforeSub)) {
        return newest.withValue(Version.storedValue(store, newest));
      }
    }
    byte[] rowsOfKey = Layout.historyKey(key, 0, 0);
    byte[] split = Layout.historyKey(key, atRevision, beforeSub);
    byte[] end = Layout.historyKey(key, Long.MAX_VALUE, Integer.MAX_VALUE);
    try (Store.Cursor upTo = store.scan(rowsOfKey, split, Store.Direction.DESCENDING);
        Store.Cursor later = store.scan(split, end, Store.Direction.ASCENDING)) {
      byte[] visible = upTo.valid() ? upTo.value() : null;
      if (later.valid()) {
        requireNumber(key, visible, Version.numberBeforeHistoryRow(later.value()));
      } else if (latest != null || (visible != null && !Version.isTombstoneRow(visible))) {
        throw LatestVersionsCheck.differ(key);
      }
      return visible == null || Version.isTombstoneRow(visible)
          ? null
          : Version.ofHistoryRow(upTo.key(), visible);
    }
  }

  /** Checks that the visible version, or null, is the one that the next version follows. */
  private static void requireNumber(byte[] key, byte @Nullable [] visible, long expected) {
    long before = visible == null ? 0 : Version.numberOfHistoryRow(visible);

    if (before != expected) {
      throw RowDamage.missing(
          "a version of key " + Keys.show(key),
          "the next one must follow number " + expected + ", but follows number " + before);
    }
  }

  @Override
  public @Nullable Version next() {
    if (history.valid()) {
      return readKey();
    }
    latest.end();
    return null;
  }

  @Override
  public void close() {
    history.close();
    latest.close();
  }

  /** Reads the rows of a key: the newest one that is not too new is visible. */
  private Version readKey() {
    byte[] first = history.key();
    Row newest = new Row(first, history.value());
    Row visible = null;
    Row successor = null;
    for (Row row = newest; row != null; row = nextRowOf(first)) {
      newest = ascending ? row : newest;
      if (isVisible(row)) {
        visible = ascending || visible == null ? row : visible;
      } else {
        successor = !ascending || successor == null ? row : successor;
      }
    }
    Version live =
        latest.newest(newest.key, !newest.isSkimmed() && Version.isTombstoneRow(newest.value));
    if (successor == null && live != null && newest.isSkimmed()) {
      return live;
    }
    byte[] key = Layout.userKeyOfHistory(first);
    byte[] row = visible == null ? null : valueOf(visible);
    if (successor != null) {
      boolean isNewest = successor.isSkimmed() && Arrays.equals(successor.key, newest.key);
      requireNumber(
          key,
          row,
          live != null && isNewest
              ? live.version() - 1
              : Version.numberBeforeHistoryRow(valueOf(successor)));
    }
    return visible == null || row == null
        ? Version.absent(key)
        : Version.ofHistoryRow(visible.key, row);
  }

  private byte[] valueOf(Row row) {
    return row.isSkimmed() ? Objects.requireNonNull(store.get(row.key)) : row.value;
  }

  private boolean isVisible(Row row) {
    long revision = Layout.revisionOfHistory(row.key);
    return revision < atRevision
        || (revision == atRevision && Layout.subOfHistory(row.key) < beforeSub);
  }

  private @Nullable Row nextRowOf(byte[] rowOfKey) {
    history.next();
    return history.valid() && Layout.isSameKey(history.key(), rowOfKey)
        ? new Row(history.key(), history.value())
        : null;
  }

  private record Row(byte[] key, byte[] value) {
    /** No row is empty, and that of a tombstone is too short to be left out. */
    boolean isSkimmed() {
      return value.length == 0;
    }
  }
}
