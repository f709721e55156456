package dev.palisade.kv.model;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Fenced.Reason;
import dev.palisade.kv.state.command.Outcome.Invalid;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.lease.LeaseView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** The leases of {@link NaiveModel}, and the commands of leases and locks. */
final class NaiveOwnership {
  private final int most;
  private final NaiveKeys keys;
  private final NaiveFences fences;
  private final NaiveLocks.Revisions revisions;

  /** Its counts of keys and places are always 0. */
  final TreeMap<Long, LeaseView> leases = new TreeMap<>(Long::compareUnsigned);

  /** Of every lease that was granted. */
  private final TreeMap<Long, String> owners = new TreeMap<>();

  boolean picksByTime;
  boolean hasSpares;
  private long lastPicked;
  private final List<Long> revokedInVain = new ArrayList<>();

  NaiveOwnership(int most, NaiveKeys keys, NaiveFences fences, NaiveLocks.Revisions revisions) {
    this.most = most;
    this.keys = keys;
    this.fences = fences;
    this.revisions = revisions;
    fences.locks.isNearlyOver =
        lease -> leases.containsKey(lease) && leases.get(lease).isNearlyOver();
  }

  NaiveLocks.Revisions revisions() {
    return revisions;
  }

  void requireLease(long lease) {
    if (!leases.containsKey(lease)) {
      throw new NaiveFences.RefusedException(new Outcome.LeaseEnded(lease));
    }
  }

  private static void refuseIf(boolean condition) {
    if (condition) {
      throw new NaiveFences.RefusedException(new Invalid(""));
    }
  }

  Outcome run(
      Command.LeaseCommand command, long index, String owner, long entryTerm, long revision) {
    return switch (command) {
      case Command.GrantLease(var ttl) -> grant(0, ttl, index, owner, entryTerm);
      case Command.GrantLeaseAs(var id, var ttl) -> grant(id, ttl, index, owner, entryTerm);
      case Command.SpareAcquire spare -> acquire(spare, index, owner, entryTerm);
      case Command.RenewLeases(var ids) -> {
        List<Long> ended = new ArrayList<>();
        for (long id : ids) {
          LeaseView lease = leases.get(id);
          if (lease == null) {
            ended.add(id);
          } else {
            leases.put(
                id,
                new LeaseView(
                    id,
                    lease.ttlMillis(),
                    lease.ttlMillis(),
                    lease.renewals() + 1,
                    entryTerm,
                    0,
                    0));
          }
        }
        passAllOn();
        yield new Outcome.LeasesRenewed(ended);
      }
      case Command.CheckpointLeases(var term, var remaining) -> {
        int count = 0;
        for (Command.Remaining each : remaining) {
          LeaseView lease = leases.get(each.lease());
          if (lease != null && term == entryTerm && lease.renewals() == each.renewals()) {
            long left = Math.min(lease.remainingMillis(), Math.max(0, each.remainingMillis()));
            leases.put(
                lease.id(),
                new LeaseView(
                    lease.id(), lease.ttlMillis(), left, lease.renewals(), entryTerm, 0, 0));
            count++;
          }
        }
        if (remaining.isEmpty()) {
          fences.locks.checkClaims();
        }
        passAllOn();
        yield new Outcome.LeasesCheckpointed(count);
      }
      case Command.ExpireLeases(var term, var expiring) -> {
        List<Long> ended =
            expiring.stream()
                .filter(each -> term == entryTerm && isKnown(each.lease(), each.renewals()))
                .map(Command.Expiring::lease)
                .toList();
        end(ended, revision);
        yield new Outcome.LeasesExpired(ended.size());
      }
      case Command.RevokeLeases(var ids) -> revokeOwn(ids, owner, revision);
      case Command.RevokeLease(var lease, var guards) -> {
        fences.checkGuards(guards);
        fences.raiseMarks(guards, revisions.hlc());
        boolean existed = leases.containsKey(lease);
        if (!existed && hasSpares && lease <= lastPicked) {
          revokedInVain.add(lease);
        }
        long[] done = existed ? end(List.of(lease), revision) : new long[] {0, revision};
        yield new Outcome.LeaseRevoked(existed, done[0], done[1]);
      }
    };
  }

  private Outcome revokeOwn(List<Long> ids, String owner, long revision) {
    List<Long> own =
        ids.stream()
            .takeWhile(id -> !leases.containsKey(id) || owner.equals(owners.get(id)))
            .toList();
    own.stream()
        .filter(id -> !leases.containsKey(id) && id <= lastPicked)
        .forEach(revokedInVain::add);
    end(own.stream().filter(leases::containsKey).distinct().toList(), revision);
    return new Outcome.LeasesRevoked(own.size());
  }

  private Outcome grant(long chosen, long ttl, long index, String owner, long term) {
    if (leases.containsKey(chosen)) {
      return new Outcome.Impossible(Outcome.Impossible.Reason.LEASE_EXISTS, "");
    }
    int free = most - leases.size();
    fences.noRoomIf(free <= 0 || fences.hasItsShare(owner, of(owner).size(), free));
    long id = chosen != 0 ? chosen : pick(index);
    owners.put(id, owner);
    leases.put(id, new LeaseView(id, ttl, ttl, chosen != 0 ? index : 0, term, 0, 0));
    return new Outcome.LeaseGranted(id, ttl);
  }

  private Outcome acquire(Command.SpareAcquire command, long index, String owner, long term) {
    long id = command.acquire().lease();
    Outcome.LeaseGranted granted = null;
    if (command.ttlMillis() != 0) {
      if (id <= 0
          || id > lastPicked
          || leases.containsKey(id)
          || revokedInVain.stream().anyMatch(revoked -> revoked >= id)) {
        return new Outcome.LeaseEnded(id);
      }
      granted = (Outcome.LeaseGranted) grant(id, command.ttlMillis(), index, owner, term);
    }
    try {
      return new Outcome.SpareAcquired(acquire(command.acquire(), index), granted, pick(index));
    } catch (NaiveFences.RefusedException refused) {
      if (granted != null) {
        leases.remove(id);
      }
      throw refused;
    }
  }

