package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Shares;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.Revisions;
import dev.palisade.kv.state.lease.ExpiryBudget;
import dev.palisade.kv.state.lease.Lease;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.lease.Leases;
import dev.palisade.kv.state.lock.LockCommands;
import dev.palisade.kv.state.lock.Locks;
import dev.palisade.kv.state.lock.Place;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Rules;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the commands of leases. Not thread-safe.
 *
 * <p>E2: everything that is attached to a lease ends with it at one revision: keys, places in
 * queues and held locks. Only then are the locks passed on, so none goes to a lease that ends in
 * the same command.
 */
final class LeaseCommands {

  private final Leases leases;
  private final LeasedKeys leased;
  private final Keyspace keyspace;
  private final Revisions revisions;
  private final LockQueues queues;
  private final Supplier<Rules> rules;

  /** Locks, and the fences whose tokens they hold. */
  record LockQueues(Fences fences, Locks locks, LockCommands commands) {}

  LeaseCommands(
      Leases leases,
      LeasedKeys leased,
      Keyspace keyspace,
      Revisions revisions,
      LockQueues queues,
      Supplier<Rules> rules) {
    this.leases = leases;
    this.leased = leased;
    this.keyspace = keyspace;
    this.revisions = revisions;
    this.queues = queues;
    this.rules = rules;
  }

  /**
   * Runs a command of the entry with this id and term; a lease that it grants gets this owner. The
   * store must contain everything applied so far if the command ends leases that have keys.
   */
  Outcome run(Command.LeaseCommand command, long id, String owner, long entryTerm, Batch batch) {
    return switch (command) {
      case Command.GrantLease(var ttlMillis) -> grant(id, owner, ttlMillis, entryTerm, batch);
      case Command.GrantLeaseAs grant -> grantAs(grant, id, owner, entryTerm, batch);
      case Command.SpareAcquire spare -> acquire(spare, id, owner, entryTerm, batch);
      case Command.RenewLeases(var ids) -> renew(ids, entryTerm);
      case Command.CheckpointLeases(var term, var remaining) ->
          new Outcome.LeasesCheckpointed(
              checkpoint(
                  term == entryTerm ? remaining : List.of(), entryTerm, remaining.isEmpty()));
      case Command.ExpireLeases(var term, var expiring) ->
          new Outcome.LeasesExpired(term == entryTerm ? expire(expiring, batch) : 0);
      case Command.RevokeLease(var lease, var guards) -> revoke(lease, guards, batch);
      case Command.RevokeLeases(var ids) -> revokeOwn(ids, owner, batch);
    };
  }

  private Outcome grantAs(
      Command.GrantLeaseAs grant, long entryId, String owner, long term, Batch batch) {
    if (grant.lease() == 0) {
      return grant(entryId, owner, grant.ttlMillis(), term, batch);
    }
    if (leases.find(grant.lease()) != null) {
      return new Outcome.Impossible(
          Outcome.Impossible.Reason.LEASE_EXISTS,
          "lease " + grant.lease() + " already exists; choose another id, or 0 for a new one");
    }
    Outcome noRoom = refusalOfGrant(owner);
    if (noRoom != null) {
      return noRoom;
    }
    return beginChosen(grant.lease(), grant.ttlMillis(), entryId, owner, term);
  }

  private Outcome.LeaseGranted beginChosen(
      long id, long ttlMillis, long entryId, String owner, long term) {
    // Above the count of every earlier lease with this id, whose expiry may still be in flight.
    leases.grant(id, ttlMillis, term, owner).renewals = entryId;
    return new Outcome.LeaseGranted(id, ttlMillis);
  }

