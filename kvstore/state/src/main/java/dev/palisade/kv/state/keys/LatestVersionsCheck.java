package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the latest versions of a range in parallel with its history, and checks that each is the
 * last row of its key there. So a missing row is reported as damage and cannot cause a wrong
 * answer. Not thread-safe.
 */
public final class LatestVersionsCheck implements AutoCloseable {
  private final Store store;
  private final KeyRange range;
  private final Store.Direction direction;
  private final boolean ascending;

  /**
   * Null while all keys so far are deleted. Opening it passes every deleted row before the next
   * live one, which each piece of a range would otherwise do again after a wide deletion.
   */
  private Store.@Nullable Cursor rows;

  private byte @Nullable [] lastDeleted;

  LatestVersionsCheck(Store store, KeyRange range, Store.Direction direction) {
    ascending = direction == Store.Direction.ASCENDING;
    this.store = store;
    this.range = range;
    this.direction = direction;
  }

  /**
   * Checks the newest row in the history of the next key that has any, and returns its latest
   * version; null if it is deleted.
   *
   * @throws StateDamagedException if it is not the latest version of its key, or if an earlier key
   *     has a latest version but no history
   */
  @Nullable Version newest(byte[] historyKey, boolean isTombstone) {
    byte[] key = Layout.userKeyOfHistory(historyKey);
    if (rows == null && isTombstone) {
      lastDeleted = key;
      return null;
    }
    Store.Cursor latest = rows();
    Version version = null;
    if (latest.valid()) {
      byte[] latestKey = Layout.rest(latest.key());
      int order = Arrays.compareUnsigned(latestKey, key);
      if (order != 0 && order < 0 == ascending) {
        throw differ(latestKey);
      }
      if (order == 0) {
        version = Version.ofLatestRow(key, latest.value());
        boolean isLatest =
            version.modRevision() == Layout.revisionOfHistory(historyKey)
                && version.sub() == Layout.subOfHistory(historyKey);
        if (!isLatest) {
          throw differ(key);
        }
        latest.next();
      }
    }
    if ((version != null) == isTombstone) {
      throw differ(key);
    }
    return version;
  }

  /**
   * Called at the end of the history.
   *
   * @throws StateDamagedException if there are more latest versions
   */
  void end() {
    requireNone(rows());
  }

  private Store.Cursor rows() {
    rows = rows == null ? VersionScan.latestRows(store, range, direction) : rows;
    return rows;
  }

  private static void requireNone(Store.Cursor latest) {
    if (latest.valid()) {
      throw differ(Layout.rest(latest.key()));
    }
  }

  public static StateDamagedException differ(byte[] key) {
    return RowDamage.contradiction(
        "the history and the latest version disagree about key " + Keys.show(key));
  }

  /**
   * @throws StateDamagedException if only deleted keys were passed, but a live one lies among them
   */
  @Override
  public void close() {
    if (rows != null) {
      rows.close();
    } else if (lastDeleted != null) {
      KeyRange passed =
          ascending
              ? new KeyRange(range.from(), Arrays.copyOf(lastDeleted, lastDeleted.length + 1))
              : new KeyRange(lastDeleted, range.toExclusive());
      try (Store.Cursor latest = VersionScan.latestRows(store, passed, direction)) {
        requireNone(latest);
      }
    }
  }
}
