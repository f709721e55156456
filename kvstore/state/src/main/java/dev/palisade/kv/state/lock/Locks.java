package dev.palisade.kv.state.lock;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Shares;
import dev.palisade.kv.state.lease.Lease;
import dev.palisade.kv.state.lease.Leases;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Invariant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All places in all locks. They are in memory, so that the next in the queue is found at once when
 * one ends; each batch writes the changes. Not thread-safe.
 */
public final class Locks {
  /** The holder of a lock while it is the turn of etcd's clients. */
  static final String ETCD_HOLDER = "a client of etcd, with a key NAME/LEASE";

  private final StateHash hash;
  private final Leases leases;
  private final QueueCounts queueKeys;
  private final MembershipRow membership;
  private final Shares bytes;
  private final int mostHandovers;
  private final TreeMap<String, Lock> locks = new TreeMap<>();
  private final TreeMap<Long, Place> changed = new TreeMap<>();
  private final TreeSet<Long> removed = new TreeSet<>();
  private LockWatcher watcher = LockWatcher.NOBODY;
  private int held;
  private int waiting;

  /**
   * Locks that the next in the queue can have, because a command had granted as many as it may. All
   * of these are here, and possibly others, for which there is nothing to do.
   */
  private final TreeSet<String> toPassOn = new TreeSet<>();

  /** For other threads. */
  private volatile boolean hasToPassOn;

  /** The places that are claims, by their lock and their lease. */
  private final TreeMap<String, TreeMap<Long, Place>> claims = new TreeMap<>();

  /** For other threads. */
  private volatile boolean hasClaims;

  /** Starts without locks. A place counts for the owner of its lease. */
  Locks(
      StateHash hash,
      Bounds bounds,
      Leases leases,
      long queueCountBytes,
      MembershipRow membership) {
    this.hash = hash;
    this.leases = leases;
    queueKeys = new QueueCounts(queueCountBytes, locks::containsKey);
    this.membership = membership;
    mostHandovers = bounds.handovers();
    bytes = new Shares(bounds.placeBytes());
  }