  private Outcome acquire(
      Command.SpareAcquire command, long entryId, String owner, long term, Batch batch) {
    Command.Acquire acquire = command.acquire();
    boolean grants = command.ttlMillis() != 0;
    Outcome refusal =
        grants ? admitWithSpare(acquire, entryId, owner) : queues.commands.admit(acquire, entryId);
    if (refusal != null) {
      return refusal;
    }
    Outcome.LeaseGranted granted =
        grants ? beginChosen(acquire.lease(), command.ttlMillis(), entryId, owner, term) : null;
    long spare = leases.ids().next(entryId, revisions.hlc());
    leases.ids().advanceTo(spare, batch);
    return new Outcome.SpareAcquired(queues.commands.enter(acquire, entryId), granted, spare);
  }

  private @Nullable Outcome admitWithSpare(Command.Acquire acquire, long ticket, String owner) {
    if (!leases.ids().isUsableSpare(acquire.lease())) {
      return new Outcome.LeaseEnded(acquire.lease());
    }
    Outcome noRoom = refusalOfGrant(owner);
    return noRoom != null ? noRoom : queues.commands.admit(acquire, ticket, owner, 0);
  }

  private Outcome grant(long entryId, String owner, long ttlMillis, long term, Batch batch) {
    long id = leases.ids().next(entryId, revisions.hlc());
    Outcome noRoom =
        id < 0
            ? new Outcome.NoRoom("clients have chosen every id that this lease could get")
            : refusalOfGrant(owner);
    if (noRoom != null) {
      return noRoom;
    }
    leases.ids().advanceTo(id, batch);
    leases.grant(id, ttlMillis, term, owner);
    return new Outcome.LeaseGranted(id, ttlMillis);
  }

  private @Nullable Outcome refusalOfGrant(String owner) {
    Shares shares = leases.shares();
    if (shares.total() >= shares.limit()) {
      return new Outcome.NoRoom(
          String.format(
              Locale.ROOT,
              "limit of %,d leases reached; revoke some, or wait until some expire",
              shares.limit()));
    }
    if (rules.get().sharesLimits() && shares.isUsedUpBy(owner)) {
      return new Outcome.NoRoom(
          String.format(
              Locale.ROOT,
              "principal '%s' has its share of the leases, %,d of %,d; revoke some, or wait until"
                  + " some expire",
              owner,
              shares.of(owner),
              shares.limit()));
    }
    return null;
  }

  private Outcome renew(List<Long> ids, long term) {
    List<Long> ended = new ArrayList<>(0);
    TreeSet<String> awaited = queues.locks.toPassOn();
    for (long id : ids) {
      Lease lease = leases.find(id);
      if (lease == null) {
        ended.add(id);
        continue;
      }
      if (lease.isNearlyOver()) {
        awaited.addAll(lease.locks());
      }
      leases.renew(lease, term);
    }
    awaited.forEach(queues.commands::passOn);
    return new Outcome.LeasesRenewed(ended);
  }

  private int checkpoint(List<Command.Remaining> remaining, long term, boolean checksClaims) {
    int count = 0;
    TreeSet<String> awaited = queues.locks.toPassOn();
    if (checksClaims) {
      awaited.addAll(queues.commands.checkClaims());
    }
    for (Command.Remaining each : remaining) {
      Lease lease = leases.find(each.lease());
      if (lease != null && lease.renewals == each.renewals()) {
        leases.checkpoint(lease, each.remainingMillis(), term);
        count++;
        if (lease.isNearlyOver()) {
          awaited.addAll(lease.locks());
        }
      }
    }
    awaited.forEach(queues.commands::passOn);
    return count;
  }

  /** If this command has no room for some of them, the leader proposes those again. */
  private int expire(List<Command.Expiring> expiring, Batch batch) {
    List<Lease> ended = new ArrayList<>(expiring.size());
    ExpiryBudget budget = new ExpiryBudget();
    for (Command.Expiring each : expiring) {
      Lease lease = leases.find(each.lease());
      if (lease == null || lease.renewals != each.renewals()) {
        continue;
      }
      if (!budget.take(lease)) {
        break;
      }
      ended.add(lease);
    }
    end(ended, batch);
    return ended.size();
  }

