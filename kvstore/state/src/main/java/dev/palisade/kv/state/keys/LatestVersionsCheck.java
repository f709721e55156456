package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;

/**
 * Reads the latest versions of a range in parallel with its history, and checks that each is the
 * last row of its key there. So a missing row is reported as damage and cannot cause a wrong
 * answer. Not thread-safe.
 */
public final class LatestVersionsCheck implements AutoCloseable {
  private final Store.Cursor latest;
  private final boolean ascending;

  LatestVersionsCheck(Store store, KeyRange range, Store.Direction direction) {
    ascending = direction == Store.Direction.ASCENDING;
    latest = VersionScan.latestRows(store, range, direction);
  }

  /**
   * Checks the newest row in the history of the next key that has any.
   *
   * @throws StateDamagedException if it is not the latest version of its key, or if an earlier key
   *     has a latest version but no history
   */
  void newest(byte[] historyKey, byte[] row) {
    byte[] key = Layout.userKeyOfHistory(historyKey);
    boolean isLatest = false;
    if (latest.valid()) {
      byte[] latestKey = Layout.rest(latest.key());
      int order = Arrays.compareUnsigned(latestKey, key);
      if (order != 0 && order < 0 == ascending) {
        throw differ(latestKey);
      }
      if (order == 0) {
        Version version = Version.ofLatestRow(key, latest.value());
        isLatest =
            version.modRevision() == Layout.revisionOfHistory(historyKey)
                && version.sub() == Layout.subOfHistory(historyKey);
        if (!isLatest) {
          throw differ(key);
        }
        latest.next();
      }
    }
    if (isLatest == Version.isTombstoneRow(row)) {
      throw differ(key);
    }
  }

  /**
   * Called at the end of the history.
   *
   * @throws StateDamagedException if there are more latest versions
   */
  void end() {
    if (latest.valid()) {
      throw differ(Layout.rest(latest.key()));
    }
  }

  public static StateDamagedException differ(byte[] key) {
    return RowDamage.contradiction(
        "the history and the latest version disagree about key " + Keys.show(key));
  }

  @Override
  public void close() {
    latest.close();
  }
}
