package dev.palisade.kv.state.lease;

import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Shares;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * All leases, by id as an unsigned number. They are in memory, and each batch writes the changes.
 * No clock decides anything here: a lease ends with a command. Not thread-safe.
 */
public final class Leases {
  private final StateHash hash;
  private final Shares shares;
  private final LeaseIds ids;
  private final MembershipRow membership;
  private final TreeMap<Long, Lease> leases = new TreeMap<>(Long::compareUnsigned);
  private final GrantOrder grantOrder = new GrantOrder();
  private final TreeSet<Long> changed = new TreeSet<>();

  /** For other threads. */
  private volatile boolean isEmpty = true;

  private final AtomicLong diskBytesToEnd = new AtomicLong();

  /** Allows at most {@code most} leases. */
  public Leases(StateHash hash, int most, MembershipRow membership) {
    this.hash = hash;
    this.membership = membership;
    shares = new Shares(most);
    ids = new LeaseIds(hash, membership, leases::containsKey);
  }

  /** Reads all leases of the store. */
  public void load(Store store) {
    ids.load(store);
    byte[] from = {Layout.LEASES};
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.LEASES), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        RowDamage.requireLength("the key of a lease", rows.key(), 1 + Long.BYTES);
        long id = BigEndian.getLong(rows.key(), 1);
        Lease lease = Lease.ofRow(id, rows.value());
        diskBytesToEnd.addAndGet(diskBytesOf(lease));
        leases.put(id, lease);
        grantOrder.add(lease);
        shares.add(lease.owner, 1);
      }
    }
    isEmpty = leases.isEmpty();
  }

  /** Up to this many ids that follow this one, from the rows of a store. */
  public static List<Long> idsAfter(Store store, long id, int limit) {
    byte[] from = Arrays.copyOf(Layout.key(Layout.LEASES, id), 1 + Long.BYTES + 1);
    List<Long> ids = new ArrayList<>();
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.LEASES), Store.Direction.ASCENDING)) {
      for (; rows.valid() && ids.size() < limit; rows.next()) {
        RowDamage.requireLength("the key of a lease", rows.key(), 1 + Long.BYTES);
        ids.add(BigEndian.getLong(rows.key(), 1));
      }
    }
    return ids;
  }

  public @Nullable Lease find(long id) {
    return leases.get(id);
  }

  /** Whether a lease may have any number of keys. */
  boolean takeAnyKeys() {
    return membership.rules().takesAnySize();
  }

  /** How much disk the ends of the wide leases may take; nobody can refuse them. Any thread. */
  public long diskBytesToEnd() {
    return diskBytesToEnd.get();
  }

  /** Whether the lease exists, and has more keys than one batch deletes. */
  public boolean isWide(long id) {
    Lease lease = leases.get(id);
    return lease != null && diskBytesOf(lease) > 0;
  }

  private static long diskBytesOf(Lease lease) {
    return lease.keys > Limits.DELETED_KEYS || lease.keyBytes > Limits.DELETED_KEY_BYTES
        ? Limits.diskBytesToDelete(lease.keys, lease.keyBytes)
        : 0;
  }

  public LeaseIds ids() {
    return ids;
  }

  public GrantOrder grantOrder() {
    return grantOrder;
  }

  /** How many leases each principal has. */
  public Shares shares() {
    return shares;
  }

  /** Up to this many leases of a principal, ascending. */
  public List<Lease> of(String owner, int limit) {
    return leases.values().stream()
        .filter(lease -> lease.owner.equals(owner))
        .limit(Math.min(limit, shares.of(owner)))
        .toList();
  }

  /** Whether there is none. Any thread. */
  public boolean isEmpty() {
    return isEmpty;
  }

  public int count() {
    return leases.size();
  }

  /** Up to this many leases with higher ids than this one, ascending. */
  public List<LeaseView> after(long id, int limit) {
    List<LeaseView> found = new ArrayList<>();
    for (Lease lease : leases.tailMap(id, false).values()) {
      if (found.size() == limit) {
        break;
      }
      found.add(lease.view());
    }
    return found;
  }

  /** Begins a lease of a principal; with an empty name, everybody may use it. */
  public Lease grant(long id, long ttlMillis, long term, String owner) {
    Lease lease = new Lease(id, ttlMillis, term);
    lease.owner = owner.intern(); // One principal can have many leases.
    leases.put(id, lease);
    grantOrder.add(lease);
    shares.add(owner, 1);
    changed.add(id);
    isEmpty = false;
    return lease;
  }

  /** Gives a lease its full time again, also under later leaders. */
  public void renew(Lease lease, long term) {
    change(lease);
    lease.term = term;
    lease.remainingMillis = lease.ttlMillis;
    lease.renewals++;
  }

  /** Records how long a lease still lives if it is not renewed. */
  public void checkpoint(Lease lease, long remainingMillis, long term) {
    change(lease);
    lease.term = term;
    lease.remainingMillis = Math.clamp(remainingMillis, 0, lease.remainingMillis);
  }

  /** Counts a key that was attached to the lease; with sign -1, one that no longer is. */
  void countKey(Lease lease, byte[] key, int sign) {
    change(lease);
    long before = diskBytesOf(lease);
    lease.keys += sign;
    lease.keyBytes += (long) sign * key.length;
    diskBytesToEnd.addAndGet(diskBytesOf(lease) - before);
    Invariant.check(lease.keys >= 0, "lease %d has %d keys", lease.id, lease.keys);
    Invariant.check(lease.keyBytes >= 0, "lease %d has %d bytes of keys", lease.id, lease.keyBytes);
  }

  /** All places in locks have ended. */
  public void forgetPlaces() {
    for (Lease lease : leases.values()) {
      if (lease.placeCount() > 0) {
        lease.places().clear();
      }
    }
  }

  /** Removes a lease without keys. */
  public void remove(Lease lease) {
    Invariant.check(lease.keys == 0, "E2: lease %d ends with %d keys", lease.id, lease.keys);
    change(lease);
    leases.remove(lease.id);
    grantOrder.remove(lease);
    shares.add(lease.owner, -1);
    isEmpty = leases.isEmpty();
  }

  /** Adds the changes since the last batch. */
  public void write(Batch batch) {
    if (changed.isEmpty()) {
      return;
    }
    for (long id : changed) {
      byte[] key = Layout.key(Layout.LEASES, id);
      Lease lease = leases.get(id);
      if (lease == null) {
        batch.delete(key);
      } else {
        byte[] row = lease.row();
        hash.add(Layout.LEASES, key, row);
        lease.isHashed = true;
        batch.put(key, row);
      }
    }
    changed.clear();
  }

  /** Call this before the row of a lease changes; {@link #write} adds the new one. */
  private void change(Lease lease) {
    if (lease.isHashed) {
      hash.subtract(Layout.LEASES, Layout.key(Layout.LEASES, lease.id), lease.row());
      lease.isHashed = false;
    }
    changed.add(lease.id);
  }
}
