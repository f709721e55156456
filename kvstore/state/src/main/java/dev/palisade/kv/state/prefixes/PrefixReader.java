package dev.palisade.kv.state.prefixes;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.keys.ChangeRow;
import dev.palisade.kv.state.keys.ChangeRow.Superseded;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads the rows of a view from which the figures of prefixes come. */
public final class PrefixReader {
  private final Store store;
  private final AppliedPosition position;

  public PrefixReader(Store snapshot, AppliedPosition position) {
    this.store = snapshot;
    this.position = position;
  }

  AppliedPosition position() {
    return position;
  }

  /** The rows of the latest versions with a prefix, from one of their keys on. */
  Store.Cursor latestRows(byte[] prefix, byte[] fromKey) {
    byte[] end = Layout.key(Layout.LATEST, prefix);
    int last = end.length - 1;
    while (end[last] == (byte) 0xFF) {
      last--;
    }
    end[last]++;
    return store.scan(
        Layout.key(Layout.LATEST, fromKey),
        Arrays.copyOf(end, last + 1),
        Store.Direction.ASCENDING);
  }

  /** The rows of the changes that have the revisions after this one, and perhaps earlier ones. */
  Store.Cursor changeRows(long afterRevision, Store.Direction direction) {
    return store.scan(
        ChangeRow.keyFrom(store, afterRevision + 1), Layout.endOf(Layout.CHANGES), direction);
  }

  ChangeRow changesAt(Store.Cursor rows) {
    return ChangeRow.of(store, rows);
  }

  @Nullable Version latest(byte[] key) {
    byte[] row = store.get(Layout.key(Layout.LATEST, key));
    return row == null ? null : Version.ofLatestRow(key, row);
  }

  /** The size of a key and an old value. No row but the one with the value has it. */
  long bytesOf(byte[] key, Superseded version) {
    byte[] row = store.get(Layout.historyKey(key, version.revision(), version.sub()));
    if (row == null) {
      throw RowDamage.missing(
          "the version of revision " + version.revision() + "." + version.sub(),
          "a later change of key " + Keys.show(key) + " names it");
    }
    return (long) key.length + Version.valueOfHistoryRow(row).length;
  }
}
