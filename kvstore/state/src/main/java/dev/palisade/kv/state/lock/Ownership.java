package dev.palisade.kv.state.lock;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.keys.Revision.CarriedToken;
import dev.palisade.kv.state.lease.Lease;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.lease.Leases;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.kv.state.store.Store;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases and locks of the state. The public methods read them; only the applying thread may
 * call them, between two batches, unless they say otherwise.
 */
public final class Ownership {
  private final Fences fences;
  private final Leases leases;
  private final LeasedKeys leased;
  private final Locks locks;

  public Ownership(
      Store store,
      StateHash hash,
      Bounds bounds,
      StateSizes sizes,
      Fences fences,
      MembershipRow membership) {
    this.fences = fences;
    leases = new Leases(hash, bounds.leases(), membership);
    leased = new LeasedKeys(store, hash, leases);
    locks = new Locks(hash, bounds, leases, sizes.queueCountBytes(), membership);
  }

  /** Reads all of them from the store. The fences must be loaded. */
  public void load(Store store) {
    leases.load(store);
    locks.load(store);
    locks.queueKeys().load(store);
    for (Place holder : locks.allHolders()) {
      FenceState state = fences.find(holder.lock());
      if (state == null) {
        throw RowDamage.missing("fence '" + holder.lock() + "'", "its lock is held");
      }
      if (holder.token() != state.currentToken()) {
        fences.share(holder.lock(), holder.token());
      }
    }
  }

  /** Adds the changes since the last batch. */
  public void write(Batch batch) {
    leases.write(batch);
    locks.write(batch);
  }

  /** Frees all locks, and removes everybody from their queues. The leases stay. */
  public void endPlaces() {
    locks.clear();
    leases.forgetPlaces();
  }

  public Leases leases() {
    return leases;
  }

  public LeasedKeys leased() {
    return leased;
  }

  public Locks locks() {
    return locks;
  }

  /** These live tokens with the names of their holders. */
  public List<CarriedToken> withHolders(List<Guard> tokens) {
    return tokens.isEmpty()
        ? List.of()
        : tokens.stream().map(token -> new CarriedToken(token, holderOf(token))).toList();
  }

  private String holderOf(Guard token) {
    FenceState state = fences.find(token.fence());
    if (state != null && state.currentToken() == token.token()) {
      return state.holder();
    }
    Lock lock = locks.find(token.fence()); // An older live token belongs to a shared lock.
    Place place = lock == null ? null : lock.holding(token.token());
    return place == null ? "" : place.holder();
  }

  /** Whether there is no lease now. Any thread. */
  public boolean hasNoLeases() {
    return leases.isEmpty();
  }

  /** Whether nobody holds a lock with a lease, or waits for one. */
  public boolean hasNoPlaces() {
    return locks.isEmpty();
  }

  /**
   * Whether some locks wait for the next checkpoint of leases, because a command had granted as
   * many as it may. A checkpoint without leases will do. Any thread.
   */
  public boolean hasLocksToPassOn() {
    return locks.hasToPassOn();
  }

  /** Whether the leader must check the claims of {@link EtcdTurns}. Any thread. */
  public boolean hasClaims() {
    return locks.hasClaims();
  }

  /** How many fences there are. */
  public int fenceCount() {
    return fences.count();
  }

  /** How many leases there are. */
  public int leaseCount() {
    return leases.count();
  }

  /** How many clients hold a lock with a lease; one counts for each of its locks. */
  public int heldLocks() {
    return locks.held();
  }

  /** How many clients wait in the queues of all locks. */
  public int waitingForLocks() {
    return locks.waiting();
  }

  public @Nullable LeaseView lease(long id) {
    Lease lease = leases.find(id);
    return lease == null || lease.isEnding ? null : lease.view();
  }

  /** The keys of a lease that follow this one, ascending; none if it does not exist. */
  public Iterator<byte[]> keysOf(long id, byte[] afterKey) {
    Lease lease = leases.find(id);
    return lease == null ? Collections.emptyIterator() : leased.after(lease, afterKey);
  }

  /** Whether a lease has a place in a queue. */
  public boolean isWaiting(long id) {
    Lease lease = leases.find(id);
    return lease != null
        && lease.placeCount() > 0
        && lease.places().entrySet().stream()
            .anyMatch(
                each -> {
                  Place place = locks.find(each.getValue(), each.getKey());
                  return place != null && !place.isHeld();
                });
  }

  /** Whether the place with this ticket belongs to the lease, and holds its lock. */
  public boolean holds(long id, long ticket) {
    Lease lease = leases.find(id);
    String lock = lease == null || lease.placeCount() == 0 ? null : lease.places().get(ticket);
    return lock != null && locks.find(lock, ticket) instanceof Place place && place.isHeld();
  }

  /** The principal that may use the lease; empty for everybody; null if it does not exist. */
  public @Nullable String ownerOf(long lease) {
    Lease found = leases.find(lease);
    return found == null ? null : found.owner;
  }

  /** Up to this many leases with higher ids than this one, ascending as unsigned numbers. */
  public List<LeaseView> leasesAfter(long id, int limit) {
    return leases.after(id, limit);
  }

  /** The place with this ticket, or null if it has ended. */
  public @Nullable Place place(String lock, long ticket) {
    return locks.find(lock, ticket);
  }

  /** The position of a place in the queue, 1 for the first; 0 if it does not wait. */
  public long positionOf(String lock, long ticket) {
    Lock found = locks.find(lock);
    return found == null ? 0 : found.positionOf(ticket);
  }

  /** How many wait for this lock. */
  public int waiting(String lock) {
    Lock found = locks.find(lock);
    return found == null ? 0 : found.waiters().size();
  }

  /** Up to this many places of a lock: holders, then waiters in their order. */
  public List<Place> contenders(String lock, int limit) {
    Lock found = locks.find(lock);
    return found == null
        ? List.of()
        : Stream.concat(found.holders().stream(), found.waiters().stream()).limit(limit).toList();
  }

  /** Up to this many places of a lock with higher tickets than this one, by ticket. */
  public List<Place> placesAfter(String lock, long ticket, int limit) {
    Lock found = locks.find(lock);
    return found == null ? List.of() : found.after(ticket, limit);
  }

  /**
   * The fence of a lock, or null if it does not exist. It names the newest of those that hold the
   * lock, or its last holder.
   */
  public @Nullable FenceState fence(String lock) {
    FenceState state = fences.find(lock);
    return state == null ? null : locks.withLiveHolder(state);
  }

  /** The holder as a waiter sees it, which names etcd's clients while it is their turn. */
  public @Nullable FenceState obstacleOf(String lock) {
    FenceState state = fences.find(lock);
    return state == null ? null : locks.obstacleOf(lock, state);
  }

  /** Whether the token in {@link #fence} is live. */
  public boolean isHeld(String lock) {
    FenceState state = fence(lock);
    return state != null && fences.check(new Guard(lock, state.currentToken())) == null;
  }

  /** The holder in {@link #fence}, with its value; null if it has no place. */
  public @Nullable Place currentHolder(String lock) {
    Lock found = locks.find(lock);
    FenceState state = fence(lock);
    return found == null || state == null ? null : found.holding(state.currentToken());
  }

  /** Reports all further changes of locks to this watcher, which replaces the previous one. */
  public void watch(LockWatcher watcher) {
    locks.watch(watcher);
  }
}
