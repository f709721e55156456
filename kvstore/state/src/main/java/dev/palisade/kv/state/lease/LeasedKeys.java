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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Which keys are attached to which lease: a row for each, which a batch writes with the version of
 * the key. They are not in memory. Not thread-safe.
 */
public final class LeasedKeys {
  private static final byte[] NOTHING = {};
  private static final int PAGE_KEYS = 256;
  private static final long UNKNOWN_COUNT = -1;

  private final Store store;
  private final StateHash hash;
  private final Leases leases;
  private QueueKeys.@Nullable Listener queues;

  public LeasedKeys(Store store, StateHash hash, Leases leases) {
    this.store = store;
    this.hash = hash;
    this.leases = leases;
  }

  /** Reports all further changes of the queues of etcd's locks to this listener. */
  public void listen(QueueKeys.Listener listener) {
    queues = listener;
  }

  /** Why a key cannot be attached to this lease, or null if it can. */
  public Outcome.@Nullable Refused refusalOf(long leaseId, byte[] key) {
    Lease lease = leases.find(leaseId);
    if (lease == null) {
      return new Outcome.LeaseEnded(leaseId);
    }
    return leases.takeAnyKeys()
            || (lease.keys < Limits.DELETED_KEYS && lease.keyBytes < Limits.DELETED_KEY_BYTES)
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
      if (queues != null && QueueKeys.nameOf(key, fromLease) instanceof String name) {
        queues.left(name);
      }
    }
    if (toLease != 0) {
      leases.countKey(leaseOf(key, toLease), key, 1);
      byte[] row = rowKey(toLease, key);
      hash.add(Layout.LEASED_KEYS, row, NOTHING);
      batch.put(row, NOTHING);
      if (queues != null && QueueKeys.nameOf(key, toLease) instanceof String name) {
        queues.entered(name, toLease);
      }
    }
  }

  /**
   * The keys of a lease, which it reads in pages. The store must contain everything applied so far.
   */
  public Iterable<byte[]> of(Lease lease) {
    long count = lease.keys;
    return count == 0 ? List.of() : () -> new Pages(store, lease.id, NOTHING, count);
  }

  /** The keys of a lease that follow this one; all follow the empty key. */
  public static Iterator<byte[]> after(Store store, long lease, byte[] key) {
    return new Pages(store, lease, Arrays.copyOf(key, key.length + 1), UNKNOWN_COUNT);
  }

  /** The same in the state itself, which must contain everything applied so far. */
  public Iterator<byte[]> after(Lease lease, byte[] key) {
    return key.length == 0 ? of(lease).iterator() : after(store, lease.id, key);
  }

  /** The first key of a lease that the store has from this one on; null if there is none. */
  public byte @Nullable [] firstFrom(long lease, byte[] key) {
    try (Store.Cursor rows =
        store.scan(rowKey(lease, key), endOfRows(lease), Store.Direction.ASCENDING)) {
      return rows.valid() ? Layout.restAfterNumber(rows.key()) : null;
    }
  }

  /** Takes keys until they have this size, each with the overhead of a pair. */
  public static List<byte[]> page(Iterator<byte[]> keys, int bytes) {
    List<byte[]> page = new ArrayList<>();
    for (long left = bytes; left > 0 && keys.hasNext(); ) {
      page.add(keys.next());
      left -= page.getLast().length + Limits.PAIR_OVERHEAD_BYTES;
    }
    return page;
  }

  private static final class Pages implements Iterator<byte[]> {
    private final Store store;
    private final long lease;
    private final long count;
    private final ArrayDeque<byte[]> page = new ArrayDeque<>();
    private long found;

    /** The row with which the next page begins; null after the last. */
    private byte @Nullable [] from;

    Pages(Store store, long lease, byte[] firstKey, long count) {
      this.store = store;
      this.lease = lease;
      this.count = count;
      from = rowKey(lease, firstKey);
    }

    @Override
    public boolean hasNext() {
      if (page.isEmpty() && from != null) {
        read(from);
      }
      return !page.isEmpty();
    }

    @Override
    public byte[] next() {
      if (!hasNext()) {
        throw new NoSuchElementException("the lease has no further key");
      }
      return page.remove();
    }

    private void read(byte[] first) {
      try (Store.Cursor rows = store.scan(first, endOfRows(lease), Store.Direction.ASCENDING)) {
        for (; rows.valid() && page.size() < PAGE_KEYS; rows.next()) {
          page.add(Layout.restAfterNumber(rows.key()));
        }
        from = rows.valid() ? rows.key() : null;
      }
      found += page.size();
      if (from == null && count != UNKNOWN_COUNT && found != count) {
        throw RowDamage.contradiction(
            String.format(
                Locale.ROOT, "lease %d has %d keys, but %d rows name it", lease, count, found));
      }
    }
  }

  private Lease leaseOf(byte[] key, long id) {
    Lease lease = leases.find(id);
    if (lease == null) {
      throw RowDamage.missing("lease " + id, "key " + Keys.show(key) + " is attached to it");
    }
    return lease;
  }

  private static byte[] endOfRows(long lease) {
    return lease == -1 // The highest id, as an unsigned number.
        ? Layout.endOf(Layout.LEASED_KEYS)
        : Layout.key(Layout.LEASED_KEYS, lease + 1);
  }

  private static byte[] rowKey(long lease, byte[] key) {
    byte[] row = new byte[1 + Long.BYTES + key.length];
    row[0] = Layout.LEASED_KEYS;
    BigEndian.putLong(row, 1, lease);
    System.arraycopy(key, 0, row, 1 + Long.BYTES, key.length);
    return row;
  }
}
