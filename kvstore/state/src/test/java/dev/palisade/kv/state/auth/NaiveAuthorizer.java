package dev.palisade.kv.state.auth;

import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Step;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides by brute force what a principal may do: point by point, without merged ranges, with lists
 * of its own of what each command touches. Every range is homogeneous between two bounds of rules,
 * so it is enough to try each bound in it.
 */
final class NaiveAuthorizer {
  final Map<String, List<Rule>> rules = new TreeMap<>();
  final Map<Long, String> leases = new TreeMap<>();
  final Map<Long, String> sessions = new TreeMap<>();

  boolean mayRun(String who, Command command) {
    return switch (command) {
      case Command.Put put ->
          mayPut(who, put.key(), put.returnPrevious(), put.lease()) && mayGuard(who, put.guards());
      case Command.Delete delete ->
          mayDelete(who, delete.range(), delete.returnPrevious()) && mayGuard(who, delete.guards());
      case Command.Txn txn ->
          mayRun(who, txn.root(), fence -> mayGuard(who, List.of(new Guard(fence, 1))))
              && mayGuard(who, txn.guards());
      case Command.ProtectByLock(var prefix, var lock) ->
          mayProtect(who, prefix)
              && at(who, Verb.READ, lock.key())
              && all(who, Verb.READ, lock.queue());
      case Command.Compact _ -> has(who, Verb.ADMIN);
      case Command.Grant grant ->
          fence(who, grant.fence(), Verb.FENCE_GRANT)
              && (!grant.force() || fence(who, grant.fence(), Verb.FENCE_RELEASE))
              && (grant.parent() == null || mayGuard(who, List.of(grant.parent())));
      case Command.Release release -> fence(who, release.guard().fence(), Verb.FENCE_RELEASE);
      case Command.DeclareExternal declare -> fence(who, declare.fence(), Verb.FENCE_GRANT);
      case Command.Protect protect ->
          mayProtect(who, protect.prefix()) && mayLookAt(who, protect.fence());
      case Command.ReplaceProtection(var prefix, var by, var guards) ->
          mayGuard(who, guards)
              && mayRun(
                  who,
                  switch (by) {
                    case Protector.Fence(var fence) -> new Command.Protect(prefix, fence);
                    case LockKeys lock -> new Command.ProtectByLock(prefix, lock);
                  });
      case Command.Unprotect unprotect ->
          mayProtect(who, unprotect.prefix()) && mayGuard(who, unprotect.guards());
      case Command.OpenSession _ -> true;
      case Command.GrantLease _, Command.GrantLeaseAs _, Command.RevokeLeases _ ->
          has(who, Verb.LEASE);
      case Command.RenewLeases renew ->
          has(who, Verb.LEASE) && renew.leases().stream().allMatch(lease -> owns(who, lease));
      case Command.RevokeLease revoke ->
          (has(who, Verb.LEASE) || who.equals(leases.get(revoke.lease())))
              && owns(who, revoke.lease())
              && mayGuard(who, revoke.guards());
      case Command.Acquire acquire ->
          fence(who, acquire.lock(), Verb.FENCE_GRANT)
              && has(who, Verb.LEASE)
              && owns(who, acquire.lease());
      case Command.SpareAcquire(var acquire, var ttlMillis) ->
          ttlMillis == 0
              ? mayRun(who, acquire)
              : fence(who, acquire.lock(), Verb.FENCE_GRANT) && has(who, Verb.LEASE);
      case Command.Leave leave -> fence(who, leave.lock(), Verb.FENCE_RELEASE);
      case Command.Proclaim proclaim -> fence(who, proclaim.guard().fence(), Verb.FENCE_GRANT);
      case Command.CloseSession(var session) -> sessions.getOrDefault(session, who).equals(who);
      case Command.ExpireSessions _,
          Command.NoteRefusals _,
          Command.DropAnswers _,
          Command.EndIdleSessions _,
          Command.CheckpointLeases _,
          Command.ExpireLeases _ ->
          false;
      case Command.AccessCommand _,
          Command.ChangeAccessIf _,
          Command.QuotaCommand _,
          Command.DeleteFence _,
          Command.EndHoldings _ ->
          has(who, Verb.ADMIN);
    };
  }

  boolean mayRead(String who, Query query) {
    return switch (query) {
      case Query.Get get -> at(who, Verb.READ, get.key()) && maySee(who, get.at());
      case Query.Range(var range, var at) -> all(who, Verb.READ, range.keys()) && maySee(who, at);
      case Query.Txn(var root) -> mayRun(who, root, fence -> mayLookAt(who, fence));
      case Query.LastChange last -> at(who, Verb.READ, last.key()) && maySee(who, last.at());
      case Query.PastOfFence(var fence) -> mayLookAt(who, fence);
      case Query.CheckFence _, Query.ListFences _ ->
          throw new IllegalArgumentException("the test reads keys only");
    };
  }