  /**
   * Reads all places of the store.
   *
   * @throws StateDamagedException if one belongs to a lease that does not exist
   */
  void load(Store store) {
    byte[] from = {Layout.PLACES};
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.PLACES), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        Place place = Place.ofRow(rows.key(), rows.value());
        Lease lease = leases.find(place.lease());
        if (lease == null) {
          throw RowDamage.missing(
              "lease " + place.lease(), "it has a place in lock '" + place.lock() + "'");
        }
        lease.places().put(place.ticket(), place.lock());
        lockOf(place).add(place);
        countPlaces(place, 1);
        if (!place.isHeld()) {
          passOnLater(place.lock()); // The store does not say for which of them this is due.
        }
      }
    }
  }

  /** The names of up to this many locks; first those with the most waiters. */
  public List<String> mostContended(int most) {
    Stream<Lock> contended =
        waiting == 0
            ? Stream.empty()
            : locks.values().stream()
                .filter(lock -> !lock.waiters().isEmpty())
                .sorted(Comparator.comparingInt(lock -> -lock.waiters().size()));
    return Stream.concat(
            contended, locks.values().stream().filter(lock -> lock.waiters().isEmpty()))
        .limit(most)
        .map(lock -> lock.name)
        .toList();
  }

  /** A copy of the names of the locks that a later command must pass on. */
  public TreeSet<String> toPassOn() {
    return new TreeSet<>(toPassOn);
  }

  /** Whether a later command must pass locks on. Any thread. */
  boolean hasToPassOn() {
    return hasToPassOn;
  }

  void passOnLater(String name) {
    toPassOn.add(name);
    hasToPassOn = true;
  }

  /** A command has passed on all of this lock that it could. */
  void passedOn(String name) {
    if (toPassOn.remove(name)) {
      hasToPassOn = !toPassOn.isEmpty();
    }
  }

  /** Reports all further changes to this watcher, which replaces the previous one. */
  void watch(LockWatcher now) {
    watcher = now;
  }

  /** The lock with this name, or null if nobody holds it or waits for it. */
  @Nullable Lock find(String name) {
    return locks.get(name);
  }

  /**
   * A fence as those see it who ask for its holder. If the newest holder of a shared lock has left,
   * this is the newest of those that still hold it.
   */
  FenceState withLiveHolder(FenceState fence) {
    Lock lock = fence.released() ? locks.get(fence.fence()) : null;
    if (lock == null || lock.holders().isEmpty()) {
      return fence;
    }
    Place newest = lock.newestHolder();
    return new FenceState(
        fence.fence(), fence.kind(), newest.token(), newest.holder(), newest.sinceHlc(), false);
  }

  QueueCounts queueKeys() {
    return queueKeys;
  }

  /** Whether a native lock and the etcd lock of its name exclude each other. */
  boolean excludesKeys() {
    return membership.rules().joinsLocksOfOneName();
  }

  /** Whether the keys of the etcd lock with this name keep the native one from being granted. */
  boolean isHeldByKeys(String name) {
    return excludesKeys() && queueKeys.has(name);
  }

  /**
   * What a client that waits for a lock is told about its holder.
   *
   * @param fence null if there is none
   */
  FenceState obstacleOf(String name, @Nullable FenceState fence) {
    FenceState holder = fence == null ? null : withLiveHolder(fence);
    if (holder == null || (holder.released() && (isHeldByKeys(name) || claims.containsKey(name)))) {
      return new FenceState(name, Outcome.FenceKind.MINTED, 0, ETCD_HOLDER, 0, false);
    }
    return holder;
  }

  @Nullable Place claimOf(String name, long lease) {
    TreeMap<Long, Place> ofLock = claims.get(name);
    return ofLock == null ? null : ofLock.get(lease);
  }

  /** A copy of the claims of all locks. */
  List<Place> claims() {
    return claims.values().stream().flatMap(ofLock -> ofLock.values().stream()).toList();
  }

  /** Any thread. */
  boolean hasClaims() {
    return hasClaims;
  }

  public @Nullable Place find(String name, long ticket) {
    Lock lock = locks.get(name);
    return lock == null ? null : lock.find(ticket);
  }

  boolean isEmpty() {
    return locks.isEmpty();
  }

  /** The places of all locks that hold them. */
  List<Place> allHolders() {
    return locks.values().stream().flatMap(lock -> lock.holders().stream()).toList();
  }

  /** How many places hold their lock. */
  int held() {
    return held;
  }

  /** How many places are in a queue. */
  int waiting() {
    return waiting;
  }

  /** Why there is no room for a new place, or for a longer one; null if there is. */
  Outcome.@Nullable NoRoom refusalOf(String owner, long moreBytes) {
    if (moreBytes > bytes.limit() - bytes.total()) {
      return new Outcome.NoRoom(
          String.format(
              Locale.ROOT,
              "limit of %,d bytes for places in locks reached; release some locks, or use shorter names"
                  + " and values",
              bytes.limit()));
    }
    return moreBytes > 0 && membership.rules().sharesLimits() && bytes.isUsedUpBy(owner)
        ? new Outcome.NoRoom(
            String.format(
                Locale.ROOT,
                "principal '%s' has its share of the places in locks, %,d of %,d bytes; release some locks",
                owner,
                bytes.of(owner),
                bytes.limit()))
        : null;
  }

  /** The bytes of all places, each counted as {@link Place#costBytes}. */
  public Shares bytes() {
    return bytes;
  }

  String ownerOf(Place place) {
    Lease lease = leases.find(place.lease());
    return lease == null ? "" : lease.owner;
  }

  /** How many locks one command may grant to those who wait. */
  int mostHandovers() {
    return mostHandovers;
  }

  /** Adds a place after all others of its lock. */
  void add(Place place) {
    Lock lock = lockOf(place);
    lock.requireOrder(place);
    lock.add(place);
    count(place, 1);
    removed.remove(place.ticket());
    changed.put(place.ticket(), place);
  }

  /** Removes a place that exists. */
  public void remove(Place place) {
    Lock lock = lockOf(place);
    lock.remove(place);
    if (lock.isEmpty()) {
      locks.remove(place.lock());
    }
    count(place, -1);
    changed.remove(place.ticket());
    removed.add(place.ticket());
    watcher.placeChanged(place.ticket());
  }

  /** The first place in the queue of its lock now holds it, with this token. */
  void grant(Place first, long token, long hlc) {
    Invariant.check(
        !first.isHeld(),
        "ticket %d waits before it gets token %d; it had one",
        first.ticket(),
        token);
    remove(first);
    add(first.granted(token, hlc));
  }

  /** Replaces a place with a changed copy. */
  void replace(Place before, Place now) {
    lockOf(now).replace(now);
    count(before, -1);
    count(now, 1);
    changed.put(now.ticket(), now);
  }

  /** The holder of this lock, its value, or the token of its fence changed. */
  public void holderChanged(String lock) {
    watcher.holderChanged(lock);
  }

  /** Removes all places of all locks; the caller takes them off their leases. */
  void clear() {
    for (Lock lock : List.copyOf(locks.values())) {
      List.copyOf(lock.holders()).forEach(this::remove);
      List.copyOf(lock.waiters()).forEach(this::remove);
    }
    toPassOn.clear();
    hasToPassOn = false;
  }

  /** Adds the changes since the last batch. */
  void write(Batch batch) {
    if (removed.isEmpty() && changed.isEmpty()) {
      return;
    }
    removed.forEach(ticket -> batch.delete(Layout.key(Layout.PLACES, ticket)));
    changed.values().forEach(place -> batch.put(place.key(), place.row()));
    removed.clear();
    changed.clear();
  }

  private Lock lockOf(Place place) {
    return locks.computeIfAbsent(place.lock(), Lock::new);
  }

  private void countPlaces(Place place, int sign) {
    bytes.add(ownerOf(place), sign * place.costBytes());
    held += place.isHeld() ? sign : 0;
    waiting += place.isHeld() ? 0 : sign;
    if (place.isClaim()) {
      countClaim(place, sign);
    }
  }

  private void countClaim(Place claim, int sign) {
    TreeMap<Long, Place> ofLock = claims.computeIfAbsent(claim.lock(), _ -> new TreeMap<>());
    if (sign > 0) {
      ofLock.put(claim.lease(), claim);
    } else if (ofLock.remove(claim.lease()) != null && ofLock.isEmpty()) {
      claims.remove(claim.lock());
    }
    hasClaims = !claims.isEmpty();
  }

  private void count(Place place, int sign) {
    countPlaces(place, sign);
    Invariant.check(
        bytes.total() >= 0,
        "places take %d bytes after a change of %d",
        bytes.total(),
        sign * place.costBytes());
    if (sign > 0) {
      hash.add(Layout.PLACES, place.key(), place.row());
    } else {
      hash.subtract(Layout.PLACES, place.key(), place.row());
    }
  }
}
