package dev.palisade.kv.state.lease;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Which keys are attached to which lease: a row for each, which a batch writes with the version of
 * the key. They are not in memory. Not thread-safe.
 */
public final class LeasedKeys {
  private static final byte[] NOTHING = {};

  private final Store store;
  private final StateHash hash;
  private final Leases leases;

  public LeasedKeys(Store store, StateHash hash, Leases leases) {
    this.store = store;
    this.hash = hash;
    this.leases = leases;
  }

  /** Why a key cannot be attached to this lease, or null if it can. */
  public Outcome.@Nullable Refused refusalOf(long leaseId, byte[] key) {
    Lease lease = leases.find(leaseId);
    if (lease == null) {
      return new Outcome.LeaseEnded(leaseId);
    }
    return lease.keys < Limits.DELETED_KEYS && lease.keyBytes < Limits.DELETED_KEY_BYTES
        ? null
        : new Outcome.Invalid(
            String.format(
                Locale.ROOT,
                "lease %d has reached its limit with %,d keys of %,d bytes in total; attach key %s"
                    + " to another lease",
                leaseId,
                lease.keys,
                lease.keyBytes,
                Keys.show(key)));
  }

  /** A key is now attached to another lease; 0 stands for none. */
  public void moved(Batch batch, byte[] key, long fromLease, long toLease) {
    if (fromLease != 0) {
      leases.countKey(leaseOf(key, fromLease), key, -1);
      byte[] row = rowKey(fromLease, key);
      hash.subtract(Layout.LEASED_KEYS, row, NOTHING);
      batch.delete(row);
    }
    if (toLease != 0) {
      leases.countKey(leaseOf(key, toLease), key, 1);
      byte[] row = rowKey(toLease, key);
      hash.add(Layout.LEASED_KEYS, row, NOTHING);
      batch.put(row, NOTHING);
    }
  }

  /** The keys of a lease. The store must contain everything applied so far. */
  public List<byte[]> of(Lease lease) {
    if (lease.keys == 0) {
      return List.of();
    }
    List<byte[]> keys = new ArrayList<>();
    byte[] from = Layout.key(Layout.LEASED_KEYS, lease.id);
    byte[] toExclusive =
        lease.id == -1 // The highest id, as an unsigned number.
            ? Layout.endOf(Layout.LEASED_KEYS)
            : Layout.key(Layout.LEASED_KEYS, lease.id + 1);
    try (Store.Cursor rows = store.scan(from, toExclusive, Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        keys.add(Layout.restAfterNumber(rows.key()));
      }
    }
    if (keys.size() != lease.keys) {
      throw RowDamage.contradiction(
          String.format(
              Locale.ROOT,
              "lease %d has %d keys, but %d rows name it",
              lease.id,
              lease.keys,
              keys.size()));
    }
    return keys;
  }

  private Lease leaseOf(byte[] key, long id) {
    Lease lease = leases.find(id);
    if (lease == null) {
      throw RowDamage.missing("lease " + id, "key " + Keys.show(key) + " is attached to it");
    }
    return lease;
  }

  private static byte[] rowKey(long lease, byte[] key) {
    byte[] row = new byte[1 + Long.BYTES + key.length];
    row[0] = Layout.LEASED_KEYS;
    BigEndian.putLong(row, 1, lease);
    System.arraycopy(key, 0, row, 1 + Long.BYTES, key.length);
    return row;
  }
}
