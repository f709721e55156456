package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of ascending keys by walking through the history, which has the same order. A
 * step costs a fraction of a search. Where keys have many other versions, it gives up. Not
 * thread-safe.
 */
final class ValuesInOrder implements AutoCloseable {
  /** Opening a cursor costs several searches, so short ranges do without. */
  private static final int FEW_VALUES = 16;

  /** A search costs about as much as this many steps. */
  private static final int STEPS_A_VALUE = 3;

  /** A step reads its value, so one over a longer value costs as much as a search. */
  private static final int MOST_VALUE_BYTES = 8 << 10;

  private Store.@Nullable Cursor history;
  private long stepsLeft = FEW_VALUES;

  ValuesInOrder(Store store, List<Version> versions) {
    if (versions.size() >= FEW_VALUES && isWorthAWalk(versions)) {
      Version last = versions.getLast();
      history =
          store.scan(
              rowOf(versions.getFirst()),
              Layout.historyKey(last.key(), last.modRevision() + 1, 0),
              Store.Direction.ASCENDING);
    }
  }

  private static boolean isWorthAWalk(List<Version> versions) {
    long bytes = 0;
    byte[] before = {};
    for (Version version : versions) {
      if (Arrays.compareUnsigned(before, version.key()) > 0) {
        return false;
      }
      before = version.key();
      bytes += version.value() == null ? version.valueBytes() : 0;
    }
    return bytes > 0 && bytes / versions.size() <= MOST_VALUE_BYTES;
  }

  /** The value of the next stored version; null if the caller must search for it. */
  byte @Nullable [] next(Version version) {
    Store.Cursor rows = history;
    if (rows == null) {
      return null;
    }
    byte[] wanted = rowOf(version);
    for (stepsLeft += STEPS_A_VALUE; rows.valid() && stepsLeft > 0; stepsLeft--) {
      if (Arrays.equals(rows.key(), wanted)) {
        return Version.valueOfHistoryRow(rows.value());
      }
      rows.next();
    }
    close();
    return null;
  }

  private static byte[] rowOf(Version version) {
    return Layout.historyKey(version.key(), version.modRevision(), version.sub());
  }

  @Override
  public void close() {
    if (history != null) {
      history.close();
      history = null;
    }
  }
}
