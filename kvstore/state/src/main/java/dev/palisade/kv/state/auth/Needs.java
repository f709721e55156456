package dev.palisade.kv.state.auth;

import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists everything that a caller must be allowed to do for an operation, by one walk over the
 * decoded operation with all of its parts. Callers are checked against this list and nothing else.
 * A new kind of operation does not compile until this class defines what it needs. Stateless,
 * thread-safe.
 */
public final class Needs {
  private final List<Need> found = new ArrayList<>();

  /** Each is judged once, however many steps name it. */
  private final Set<Long> heldLeases = new TreeSet<>();

  private Needs() {}

  /** The needs of a request to change the state. */
  public static List<Need> of(Request request) {
    Needs needs = new Needs();
    if (request.once() != null) {
      needs.found.add(new Need.UseOfSession(request.once().session()));
    }
    needs.walk(request.command());
    return needs.found;
  }

  /** The needs of a read. */
  public static List<Need> of(Query query) {
    Needs needs = new Needs();
    switch (query) {
      case Query.Get(var key, var at) -> {
        needs.keys(Verb.READ, Interval.of(key));
        needs.moment(at);
      }
      case Query.LastChange(var key, var at) -> needs.found.addAll(of(new Query.Get(key, at)));
      case Query.Range(var range, var at) -> needs.read(range, at);
      case Query.Txn(var root) -> needs.walk(root, Verb.READ);
      case Query.PastOfFence(var fence) -> needs.fence(Verb.READ, fence);
      case Query.CheckFence(var fence, _) -> needs.fence(Verb.READ, fence);
      case Query.ListFences _ -> {
        needs.found.add(new Need.OfFences(Verb.READ, Interval.ALL));
        needs.keys(Verb.READ, Interval.ALL); // It shows the protected prefixes too.
      }
    }
    return needs.found;
  }

  /** The needs of a read that carries tokens: a refusal shows who holds the fence. */
  public static List<Need> ofTokens(List<Guard> tokens) {
    return tokens.stream().map(token -> Need.ofFence(Verb.READ, token.fence())).toList();
  }

  /** A read as of a token shows until when the token was live, which is data of the fence. */
  private void moment(Query.At at) {
    if (at instanceof Query.At.Token(var token)) {
      fence(Verb.READ, token.fence());
    }
  }

  /**
   * The needs of a watch. Previous values need the right to read, because the changes do not
   * contain them.
   */
  public static List<Need> ofWatch(KeyRange range, boolean wantsPrevious, List<Guard> untilFenced) {
    Needs needs = new Needs();
    needs.keys(Verb.WATCH, range);
    if (wantsPrevious) {
      needs.keys(Verb.READ, range);
    }
    needs.found.addAll(ofTokens(untilFenced));
    return needs.found;
  }

  /** The needs of renewing leases. */
  public static List<Need> ofLeases(List<Long> leases) {
    Needs needs = new Needs();
    needs.cluster(Verb.LEASE);
    leases.forEach(needs::hold);
    return needs.found;
  }

  /** The needs of reading the time of a lease. */
  public static List<Need> ofTimeToLive(long lease) {
    return List.of(new Need.OfCluster(Verb.LEASE), new Need.UseOfLease(lease));
  }

  /** The needs of seeing who holds a lock, and who waits for it. */
  public static List<Need> ofLock(String lock) {
    return List.of(Need.ofFence(Verb.READ, lock));
  }

  private void walk(Command command) {
    switch (command) {
      case Command.Write write -> {
        walk(write.root(), Verb.WRITE);
        guards(write.guards());
      }
      case Command.Grant(var fence, _, _, var parent, var force) -> {
        fence(Verb.FENCE_GRANT, fence);
        if (force) {
          fence(Verb.FENCE_RELEASE, fence);
        }
        guards(parent == null ? List.of() : List.of(parent));
      }
      case Command.Release(var guard) -> fence(Verb.FENCE_RELEASE, guard.fence());
      case Command.DeclareExternal(var fence, _) -> fence(Verb.FENCE_GRANT, fence);
      case Command.Protect(var prefix, var fence) -> protect(prefix, new Protector.Fence(fence));
      case Command.ProtectByLock(var prefix, var lock) -> protect(prefix, lock);
      case Command.ReplaceProtection(var prefix, var by, var guards) -> {
        protect(prefix, by);
        guards(guards);
      }
      case Command.Unprotect(var prefix, var guards) -> {
        keys(Verb.PROTECT, Interval.ofPrefix(prefix));
        guards(guards);
      }
      case Command.OpenSession _ -> {} // Every principal may.
      case Command.CloseSession(var session) -> found.add(new Need.UseOfSession(session));
      case Command.ExpireSessions _,
          Command.NoteRefusals _,
          Command.DropAnswers _,
          Command.EndIdleSessions _ ->
          found.add(new Need.LeaderOnly());
      case Command.LeaseCommand lease -> walk(lease);
      case Command.LockCommand lock -> walk(lock);
      case Command.Compact _,
          Command.AccessCommand _,
          Command.ChangeAccessIf _,
          Command.QuotaCommand _,
          Command.DeleteFence _,
          Command.EndHoldings _ ->
          cluster(Verb.ADMIN);
    }
  }

