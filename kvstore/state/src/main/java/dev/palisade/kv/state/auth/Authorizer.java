package dev.palisade.kv.state.auth;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Rights;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome.Denied;
import java.util.List;
import java.util.Locale;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a caller has all the rights that an operation needs (see {@link Needs}). The edge
 * asks it before it accepts an operation, and every replica again when it applies the entry, with
 * the roles as of that entry. Stateless, thread-safe.
 */
public final class Authorizer {
  /** Who owns leases and sessions. */
  public interface Owners {
    /** The principal; empty for everybody; null if there is no such lease. */
    @Nullable String ofLease(long lease);

    /** The principal; empty for everybody; null if there is no such session. */
    @Nullable String ofSession(long session);

    /** Whether these rights lack a key that a caller must be able to write to hold the lease. */
    boolean barsFromLease(long lease, Rights rights);
  }

  /** Only the applying thread knows them. */
  private static final Owners UNKNOWN =
      new Owners() {
        @Override
        public @Nullable String ofLease(long lease) {
          return null;
        }

        @Override
        public @Nullable String ofSession(long session) {
          return null;
        }

        @Override
        public boolean barsFromLease(long lease, Rights rights) {
          return false;
        }
      };

  private Authorizer() {}

  /**
   * Why the caller may not do this, or null if it may, as far as that does not depend on who owns a
   * lease or a session.
   */
  public static @Nullable Denied judge(Policy policy, Caller caller, List<Need> needs) {
    return judge(policy, caller, needs, UNKNOWN);
  }

  /** Why the caller may not do this, or null if it may. */
  public static @Nullable Denied judge(
      Policy policy, Caller caller, List<Need> needs, Owners owners) {
    if (!policy.isEnforced() || caller instanceof Caller.Node) {
      return null;
    }
    if (!policy.isKnown(caller)) {
      return new Denied(
          Denied.Reason.UNKNOWN_CALLER,
          "this cluster serves only its principals, and this call is not identified as one of theirs;"
              + " connect with a certificate, a token or a password that 'palisade auth list'"
              + " shows");
    }
    Rights rights = policy.rightsOf(caller);
    for (Need need : needs) {
      if (!isMet(need, caller.owner(), rights, owners)) {
        return new Denied(
            Denied.Reason.NOT_ALLOWED,
            String.format(
                Locale.ROOT, "principal '%s' may not %s", caller.owner(), describe(need)));
      }
    }
    return null;
  }

  private static boolean isMet(Need need, String principal, Rights rights, Owners owners) {
    return switch (need) {
      case Need.OfKeys(var verb, var keys) -> rights.allowsKeys(verb, keys);
      case Need.OfFences(var verb, var names) -> rights.allowsFences(verb, names);
      case Need.OfCluster(var verb) -> rights.allows(verb);
      case Need.UseOfLease(var lease) ->
          rights.isAdmin() || isOwner(principal, owners.ofLease(lease));
      case Need.HoldOfLease(var lease) -> !owners.barsFromLease(lease, rights);
      case Need.EndOfLease(_, var keys, var locks) ->
          StreamSupport.stream(keys.spliterator(), false)
                  .allMatch(key -> rights.allowsKeys(Verb.WRITE, Interval.of(key)))
              && locks.stream()
                  .allMatch(
                      lock ->
                          isMet(Need.ofFence(Verb.FENCE_RELEASE, lock), principal, rights, owners));
      case Need.UseOfSession(var session) -> isOwner(principal, owners.ofSession(session));
      case Need.LeaderOnly() -> false;
    };
  }

  /** If the lease or session does not exist, the command itself refuses. */
  private static boolean isOwner(String principal, @Nullable String owner) {
    return owner == null || owner.isEmpty() || owner.equals(principal);
  }

  private static String describe(Need need) {
    return switch (need) {
      case Need.OfKeys(var verb, var keys) -> verb.word() + " " + show(keys, "key", "keys");
      case Need.OfFences(var verb, var names) ->
          (verb == Verb.READ ? "see" : verb == Verb.WRITE ? "present tokens of" : verb.word())
              + " "
              + show(names, "fence", "fences");
      case Need.OfCluster(var verb) -> "do this without the verb " + verb.word();
      case Need.UseOfLease(var lease) -> "use lease " + lease + ", which it does not own";
      // The caller may not be allowed to see the names.
      case Need.HoldOfLease(var lease) ->
          "use lease " + lease + " without the right to write all of its keys";
      case Need.EndOfLease(var lease, _, _) ->
          "revoke lease " + lease + " without the right to write its keys and release its locks";
      case Need.UseOfSession(var session) -> "use session " + session + ", which it does not own";
      case Need.LeaderOnly() -> "do what only the leader does";
    };
  }

  private static String show(Interval interval, String one, String many) {
    byte[] from = interval.from();
    byte[] toExclusive = interval.toExclusive();
    if (toExclusive == null) {
      return from.length == 0 ? "all " + many : many + " from " + Keys.show(from) + " on";
    }
    return Keys.isSingleKey(new Command.KeyRange(from, toExclusive))
        ? one + " " + Keys.show(from)
        : many + " from " + Keys.show(from) + " up to " + Keys.show(toExclusive);
  }
}
