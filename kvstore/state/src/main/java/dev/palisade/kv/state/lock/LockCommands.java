package dev.palisade.kv.state.lock;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.keys.Revisions;
import dev.palisade.kv.state.lease.Lease;
import dev.palisade.kv.state.lease.Leases;
import dev.palisade.kv.state.store.RowDamage;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Executes the commands of locks. A lock is the queue of the fence with the same name. Not
 * thread-safe.
 *
 * <p>Q1: if the first in the queue could hold the lock, it does, or {@link Locks#toPassOn} names
 * the lock: whatever ends a place passes the lock on before the next command. But one command
 * grants a limited number of locks to those who wait, because each costs every replica time. A
 * later renewal or checkpoint grants the others, and the leader proposes one soon. Q2: nobody
 * overtakes the first in the queue. For both, a waiter whose lease is nearly over does not count
 * until the lease is renewed: it is probably gone. {@link EtcdTurns} says how the etcd lock of the
 * same name takes part.
 */
public final class LockCommands {
  private final Fences fences;
  private final FenceRoom room;
  private final Leases leases;
  private final Locks locks;
  private final Revisions revisions;

  /** How many locks the current command may still grant to those who wait. */
  private int grantsLeft;

  public LockCommands(
      Fences fences, FenceRoom room, Leases leases, Locks locks, Revisions revisions) {
    this.fences = fences;
    this.room = room;
    this.leases = leases;
    this.locks = locks;
    this.revisions = revisions;
  }

  /** Another command runs now. */
  public void begin() {
    grantsLeft = locks.mostHandovers();
  }

  /** Runs a command; a place that it creates gets this ticket. */
  public Outcome run(Command.LockCommand command, long ticket) {
    return switch (command) {
      case Command.Acquire acquire -> acquire(acquire, ticket);
      case Command.Leave(var lock, var left) -> leave(lock, left);
      case Command.Proclaim(var guard, var value) -> proclaim(guard, value);
    };
  }

  private Outcome acquire(Command.Acquire acquire, long ticket) {
    Outcome.Refused refusal = admit(acquire, ticket);
    return refusal != null ? refusal : enter(acquire, ticket);
  }

  /** Why it gets no place; otherwise this makes room for the fence, and returns null. */
  public Outcome.@Nullable Refused admit(Command.Acquire acquire, long ticket) {
    Lease lease = leases.find(acquire.lease());
    return lease == null
        ? new Outcome.LeaseEnded(acquire.lease())
        : admit(acquire, ticket, lease.owner, lease.placeCount());
  }

  /** The same for a lease, which need not exist yet, with this owner and so many places. */
  public Outcome.@Nullable Refused admit(
      Command.Acquire acquire, long ticket, String owner, int places) {
    String name = acquire.lock();
    FenceState before = fences.find(name);
    Place place = Place.waiting(ticket, acquire);

    if (acquire.onlyIfFree()
        && (before == null || before.kind() == FenceKind.MINTED)
        && !isFree(place)) {
      return new Fenced(Fenced.Reason.HELD, 0, locks.obstacleOf(name, before));
    }
    Outcome.Refused refusal = room.refusalWithoutForgetting(name);
    refusal = refusal != null ? refusal : refusalOf(place, owner, places, before);
    return refusal != null ? refusal : room.make(name);
  }

  /** Adds the place of a command that was admitted. */
  public Outcome.Acquired enter(Command.Acquire acquire, long ticket) {
    String name = acquire.lock();
    Place place = Place.waiting(ticket, acquire);
    boolean isFree = isFree(place);
    add(place);
    if (isFree) {
      grant(place);
    } else if (locks.isHeldByKeys(name) && fences.find(name) == null) {
      fences.createFree(name, revisions.next(), revisions.hlc());
    }
    Lock lock = locks.find(name);
    Place now = lock == null ? null : lock.find(ticket);
    FenceState state = fences.find(name);
    if (lock == null || now == null || state == null) {
      throw RowDamage.missing("fence '" + name + "'", "its lock is held");
    }
    return new Outcome.Acquired(
        ticket, now.token(), lock.positionOf(ticket), locks.obstacleOf(name, state));
  }

  private void add(Place place) {
    locks.add(place);
    Objects.requireNonNull(leases.find(place.lease())).places().put(place.ticket(), place.lock());
  }

  /** Renews the claim of a lease in a lock that has places, or adds one if there is room. */
  void claim(String name, long leaseId, long ticket) {
    Place before = locks.claimOf(name, leaseId);
    if (before != null) {
      locks.replace(before, before.withChecksLeft(EtcdTurns.CLAIM_CHECKS));
      return;
    }
    Lease lease = Objects.requireNonNull(leases.find(leaseId));
    Place claim = Place.claim(ticket, name, leaseId, EtcdTurns.CLAIM_CHECKS);
    if (refusalOf(claim, lease.owner, lease.placeCount(), null) == null) {
      add(claim);
    }
  }

  /** Counts a check against every claim. Returns the locks to pass on, as claims have ended. */
  public Set<String> checkClaims() {
    Set<String> left = new TreeSet<>();
    for (Place claim : locks.claims()) {
      if (claim.checksLeft() > 1) {
        locks.replace(claim, claim.withChecksLeft(claim.checksLeft() - 1));
      } else {
        remove(claim);
        left.add(claim.lock());
      }
    }
    return left;
  }

  /** The refusal of a client that wants a fence only if it is free. */
  public Fenced held(FenceState fence) {
    return new Fenced(Fenced.Reason.HELD, 0, locks.withLiveHolder(fence));
  }

  /** The newest live token of a fence, with its holder; null if it is free. */
  public @Nullable FenceState liveToken(String name) {
    FenceState state = fences.find(name);
    return state != null && fences.hasLiveToken(name) ? locks.withLiveHolder(state) : null;
  }

  /** Whether somebody waits for a lock. */
  public boolean isAwaited(String name) {
    Lock lock = locks.find(name);
    return lock != null && !lock.waiters().isEmpty();
  }

  /** Whether somebody holds a lock with a lease. */
  public boolean isHeld(String name) {
    Lock lock = locks.find(name);
    return lock != null && !lock.holders().isEmpty();
  }

  /** Whether this is the token of a reader: of a holder in the shared mode. */
  public boolean isOfReader(Guard token) {
    Lock lock = locks.find(token.fence());
    Place holder = lock == null ? null : lock.holding(token.token());
    return holder != null && holder.share().mode() == LockShare.Mode.SHARED;
  }

  /** Whether somebody holds a lock with a lease, or waits for it. */
  public boolean hasPlaces(String name) {
    return locks.find(name) != null;
  }

  private Outcome.@Nullable Refused refusalOf(
      Place place, String owner, int places, @Nullable FenceState before) {
    String invalid = whyInvalid(place, places, before);
    if (invalid != null) {
      return new Outcome.Invalid(invalid);
    }
    Lock lock = locks.find(place.lock());
    if (lock != null && lock.waiters().size() >= Limits.WAITERS) {
      return new Outcome.NoRoom(
          String.format(
              Locale.ROOT,
              "limit of %,d waiters reached for lock '%s'; try again later",
              Limits.WAITERS,
              place.lock()));
    }
    return locks.refusalOf(owner, place.costBytes());
  }

  private @Nullable String whyInvalid(Place place, int places, @Nullable FenceState before) {
    if (before != null && before.kind() == FenceKind.EXTERNAL) {
      return String.format(
          Locale.ROOT,
          "fence '%s' is external and cannot be a lock: its tokens are issued elsewhere",
          place.lock());
    }
    if (before != null && before.parent() != null && fences.hasLiveToken(place.lock())) {
      return String.format(
          Locale.ROOT,
          "fence '%s' is held by a token with a parent, and clients cannot queue for such a token;"
              + " try again later",
          place.lock());
    }
    if (places >= Limits.LEASE_PLACES) {
      return String.format(
          Locale.ROOT,
          "lease %d has %,d places in locks, the limit; use another lease",
          place.lease(),
          Limits.LEASE_PLACES);
    }
    return null;
  }

  /** Whether a place at the end of the queue could hold its lock now. Keeps Q2. */
  private boolean isFree(Place place) {
    Lock lock = locks.find(place.lock());
    return (lock == null || firstWaiter(lock) == null) && fits(place, lock);
  }

  /** The first in the queue that is not probably gone. */
  @Nullable Place firstWaiter(Lock lock) {
    return lock.waiters().stream().filter(each -> !isProbablyGone(each)).findFirst().orElse(null);
  }

  /** Depends only on the log, so that every replica skips the same places. */
  private boolean isProbablyGone(Place waiter) {
    Lease lease = leases.find(waiter.lease());
    return lease == null || lease.isNearlyOver();
  }

  private boolean fits(Place place, @Nullable Lock lock) {
    if (place.isClaim() || locks.isHeldByKeys(place.lock())) {
      return false;
    }
    // If no holder has a place, a live token comes from a grant without a lease.
    return lock == null || lock.holders().isEmpty()
        ? !fences.hasLiveToken(place.lock())
        : lock.hasRoomFor(place.share());
  }

  /** The first in the queue gets the lock, and a token of its own. */
  private void grant(Place first) {
    Lock lock = locks.find(first.lock());
    if (lock != null && !lock.holders().isEmpty()) {
      fences.share(first.lock(), lock.newestHolder().token());
    }
    long token = revisions.next();
    fences.mint(first.lock(), first.holder(), token, revisions.hlc());
    locks.grant(first, token, revisions.hlc());
    locks.holderChanged(first.lock());
  }

  /** Grants the lock to the first in its queue, and to those who can share it. Keeps Q1. */
  public void passOn(String name) {
    Lock lock = locks.find(name);
    for (int at = 0; lock != null && at < lock.waiters().size(); lock = locks.find(name)) {
      Place next = lock.waiters().get(at);
      if (grantsLeft == 0) {
        locks.passOnLater(name);
        return;
      } else if (isProbablyGone(next)) {
        at++;
      } else if (fits(next, lock)) {
        grantsLeft--;
        grant(next);
      } else {
        break;
      }
    }
    locks.passedOn(name);
  }

  /** The token was released: its holder leaves the lock. The caller passes it on. */
  public void released(Guard guard) {
    Lock lock = locks.find(guard.fence());
    Place holder = lock == null ? null : lock.holding(guard.token());
    if (holder != null) {
      remove(holder);
    }
    locks.holderChanged(guard.fence());
  }

  /** A forced grant takes the lock away from its holders. The queue keeps waiting. */
  public void takenAway(String name) {
    Lock lock = locks.find(name);
    if (lock != null) {
      List.copyOf(lock.holders()).forEach(this::remove);
    }
    fences.endShared(name);
    locks.holderChanged(name);
  }

  void remove(Place place) {
    Lease lease = leases.find(place.lease());
    if (lease != null) {
      lease.places().remove(place.ticket());
    }
    locks.remove(place);
  }

  private Outcome leave(String name, long ticket) {
    Place place = locks.find(name, ticket);
    if (place == null) {
      return new Outcome.Left(false, 0, revisions.newest());
    }
    remove(place);
    if (place.isHeld()) {
      fences.release(new Guard(name, place.token()));
      revisions.next();
      locks.holderChanged(name);
    }
    long revision = revisions.newest();
    passOn(name);
    return new Outcome.Left(true, place.token(), revision);
  }

  private Outcome proclaim(Guard guard, byte[] value) {
    Fenced refusal = fences.check(guard);
    if (refusal != null) {
      return refusal;
    }
    Lock lock = locks.find(guard.fence());
    Place holder = lock == null ? null : lock.holding(guard.token());
    if (holder == null) {
      return new Outcome.Invalid(
          String.format(
              Locale.ROOT,
              "token %d of fence '%s' was not acquired with a lease, so it cannot have a value",
              guard.token(),
              guard.fence()));
    }
    Outcome full = locks.refusalOf(locks.ownerOf(holder), value.length - holder.value().length);
    if (full != null) {
      return full;
    }
    long revision = revisions.next();
    locks.replace(holder, holder.proclaimed(value, revision));
    locks.holderChanged(guard.fence());
    return new Outcome.Proclaimed(revision, revisions.hlc());
  }
}
