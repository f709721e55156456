package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** The keys with a prefix in a store that nobody writes to, ascending. Not thread-safe. */
public final class StoredKeys implements Iterator<KeyValue>, AutoCloseable {
  private final Store store;
  private final byte[] from;
  private final Store.Cursor rows;

  public StoredKeys(Store store, byte[] prefix) {
    this.store = store;
    from = Layout.key(Layout.LATEST, prefix);
    rows = store.scan(from, Layout.endOf(Layout.LATEST), Store.Direction.ASCENDING);
  }

  @Override
  public boolean hasNext() {
    return rows.valid()
        && Arrays.equals(
            from, 0, from.length, rows.key(), 0, Math.min(from.length, rows.key().length));
  }

  @Override
  public KeyValue next() {
    if (!hasNext()) {
      throw new NoSuchElementException("no further key has the prefix");
    }
    Version version = Version.ofLatestRow(Layout.rest(rows.key()), rows.value());
    rows.next();
    return version.pair(Version.storedValue(store, version));
  }

  @Override
  public void close() {
    rows.close();
  }
}