  /** Ends as many leases of a principal as one command may; returns how many. */
  int endOf(String principal, Batch batch) {
    return expire(
        leases.of(principal, Limits.LEASES_AT_ONCE).stream()
            .map(lease -> new Command.Expiring(lease.id, lease.renewals))
            .toList(),
        batch);
  }

  private Outcome revoke(long id, List<Guard> guards, Batch batch) {
    Outcome refusal = queues.fences.check(guards);
    if (refusal != null) {
      return refusal;
    }
    queues.fences.raiseMarks(guards, revisions.hlc());
    Lease lease = leases.find(id);
    if (lease == null) {
      leases.ids().bar(id, batch);
      return new Outcome.LeaseRevoked(false, 0, revisions.newest());
    }
    long deleted = lease.keys;
    long revision = end(List.of(lease), batch);
    return new Outcome.LeaseRevoked(true, deleted, revision);
  }

  private Outcome revokeOwn(List<Long> ids, String owner, Batch batch) {
    Map<Long, Lease> ended = new LinkedHashMap<>();
    ExpiryBudget budget = new ExpiryBudget();
    int count = 0;
    for (long id : ids) {
      Lease lease = leases.find(id);
      if (lease == null) {
        leases.ids().bar(id, batch);
      } else if (lease.owner.equals(owner) && budget.take(lease)) {
        ended.put(id, lease);
      } else {
        break;
      }
      count++;
    }
    end(List.copyOf(ended.values()), batch);
    return new Outcome.LeasesRevoked(count);
  }

  /**
   * Ends the lease of a transaction that has just run; returns false if it needs a revoke. The
   * store lacks the changes of the transaction, so this cannot read the keys of the lease in
   * pieces.
   */
  boolean endAfter(Command.Txn txn, String owner, Batch batch) {
    Lease lease = leases.find(txn.endLease());
    if (lease == null || !lease.owner.equals(owner)) {
      return false;
    }
    if (lease.keys > 0) {
      if (lease.keys > Limits.KEYS_OF_ENDED_LEASE || txn.root().has(LeaseCommands::deletesRange)) {
        return false;
      }
      keyspace.deleteNewestKeysOf(lease);
    }
    lease.isEnding = true;
    finishEnd(List.of(lease), batch);
    return true;
  }

  private static boolean deletesRange(Step step) {
    return step instanceof Step.Delete delete && !Keys.isSingleKey(delete.range());
  }

  /** Ends leases; returns the newest revision before their locks are passed on. */
  private long end(List<Lease> ended, Batch batch) {
    ended.forEach(lease -> lease.isEnding = true);
    ended.forEach(lease -> keyspace.deleteKeysOf(lease, leased));
    return finishEnd(ended, batch);
  }

  /** The current command has deleted the keys of these leases. Keeps E2. */
  private long finishEnd(List<Lease> ended, Batch batch) {
    boolean changes = keyspace.hasChanges();
    if (changes) {
      revisions.nextWithKeys();
      keyspace.commit(batch, leased);
    }
    TreeSet<String> left = new TreeSet<>();
    for (Lease lease : ended) {
      for (Map.Entry<Long, String> each : lease.places().entrySet()) {
        left.add(each.getValue());
        if (end(each.getValue(), each.getKey()) && !changes) {
          revisions.next();
          changes = true;
        }
      }
      leases.remove(lease);
    }
    long revision = revisions.newest();
    left.forEach(queues.commands::passOn);
    return revision;
  }

  /** Ends a place; returns whether it held its lock. */
  private boolean end(String lock, long ticket) {
    Place place = queues.locks.find(lock, ticket);
    if (place == null) {
      throw RowDamage.missing("place " + ticket, "a lease names it");
    }
    queues.locks.remove(place);
    if (place.isHeld()) {
      queues.fences.release(new Guard(lock, place.token()));
      queues.locks.holderChanged(lock);
    }
    return place.isHeld();
  }
}
