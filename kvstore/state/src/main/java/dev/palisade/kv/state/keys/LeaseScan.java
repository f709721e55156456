package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The stored versions of the keys of a lease, which it reads a few at a time. */
final class LeaseScan implements VersionScan {
  private final Store store;
  private final long lease;
  private final Iterator<byte[]> keys;
  private final int atOnce;
  private final ArrayDeque<Version> ready = new ArrayDeque<>();

  LeaseScan(Store store, long lease, Iterator<byte[]> keys, int atOnce) {
    this.store = store;
    this.lease = lease;
    this.keys = keys;
    this.atOnce = atOnce;
  }

  @Override
  public @Nullable Version next() {
    if (ready.isEmpty() && keys.hasNext()) {
      readSome();
    }
    return ready.poll();
  }

  @Override
  public void close() {}

  private void readSome() {
    List<byte[]> rowKeys = new ArrayList<>();
    while (keys.hasNext() && rowKeys.size() < atOnce) {
      rowKeys.add(Layout.key(Layout.LATEST, keys.next()));
    }
    List<byte @Nullable []> rows = store.getAll(rowKeys);
    for (int i = 0; i < rows.size(); i++) {
      byte[] key = Layout.rest(rowKeys.get(i));
      byte[] row = rows.get(i);
      Version version = row == null ? null : Version.ofLatestRow(key, row);
      if (version == null || version.lease() != lease) {
        throw RowDamage.contradiction(
            "lease " + lease + " names key " + Keys.show(key) + ", which is not attached to it");
      }
      ready.add(version);
    }
  }
}