  /** Whether the lease of this transaction, which has just run, ends with it. */
  boolean endsWith(Command.Txn txn, String caller) {
    if (!leases.containsKey(txn.endLease()) || !caller.equals(owners.get(txn.endLease()))) {
      return false;
    }
    boolean deletesRange =
        txn.root().has(step -> step instanceof Step.Delete delete && !isOneKey(delete.range()));
    return keys.countAttached(txn.endLease()) <= (deletesRange ? 0 : 1_000);
  }

  private static boolean isOneKey(Command.KeyRange range) {
    return Arrays.equals(range.toExclusive(), Command.KeyRange.ofKey(range.from()).toExclusive());
  }

  /** The id that the store has picked last. */
  long lastPicked() {
    return lastPicked;
  }

  private long pick(long index) {
    long micros = (revisions.hlc() >>> 16) * 1_000;
    long id = index;
    if (picksByTime) {
      id = Math.max(Math.max(id, lastPicked + 1), micros <= 1L << 52 ? micros : 0);
    }
    while (leases.containsKey(id)) {
      id += picksByTime ? 1 : 1L << 53;
    }
    lastPicked = picksByTime ? id : 0;
    return id;
  }

  private List<Long> of(String owner) {
    return leases.keySet().stream().filter(id -> owner.equals(owners.get(id))).toList();
  }

  /** Ends the leases of a principal; returns how many. */
  int endAllOf(String principal, long revision) {
    List<Long> ended = of(principal);
    end(ended, revision);
    return ended.size();
  }

  /** Other waiters may count as probably gone now, so the locks may go to the next ones. */
  private void passAllOn() {
    TreeSet<String> locks = new TreeSet<>();
    fences.locks.all().forEach(place -> locks.add(place.acquire.lock()));
    locks.forEach(lock -> fences.locks.passOn(lock, revisions));
  }

  private boolean isKnown(long lease, long renewals) {
    LeaseView known = leases.get(lease);
    return known != null && known.renewals() == renewals;
  }

  /** Returns how many keys were deleted, and the revision at which the leases ended. */
  private long[] end(List<Long> ended, long revision) {
    long deleted = ended.stream().mapToLong(id -> keys.deleteAttached(id, revision + 1)).sum();
    boolean changes = deleted > 0;
    TreeSet<String> left = new TreeSet<>();
    for (NaiveLocks.NaivePlace place : List.copyOf(fences.locks.all())) {
      if (ended.contains(place.acquire.lease())) {
        changes |= place.token > 0;
        left.add(place.acquire.lock());
        remove(place);
      }
    }
    ended.forEach(leases::remove);
    long at = changes ? revisions.next() : revision;
    left.forEach(lock -> fences.locks.passOn(lock, revisions));
    return new long[] {deleted, at};
  }

  private void remove(NaiveLocks.NaivePlace place) {
    fences.locks.all().remove(place);
    fences.release(new Guard(place.acquire.lock(), place.token));
  }

  Outcome run(Command.LockCommand command, long index, long revision) {
    return switch (command) {
      case Command.Acquire acquire -> acquire(acquire, index);
      case Command.Leave(var lock, var ticket) -> {
        NaiveLocks.NaivePlace place = fences.locks.find(lock, ticket);
        if (place == null) {
          yield new Outcome.Left(false, 0, revision);
        }
        remove(place);
        long at = place.token > 0 ? revisions.next() : revision;
        fences.locks.passOn(lock, revisions);
        yield new Outcome.Left(true, place.token, at);
      }
      case Command.Proclaim(var guard, _) -> {
        fences.checkGuards(List.of(guard));
        refuseIf(fences.locks.holder(guard) == null);
        yield new Outcome.Proclaimed(revisions.next(), revisions.hlc());
      }
    };
  }

  /** Refuses the command, or makes room for its fence and says whether the lock is free. */
  boolean admit(Command.Acquire acquire) {
    requireLease(acquire.lease());
    String lock = acquire.lock();
    FenceState before = fences.states.get(lock);
    fences.requireRoomAtOnce(lock);
    refuseIf(before != null && before.kind() == FenceKind.EXTERNAL);
    boolean isFree = fences.locks.candidates(lock).isEmpty() && fences.locks.fits(acquire);
    if (acquire.onlyIfFree() && !isFree) {
      throw new NaiveFences.RefusedException(
          new Fenced(Reason.HELD, 0, fences.locks.obstacleOf(lock)));
    }
    refuseIf(before != null && before.parent() != null && fences.isLive(lock));
    fences.makeRoom(lock);
    return isFree;
  }

  private Outcome.Acquired acquire(Command.Acquire acquire, long index) {
    boolean isFree = admit(acquire);
    String lock = acquire.lock();
    NaiveLocks.NaivePlace place = new NaiveLocks.NaivePlace(index, acquire);
    fences.locks.all().add(place);
    if (isFree) {
      fences.locks.grant(place, revisions);
    } else if (!fences.states.containsKey(lock)) {
      fences.states.put(
          lock,
          new FenceState(lock, FenceKind.MINTED, revisions.next(), "", revisions.hlc(), true));
    }
    List<NaiveLocks.NaivePlace> waiters = fences.locks.waiters(lock);
    return new Outcome.Acquired(
        index, place.token, waiters.indexOf(place) + 1, fences.locks.obstacleOf(lock));
  }
}
