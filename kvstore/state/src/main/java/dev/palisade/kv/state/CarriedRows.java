package dev.palisade.kv.state;

import dev.palisade.kv.state.keys.Quota;
import dev.palisade.kv.state.lease.Lease;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts the rows that another system could not use back into the state that was made of its keys.
 * That state must then begin a new epoch, which ends the tokens in these rows. Not thread-safe.
 */
public final class CarriedRows {
  /** The rows of the meta table that are carried, ascending. */
  public static final List<byte[]> META_KEYS = List.of(Layout.CLUSTER_KEY, Layout.LAST_LEASE_KEY);

  /** The tables that are carried, ascending. Sessions and places in locks end with an epoch. */
  public static final List<Byte> TABLES =
      List.of(
          Layout.FENCES,
          Layout.PROTECTIONS,
          Layout.EPOCHS,
          Layout.LEASES,
          Layout.FENCE_HISTORY,
          Layout.QUOTAS,
          Layout.ACCESS);

  /** Those of them that stay true while the other system changes keys, leases and users. */
  public static final List<Byte> LASTING_TABLES =
      List.of(Layout.FENCES, Layout.PROTECTIONS, Layout.FENCE_HISTORY, Layout.QUOTAS);

  private static final int BATCH_BYTES = 1 << 20;

  private final Store store;
  private final AppliedPosition position = new AppliedPosition();
  private final StateHash hash;
  private Batch batch = new Batch();

  /** No state machine may have the store open. */
  public CarriedRows(Store store) {
    this.store = store;
    hash = position.open(store);
  }

  /**
   * Adds a row, once.
   *
   * @throws StateDamagedException if it does not fit this state
   */
  public void add(byte[] key, byte[] carried) {
    byte[] before = store.get(key);
    byte[] row = fitted(key, carried, before);
    if (before != null) {
      hash.subtract(key[0], key, before);
    }
    hash.add(key[0], key, row);
    batch.put(key, row);
    if (batch.bytes() >= BATCH_BYTES) {
      store.write(batch);
      batch = new Batch();
    }
  }

  /**
   * Writes the rest; the caller flushes the store.
   *
   * @param lastHlc of the state that the rows come from; the jump of the revision depends on it
   */
  public void finish(long lastHlc) {
    position.lastHlc = Math.max(position.lastHlc, lastHlc);
    batch.put(Layout.POSITION_KEY, position.row(hash));
    store.write(batch);
  }

  private byte[] fitted(byte[] key, byte[] carried, byte @Nullable [] before) {
    if (!TABLES.contains(key[0])
        && META_KEYS.stream().noneMatch(each -> Arrays.equals(each, key))) {
      throw RowDamage.contradiction("a row of table " + key[0] + " is never carried");
    }
    if (key[0] == Layout.QUOTAS) {
      return Quota.recounted(Layout.rest(key), carried, store);
    }
    if (key[0] != Layout.LEASES) {
      return carried;
    }
    if (before == null) {
      throw RowDamage.missing("a lease", "its owner was carried");
    }
    long id = BigEndian.getLong(key, 1);
    return Lease.ofRow(id, before).rowGrantedAs(Lease.ofRow(id, carried));
  }
}
