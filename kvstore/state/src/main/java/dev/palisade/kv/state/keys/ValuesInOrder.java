package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of ascending keys by walking through the history, which has the same order. A
 * step costs a fraction of a search. Where keys have many old versions, it gives up. Not
 * thread-safe.
 */
final class ValuesInOrder implements AutoCloseable {
  /** Opening a cursor costs several searches, so short ranges do without. */
  private static final int FEW_VALUES = 32;

  /** A search costs about as much as this many steps. */
  private static final int STEPS_A_VALUE = 4;

  private final Store store;
  private final KeyRange range;
  private Store.@Nullable Cursor history;
  private long values;
  private long steps;

  ValuesInOrder(Store store, KeyRange range) {
    this.store = store;
    this.range = range;
  }

  /** The value of a stored version; null if the caller must search for it. */
  byte @Nullable [] next(Version version) {
    if (++values != FEW_VALUES && history == null) {
      return null;
    }
    byte[] wanted = Layout.historyKey(version.key(), version.modRevision(), version.sub());
    Store.Cursor rows = history == null ? open(wanted) : history;
    history = rows;
    for (; rows.valid() && steps < STEPS_A_VALUE * values; steps++) {
      if (Arrays.equals(rows.key(), wanted)) {
        return Version.valueOfHistoryRow(rows.value());
      }
      rows.next();
    }
    close();
    return null;
  }

  private Store.Cursor open(byte[] from) {
    return store.scan(from, VersionScan.historyEnd(range), Store.Direction.ASCENDING);
  }

  @Override
  public void close() {
    if (history != null) {
      history.close();
      history = null;
    }
  }
}