  private void protect(byte[] prefix, Protector by) {
    keys(Verb.PROTECT, Interval.ofPrefix(prefix));
    switch (by) {
      case Protector.Fence(var fence) -> fence(Verb.READ, fence);
      case LockKeys lock -> {
        keys(Verb.READ, Interval.of(lock.key()));
        keys(Verb.READ, lock.queue());
      }
    }
  }

  private void walk(Command.LeaseCommand command) {
    switch (command) {
      case Command.GrantLease _, Command.GrantLeaseAs _, Command.RevokeLeases _ ->
          cluster(Verb.LEASE);
      case Command.SpareAcquire(var acquire, var ttlMillis) when ttlMillis == 0 -> walk(acquire);
      case Command.SpareAcquire(var acquire, _) -> {
        cluster(Verb.LEASE);
        fence(Verb.FENCE_GRANT, acquire.lock());
      }
      case Command.RenewLeases(var leases) -> found.addAll(ofLeases(leases));
      case Command.RevokeLease(var lease, var guards) -> {
        found.add(new Need.UseOfLease(lease)); // The executor adds more, unless the caller owns it.
        guards(guards);
      }
      case Command.CheckpointLeases _, Command.ExpireLeases _ -> found.add(new Need.LeaderOnly());
    }
  }

  private void walk(Command.LockCommand command) {
    switch (command) {
      case Command.Acquire acquire -> {
        fence(Verb.FENCE_GRANT, acquire.lock());
        useLease(acquire.lease());
      }
      case Command.Leave(var lock, _) -> fence(Verb.FENCE_RELEASE, lock);
      case Command.Proclaim(var guard, _) -> fence(Verb.FENCE_GRANT, guard.fence());
    }
  }

  /**
   * Both lists of every choice, whichever will run.
   *
   * @param ofTokens what a token needs of its fence: a write presents it like a guard
   */
  private void walk(Step.Choice root, Verb ofTokens) {
    for (Step step : root.allSteps()) {
      switch (step) {
        case Step.Put put -> {
          // A kept value is written again, and so shown to those who may only watch.
          boolean reads = put.returnPrevious() || put.value() == null;
          put(put.key(), reads, Objects.requireNonNullElse(put.lease(), 0L));
        }
        case Step.Delete(var range, var returnPrevious) -> delete(range, returnPrevious);
        case Step.Get(var key) -> keys(Verb.READ, Interval.of(key));
        case Step.Range(var range, var at) -> read(range, at);
        case Step.TakeFence(var fence, _, var lease) -> {
          fence(Verb.FENCE_GRANT, fence);
          if (lease != 0) {
            useLease(lease);
          }
        }
        case Step.GetFence(var fence) -> fence(Verb.READ, fence);
        case Step.ReleaseFence(var token) -> fence(Verb.FENCE_RELEASE, token.fence());
        case Step.Choice choice -> choice.conditions().forEach(each -> walk(each, ofTokens));
      }
    }
  }

  private void walk(Condition condition, Verb ofTokens) {
    switch (condition) {
      case Condition.OfKeys compare -> keys(Verb.READ, compare.keys());
      case Condition.Token(var token) -> fence(ofTokens, token.fence());
      case Condition.Free(var fence) -> fence(Verb.READ, fence);
    }
  }

  private void read(RangeQuery range, Query.At at) {
    keys(Verb.READ, range.keys());
    moment(at);
  }

  private void put(byte[] key, boolean returnPrevious, long lease) {
    keys(Verb.WRITE, Interval.of(key));
    if (returnPrevious) {
      keys(Verb.READ, Interval.of(key));
    }
    if (lease != 0) {
      useLease(lease);
    }
  }

  private void delete(KeyRange range, boolean returnPrevious) {
    keys(Verb.WRITE, range);
    if (returnPrevious) {
      keys(Verb.READ, range);
    }
  }

  private void useLease(long lease) {
    cluster(Verb.LEASE);
    hold(lease);
  }

  private void hold(long lease) {
    if (heldLeases.add(lease)) {
      found.add(new Need.UseOfLease(lease));
      found.add(new Need.HoldOfLease(lease));
    }
  }

  /** A guard can raise the mark of an external fence, and its refusal shows who holds the fence. */
  private void guards(List<Guard> guards) {
    guards.forEach(guard -> fence(Verb.WRITE, guard.fence()));
  }

  private void keys(Verb verb, KeyRange range) {
    keys(verb, new Interval(range.from(), range.toExclusive()));
  }

  private void keys(Verb verb, Interval keys) {
    found.add(new Need.OfKeys(verb, keys));
  }

  private void fence(Verb verb, String name) {
    found.add(Need.ofFence(verb, name));
  }

  private void cluster(Verb verb) {
    found.add(new Need.OfCluster(verb));
  }

  /** To see the names of these keys. */
  public static List<Need> toRead(List<byte[]> keys) {
    return keys.stream().<Need>map(key -> new Need.OfKeys(Verb.READ, Interval.of(key))).toList();
  }
}
