package dev.palisade.kv.state.lease;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.clock.Hlc;
import java.util.function.LongPredicate;

/**
 * Picks the ids of leases. A holder may renew its lease at a cluster that was set up anew or
 * restored, where its id must name no other lease. So an id is the time of its grant in
 * microseconds since 1970, or the next number if that was used. Not thread-safe.
 *
 * <p>Example: two grants at 2026-02-03T04:05:06Z get 1,770,091,506,000,000 and the number after it.
 *
 * <p>Ids keep their 16 digits after a small jump of the revisions. That does no harm: etcd's ids
 * have up to 19 digits, so its clients hold them as text.
 *
 * <p>A <em>spare</em> id was picked for a lease that its client may begin later. I1: after a
 * revoke, its lease never begins. One number keeps this: the revoke of a lease that does not exist
 * bars all spare ids up to its own. That is rare, and costs other clients only one more request.
 */
public final class LeaseIds {
  /** In the year 2112. A later time is ignored, so ids stay below 2<sup>53</sup> with any clock. */
  private static final long LATEST_MICROS = 1L << 52;

  /** More leases than a cluster grants in years. */
  private static final long LEAP = 1L << 40;

  /** Before feature level 5, this separates the ids that one entry may pick. */
  private static final long SPARE_ID_STEP = 1L << 53;

  private final StateHash hash;
  private final MembershipRow membership;
  private final LongPredicate isTaken;

  /** Every further id is higher; 0 while the state has no row for it. */
  private long last;

  /** No spare id up to this one is usable; 0 while the state has no row for it. */
  private long barred;

  LeaseIds(StateHash hash, MembershipRow membership, LongPredicate isTaken) {
    this.hash = hash;
    this.membership = membership;
    this.isTaken = isTaken;
  }

  void load(Store store) {
    last = read(store, Layout.LAST_LEASE_KEY, "the last lease id");
    barred = read(store, Layout.BARRED_LEASE_KEY, "the last barred lease id");
  }

  private static long read(Store store, byte[] key, String what) {
    byte[] row = store.get(key);
    if (row == null) {
      return 0;
    }
    RowDamage.requireLength(what, row, Long.BYTES);
    return BigEndian.getLong(row, 0);
  }

  /**
   * The id for the lease that this entry grants. Before feature level 5 it is the id of the entry
   * or a spare one, and negative if clients have chosen them all.
   */
  public long next(long entryId, long hlc) {
    long id = followsClock() ? Math.max(Math.max(entryId, last + 1), microsOf(hlc)) : entryId;
    while (id > 0 && isTaken.test(id)) {
      id += followsClock() ? 1 : SPARE_ID_STEP;
    }
    return id;
  }

  /** Whether a later entry may pick this id. */
  boolean mayPick(long id) {
    return id > last;
  }

  /** Makes all further ids higher than this one. */
  public void advanceTo(long id, Batch batch) {
    if (!followsClock()) {
      return;
    }
    replace(Layout.LAST_LEASE_KEY, last, id, batch);
    last = id;
  }

  /** Whether a lease may begin with this spare id. */
  public boolean isUsableSpare(long id) {
    return barred < id && id <= last && !isTaken.test(id);
  }

  /** A revoke has found no lease with this id. Keeps I1. */
  public void bar(long id, Batch batch) {
    if (membership.rules().barsSpareIds() && isUsableSpare(id)) {
      replace(Layout.BARRED_LEASE_KEY, barred, id, batch);
      barred = id;
    }
  }

  private void replace(byte[] key, long before, long now, Batch batch) {
    if (before != 0) {
      hash.subtract(Layout.META, key, rowOf(before));
    }
    byte[] row = rowOf(now);
    hash.add(Layout.META, key, row);
    batch.put(key, row);
  }

  /** If no time has passed since the backup, the clock cannot skip the old cluster's later ids. */
  public void restored(long backupHlc, long hlc, Batch batch) {
    if (microsOf(hlc) <= microsOf(backupHlc)) {
      advanceTo(Math.max(last, microsOf(backupHlc)) + LEAP, batch);
    }
  }

  private boolean followsClock() {
    return membership.rules().leaseIdsFollowClock();
  }

  private static long microsOf(long hlc) {
    long micros = 1_000 * Hlc.millis(hlc);
    return micros > LATEST_MICROS ? 0 : micros;
  }

  private static byte[] rowOf(long id) {
    byte[] row = new byte[Long.BYTES];
    BigEndian.putLong(row, 0, id);
    return row;
  }
}
