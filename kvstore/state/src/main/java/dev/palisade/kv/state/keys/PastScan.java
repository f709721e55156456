package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Store;
import org.jspecify.annotations.Nullable;

/**
 * Finds the versions of a range that were the newest at a revision. It reads the whole history of
 * the range, so the cost grows with the number of versions. It also reads the latest versions, to
 * notice missing rows. A key that was absent comes as a tombstone, so that a reader can pause among
 * any number of them.
 */
final class PastScan implements VersionScan {
  private final Store.Cursor history;
  private final LatestVersionsCheck latest;
  private final long atRevision;
  private final int beforeSub;
  private final boolean ascending;

  /** Of the changes of that revision, it sees those with a lower sub-number. */
  PastScan(Store store, KeyRange range, long atRevision, int beforeSub, Store.Direction direction) {
    this.beforeSub = beforeSub;
    this.atRevision = atRevision;
    this.ascending = direction == Store.Direction.ASCENDING;
    history =
        store.scan(Layout.historyFrom(range.from()), VersionScan.historyEnd(range), direction);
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
        requireSuccessor(key, visible, later.value());
      } else if (latest != null || (visible != null && !Version.isTombstoneRow(visible))) {
        throw LatestVersionsCheck.differ(key);
      }
      return visible == null || Version.isTombstoneRow(visible)
          ? null
          : Version.ofHistoryRow(upTo.key(), visible);
    }
  }

  /** Checks that a version directly follows the visible one; null if there is none. */
  private static void requireSuccessor(byte[] key, byte @Nullable [] visible, byte[] successor) {
    long before = visible == null ? 0 : Version.numberOfHistoryRow(visible);
    long expected = Version.numberBeforeHistoryRow(successor);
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
  public byte[] valueOf(Version version) {
    byte[] value = version.value();
    return value == null ? Version.NO_VALUE : value;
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
    latest.newest(newest.key, newest.value);
    if (successor != null) {
      requireSuccessor(
          Layout.userKeyOfHistory(first), visible == null ? null : visible.value, successor.value);
    }
    return visible == null
        ? Version.absent(Layout.userKeyOfHistory(first))
        : Version.ofHistoryRow(visible.key, visible.value);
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

  private record Row(byte[] key, byte[] value) {}
}