  private boolean maySee(String who, Query.At at) {
    return !(at instanceof Query.At.Token(var token)) || mayLookAt(who, token.fence());
  }

  private boolean mayLookAt(String who, String fence) {
    return fence(who, fence, Verb.READ, Verb.WRITE, Verb.FENCE_GRANT, Verb.FENCE_RELEASE);
  }

  private boolean mayRun(String who, Step step, Predicate<String> mayCompareToken) {
    return switch (step) {
      case Step.Put put ->
          mayPut(who, put.key(), put.returnPrevious(), put.lease() == null ? 0 : put.lease())
              && (put.value() != null || at(who, Verb.READ, put.key()));
      case Step.Delete delete -> mayDelete(who, delete.range(), delete.returnPrevious());
      case Step.Get get -> at(who, Verb.READ, get.key());
      case Step.Range range -> all(who, Verb.READ, range.range().keys());
      case Step.TakeFence take ->
          fence(who, take.fence(), Verb.FENCE_GRANT)
              && (take.lease() == 0 || (has(who, Verb.LEASE) && owns(who, take.lease())));
      case Step.GetFence get -> mayLookAt(who, get.fence());
      case Step.ReleaseFence release -> fence(who, release.fence(), Verb.FENCE_RELEASE);
      case Step.Choice(var conditions, var success, var failure) ->
          conditions.stream()
                  .allMatch(
                      each ->
                          switch (each) {
                            case Condition.OfKeys compare -> all(who, Verb.READ, compare.keys());
                            case Condition.Free free -> mayLookAt(who, free.fence());
                            case Condition.Token(var token) -> mayCompareToken.test(token.fence());
                          })
              && success.stream().allMatch(each -> mayRun(who, each, mayCompareToken))
              && failure.stream().allMatch(each -> mayRun(who, each, mayCompareToken));
    };
  }

  private boolean mayPut(String who, byte[] key, boolean returnsPrevious, long lease) {
    boolean mayAttach = lease == 0 || (has(who, Verb.LEASE) && owns(who, lease));
    return at(who, Verb.WRITE, key) && mayAttach && (!returnsPrevious || at(who, Verb.READ, key));
  }

  private boolean mayDelete(String who, KeyRange range, boolean returnsPrevious) {
    return all(who, Verb.WRITE, range) && (!returnsPrevious || all(who, Verb.READ, range));
  }

  private boolean mayGuard(String who, List<Guard> guards) {
    return guards.stream()
        .allMatch(
            guard -> fence(who, guard.fence(), Verb.WRITE, Verb.FENCE_GRANT, Verb.FENCE_RELEASE));
  }

  private boolean mayProtect(String who, byte[] prefix) {
    return all(who, Verb.PROTECT, new KeyRange(prefix, Interval.ofPrefix(prefix).toExclusive()));
  }

  /** Whether a lease has ended, or belongs to this principal. */
  private boolean owns(String who, long lease) {
    return has(who, Verb.ADMIN) || leases.getOrDefault(lease, who).equals(who);
  }

  private boolean has(String who, Verb verb) {
    return rulesOf(who).stream()
        .anyMatch(rule -> rule.verbs().contains(verb) || rule.verbs().contains(Verb.ADMIN));
  }

  private boolean fence(String who, String name, Verb... anyOf) {
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    return has(who, Verb.ADMIN)
        || rulesOf(who).stream()
            .anyMatch(
                rule ->
                    contains(rule.fences(), utf8)
                        && Arrays.stream(anyOf).anyMatch(rule.verbs()::contains));
  }

  private boolean all(String who, Verb verb, KeyRange range) {
    List<byte[]> points = new ArrayList<>(List.of(range.from()));
    for (Rule rule : rulesOf(who)) {
      Interval keys = rule.keys();
      if (keys != null) {
        points.add(keys.from());
        byte[] end = keys.toExclusive();
        points.addAll(end == null ? List.of() : List.of(end));
      }
    }
    return points.stream()
        .filter(point -> point == range.from() || Keys.contains(range, point))
        .allMatch(point -> at(who, verb, point));
  }

  private boolean at(String who, Verb verb, byte[] key) {
    return has(who, Verb.ADMIN)
        || rulesOf(who).stream()
            .anyMatch(rule -> rule.verbs().contains(verb) && contains(rule.keys(), key));
  }

  private static boolean contains(@Nullable Interval interval, byte[] point) {
    return interval != null
        && Keys.contains(new KeyRange(interval.from(), interval.toExclusive()), point);
  }

  private List<Rule> rulesOf(String who) {
    return rules.getOrDefault(who, List.of());
  }
}
