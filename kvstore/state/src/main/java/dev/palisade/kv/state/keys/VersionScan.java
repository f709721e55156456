package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The versions of a range at some revision, in ascending or descending order of keys. */
public interface VersionScan extends AutoCloseable {
  /** The rows of the latest versions of a range. */
  static Store.Cursor latestRows(Store store, KeyRange range, Store.Direction direction) {
    byte[] end = range.toExclusive();
    byte[] endRow = end == null ? Layout.endOf(Layout.LATEST) : Layout.key(Layout.LATEST, end);
    return store.scan(Layout.key(Layout.LATEST, range.from()), endRow, direction);
  }

  /** The end of a range's rows in the history. */
  static byte[] historyEnd(KeyRange range) {
    byte[] end = range.toExclusive();
    return end == null ? Layout.endOf(Layout.HISTORY) : Layout.historyFrom(end);
  }

  /** The next one, or null after the last. */
  @Nullable Version next();

  /** Passes on all that remain, and closes the scan. */
  default void drain(Consumer<Version> receiver) {
    try (this) {
      for (Version version = next(); version != null; version = next()) {
        receiver.accept(version);
      }
    }
  }

  @Override
  void close();
}
