package dev.palisade.kv.state.command;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Rights;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a request, independent of the state. The leader checks them before it proposes a
 * request, so that an invalid one costs no log entry. Every replica checks them again when it
 * applies the entry, in case the leader did not. They are constants and not settings: replicas with
 * different limits would diverge. Only {@link RequestLimits} vary. Stateless, thread-safe.
 */
public final class Limits {
  public static final int KEY_BYTES = 4_096;

  /** A value that a plain put takes at every feature level. */
  public static final int VALUE_BYTES = 1 << 20;

  /** The largest value that a read can find, whatever the settings of its node. */
  public static final int LARGEST_VALUE_BYTES = 10 << 20;

  /** The levels of a transaction; the outermost is the first. */
  public static final int TXN_DEPTH = 32;

  /**
   * Keys that all ranges of a transaction may read or count together: every replica has to do this
   * while it applies.
   */
  public static final int TXN_RANGE_KEYS = 10_000;

  /** The steps of a transaction on fences, and its conditions that a fence is free. */
  public static final int TXN_FENCES = 64;

  public static final int GUARDS = 16;
  public static final int FENCE_NAME_BYTES = 256;
  public static final int HOLDER_BYTES = 256;

  /** How many tokens may depend on each other: a token, its parent, and so on. */
  public static final int PARENTS = 8;

  /** Keys that one command may delete without a {@link Request.Room}. */
  public static final int DELETED_KEYS = 10_000;

  /** The size of the keys that one command may delete. */
  public static final int DELETED_KEY_BYTES = 1 << 20;

  /** Pairs that one range may return. */
  public static final int RANGE_PAIRS = 10_000;

  /**
   * Bytes that one range may return outside a transaction, counted like {@link #ANSWER_BYTES}. The
   * client reads a longer range in pieces: the answer says that there is more. The first pair is
   * always returned, even if it is larger.
   */
  public static final int RANGE_BYTES = 1 << 20;

  /** Refused tokens of reads that one command may note. */
  public static final int NOTED_REFUSALS = 1_024;

  /** Fences and protected prefixes that one list may return. */
  public static final int FENCES_LISTED = 10_000;

  /**
   * The size of all pairs in one answer, counted as keys, values and {@link #PAIR_OVERHEAD_BYTES}.
   */
  public static final int ANSWER_BYTES = 4 << 20;

  /**
   * The same for a command of a session without kept answers, while all sessions together have
   * reached their limit, and for a command that asks for a short answer.
   */
  public static final int SMALL_ANSWER_BYTES = 4_096;

  /** Keys that a command may read, count or delete by ranges when it asks for a short answer. */
  public static final int SHORT_RANGE_KEYS = 128;

  /** How much the numbers of a pair count in {@link #ANSWER_BYTES}. */
  public static final int PAIR_OVERHEAD_BYTES = 48;

  /** Sequences from {@code acknowledgedBelow} on that a session may use. */
  public static final int UNACKNOWLEDGED = 4_096;

  public static final long LEAST_TTL_MILLIS = 1_000;
  public static final long MOST_TTL_MILLIS = 86_400_000;
  private static final String SESSION_TTL = LEAST_TTL_MILLIS + " to " + MOST_TTL_MILLIS + " ms";

  /** Sessions that one command may expire. */
  public static final int EXPIRED_SESSIONS = 10_000;

  /** Ten years. */
  public static final long MOST_LEASE_MILLIS = 315_360_000_000L;

  /** For {@link Command.GrantLeaseAs}: 285 years, whose nanoseconds still fit a long. */
  public static final long LONGEST_LEASE_MILLIS = 9_000_000_000_000L;

  /** A transaction does not end a lease with more keys. */
  public static final int KEYS_OF_ENDED_LEASE = 1_000;

  /** Leases that one command may renew, checkpoint, revoke or expire. */
  public static final int LEASES_AT_ONCE = 1_024;

  /**
   * Places in locks that one lease may have. They end together, and each rewrites the history of
   * its fence, up to 20 KiB.
   */
  public static final int LEASE_PLACES = 1_000;

  /** Places that may wait for one lock. */
  public static final int WAITERS = 10_000;

  public static final int PROCLAIMED_BYTES = 4_096;

  public static final int QUOTAS = 1_000;

  /** Quotas that may count the same key: each costs every write of that key. */
  public static final int NESTED_QUOTAS = 8;

  /** Keys that one command may count. */
  public static final int QUOTA_KEYS_COUNTED = 10_000;

  private static final int QUOTA_PREFIX_BYTES = 256;

  private static final int RULES = 64;
  private static final int ROLES_OF_PRINCIPAL = 32;
  private static final int CERTIFICATE_NAME_BYTES = 512;
  private static final int LEAST_ITERATIONS = 100_000;

  /** Checking any password takes as long as checking the slowest one. */
  private static final int MOST_ITERATIONS = 1_000_000;

  private static final int HASH_BYTES = 64;

  /** No colon, which separates a name from its password, and no comma, which separates names. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._@/-]{1,128}");

  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

  private Limits() {}

  /** A deletion writes each key into at most four rows, with 128 other bytes in all. */
  public static long diskBytesToDelete(long keys, long keyBytes) {
    return 4 * keyBytes + 128 * keys;
  }

  /**
   * How a request exceeds the limits; {@code message} says what is wrong, with which value, and
   * what to do.
   */
  public sealed interface Breach {
    String message();

    /**
     * Something is too large.
     *
     * @param what "key", "value", "operations", "transaction", "guards", "fence name" or "holder"
     */
    record TooLarge(String what, long actual, long limit, String message) implements Breach {}

    /** The request is invalid in any state. */
    record Malformed(String message) implements Breach {}
  }

  /** How the request exceeds the limits, or null. */
  public static @Nullable Breach check(Request request, RequestLimits sizes) {
    Breach breach = request.once() == null ? null : checkOnce(request.once());
    return breach != null ? breach : checkCommand(request.command(), sizes);
  }

  /** How the query exceeds the limits, or null. */
  public static @Nullable Breach check(Query query) {
    return check(query, RequestLimits.CEILING);
  }

  /** The same with these sizes. */
  public static @Nullable Breach check(Query query, RequestLimits sizes) {
    return switch (query) {
      case Query.Get(var key, var at) -> first(checkKey(key), checkAt(at));
      case Query.LastChange(var key, var at) -> first(checkKey(key), checkAt(at));
      case Query.Range(var range, var at) -> first(checkRangeQuery(range), checkAt(at));

      case Query.Txn txn -> TxnLimits.check(txn, sizes);
      case Query.CheckFence(var fence, var token) ->
          token < 0
              ? new Breach.Malformed("token " + token + " is negative; 0 asks only for the state")
              : checkFenceName(fence);
      case Query.PastOfFence(var fence) -> checkFenceName(fence);
      case Query.ListFences(var afterFence, var afterPrefix, var limit) ->
          limit < 1 || limit > FENCES_LISTED
              ? new Breach.Malformed(
                  "invalid limit "
                      + limit
                      + " for a list of fences; expected 1 to "
                      + FENCES_LISTED)
              : first(
                  checkText("fence name", afterFence, FENCE_NAME_BYTES),
                  afterPrefix.length == 0 ? null : checkKey(afterPrefix));
    };
  }

  /** How the tokens of a read exceed the limits, or null. */
  public static @Nullable Breach check(List<Guard> guards) {
    return checkGuards(guards);
  }

  private static @Nullable Breach checkCommand(Command command, RequestLimits sizes) {
    return switch (command) {
      case Command.Put put -> {
        Breach breach =
            first(checkKey(put.key()), checkValue(put.key(), put.value(), sizes.plainValueBytes()));
        yield breach != null ? breach : checkGuards(put.guards());
      }
      case Command.Delete(var range, var guards, var returnPrevious) ->
          first(checkRange(range), checkGuards(guards));
      case Command.Txn txn -> TxnLimits.check(txn, sizes);
      case Command.Compact(var revision) ->
          revision < 1
              ? new Breach.Malformed("cannot compact at revision " + revision + "; the first is 1")
              : null;
      case Command.Grant(var fence, var holder, _, var parent, _) ->
          first(first(checkFenceName(fence), checkHolder(holder)), checkParent(fence, parent));
      case Command.NoteRefusals(var tokens) -> tooMany("tokens", tokens.size(), NOTED_REFUSALS);
      case Command.Release(var guard) -> checkGuard(guard);
      case Command.DeclareExternal(var fence, var mark) ->
          mark < 0
              ? new Breach.Malformed("mark " + mark + " of fence '" + fence + "' is negative")
              : checkFenceName(fence);
      case Command.Protect(var prefix, var fence) -> check(prefix, new Protector.Fence(fence));
      case Command.ProtectByLock(var prefix, var lock) -> check(prefix, lock);
      case Command.ReplaceProtection(var prefix, var by, var guards) ->
          first(check(prefix, by), checkGuards(guards));
      case Command.Unprotect(var prefix, var guards) ->
          first(checkKey(prefix), checkGuards(guards));
      case Command.OpenSession(var ttlMillis) ->
          ttlMillis < LEAST_TTL_MILLIS || ttlMillis > MOST_TTL_MILLIS
              ? new Breach.Malformed(
                  "invalid session ttl of " + ttlMillis + " ms; expected " + SESSION_TTL)
              : null;
      case Command.CloseSession(var session) -> null;
      case Command.ExpireSessions(var sessions) ->
          tooMany("sessions", sessions.size(), EXPIRED_SESSIONS);
      case Command.DeleteFence(var fence, _) -> checkFenceName(fence);
      case Command.DropAnswers(var sessions) ->
          tooMany("sessions", sessions.size(), EXPIRED_SESSIONS);
      case Command.EndIdleSessions(var sessions, _) ->
          tooMany("sessions", sessions.size(), EXPIRED_SESSIONS);
      case Command.EndHoldings(var principal) -> checkName("principal", principal);
      case Command.LeaseCommand lease -> check(lease);
      case Command.LockCommand lock -> check(lock);
      case Command.AccessCommand access -> check(access);
      case Command.ChangeAccessIf(_, var change, var administrator) ->
          first(check(change), checkAdministrator(administrator, change));
      case Command.QuotaCommand quota -> check(quota);
    };
  }

  /** Everybody may write the keys of the lock, so they cannot be what it protects. */
  private static @Nullable Breach check(byte[] prefix, Protector by) {
    return first(
        checkKey(prefix),
        switch (by) {
          case Protector.Fence(var fence) -> checkFenceName(fence);
          case LockKeys lock -> first(checkKey(lock.key()), checkApart(prefix, lock));
        });
  }

  private static @Nullable Breach checkApart(byte[] prefix, LockKeys lock) {
    return lock.covers(KeyRange.ofKey(prefix))
        ? new Breach.Malformed(
            String.format(
                Locale.ROOT,
                "prefix %s is among the keys of lock %s, which every client must be able to write; give the lock another key",
                Keys.show(prefix),
                Keys.show(lock.key())))
        : null;
  }

  private static @Nullable Breach checkAdministrator(String name, Command.AccessCommand change) {
    if (name.isEmpty()) {
      return null;
    }
    return change instanceof Command.EnforceRoles
        ? checkName("principal", name)
        : new Breach.Malformed("an administrator is named only to enforce roles; leave it out");
  }

  private static @Nullable Breach checkParent(String fence, @Nullable Guard parent) {
    if (parent != null && parent.fence().equals(fence)) {
      return new Breach.Malformed(
          "a new token of fence '" + fence + "' ends its older ones, so none can be its parent");
    }
    return parent == null ? null : checkGuard(parent);
  }

  private static @Nullable Breach checkOnce(Request.Once once) {
    long below = once.acknowledgedBelow();
    if (once.sequence() < 1 || below < 0 || once.sequence() < below) {
      return new Breach.Malformed(
          "sequence "
              + once.sequence()
              + " with acknowledged_below "
              + below
              + "; sequences begin at 1, and one that was acknowledged is never sent again");
    }
    // This depends only on the request, so a retry gets the same decision.
    if (once.sequence() - Math.max(below, 1) >= UNACKNOWLEDGED) {
      return new Breach.Malformed(
          "sequence "
              + once.sequence()
              + " is "
              + UNACKNOWLEDGED
              + " or more after acknowledged_below "
              + below
              + "; wait for answers and acknowledge them");
    }
    return null;
  }

  static long bytesOf(KeyRange range) {
    byte[] toExclusive = range.toExclusive();
    return (long) range.from().length + (toExclusive == null ? 0 : toExclusive.length);
  }

  static @Nullable Breach checkAt(Query.At at) {
    if (at instanceof Query.At.Token(var token)) {
      return checkGuard(token);
    }
    if (at instanceof Query.At.Watchable(var revision)) {
      return checkAt(new Query.At.Revision(revision));
    }
    return at instanceof Query.At.Revision(var revision) && revision < 1
        ? new Breach.Malformed("cannot read at revision " + revision + "; the first is 1")
        : null;
  }

  static @Nullable Breach checkRangeQuery(RangeQuery query) {
    long limit = query.limit();
    if (query.isPage() && (limit < 1 || limit > RANGE_PAIRS)) {
      return new Breach.Malformed(
          "invalid range limit " + limit + "; expected 1 to " + RANGE_PAIRS);
    }
    return limit < 0
        ? new Breach.Malformed("limit " + limit + " is negative; give 0 for no limit")
        : checkRange(query.keys());
  }

  /**
   * The bounds of a range may be empty, and the end may be one byte longer than a key, to be
   * directly after it.
   */
  static @Nullable Breach checkRange(KeyRange range) {
    byte[] toExclusive = range.toExclusive();
    int longest = Math.max(range.from().length, toExclusive == null ? 0 : toExclusive.length - 1);
    return longest > KEY_BYTES
        ? tooLarge("key", longest, KEY_BYTES, "bound of a range of " + longest + " bytes")
        : null;
  }

  static @Nullable Breach checkKey(byte[] key) {
    if (key.length == 0) {
      return new Breach.Malformed("key is empty; give 1 to " + KEY_BYTES + " bytes");
    }
    return key.length > KEY_BYTES
        ? tooLarge(
            "key",
            key.length,
            KEY_BYTES,
            "key of " + key.length + " bytes (" + Keys.show(key) + ")")
        : null;
  }

  static @Nullable Breach checkValue(byte[] key, byte[] value, int limit) {
    return value.length > limit
        ? tooLarge(
            "value",
            value.length,
            limit,
            "value of " + value.length + " bytes (key " + Keys.show(key) + "); split it")
        : null;
  }

  static @Nullable Breach checkGuards(List<Guard> guards) {
    Breach breach = tooMany("guards", guards.size(), GUARDS);
    for (int i = 0; breach == null && i < guards.size(); i++) {
      breach = checkGuard(guards.get(i));
    }
    return breach;
  }

  static @Nullable Breach checkGuard(Guard guard) {
    return guard.token() < 1
        ? new Breach.Malformed(
            "invalid token " + guard.token() + " of '" + guard.fence() + "'; tokens begin at 1")
        : checkFenceName(guard.fence());
  }

  static @Nullable Breach checkFenceName(String name) {
    if (name.isEmpty()) {
      return new Breach.Malformed(
          "fence name is empty; give 1 to " + FENCE_NAME_BYTES + " bytes of UTF-8");
    }
    return checkText("fence name", name, FENCE_NAME_BYTES);
  }

  static @Nullable Breach checkHolder(String holder) {
    return checkText("holder", holder, HOLDER_BYTES);
  }

  /** How the command exceeds the limits, or null. */
  private static @Nullable Breach check(Command.LeaseCommand command) {
    return switch (command) {
      case Command.GrantLease(var ttlMillis) -> checkTtl(ttlMillis, MOST_LEASE_MILLIS);
      case Command.GrantLeaseAs(_, var ttlMillis) -> checkTtl(ttlMillis, LONGEST_LEASE_MILLIS);
      case Command.SpareAcquire(var acquire, var ttlMillis) ->
          first(check(acquire), ttlMillis == 0 ? null : checkTtl(ttlMillis, LONGEST_LEASE_MILLIS));
      case Command.RenewLeases(var leases) -> tooManyLeases(leases.size());
      case Command.CheckpointLeases(_, var leases) ->
          first(
              tooManyLeases(leases.size()),
              checkOrder(leases.stream().map(Command.Remaining::lease).toList()));
      case Command.ExpireLeases(_, var leases) ->
          first(
              tooManyLeases(leases.size()),
              checkOrder(leases.stream().map(Command.Expiring::lease).toList()));
      case Command.RevokeLease(_, var guards) -> checkGuards(guards);
      case Command.RevokeLeases(var leases) -> tooManyLeases(leases.size());
    };
  }

  /** How the command exceeds the limits, or null. */
  private static @Nullable Breach check(Command.LockCommand command) {
    return switch (command) {
      case Command.Acquire acquire -> {
        Breach breach = first(checkFenceName(acquire.lock()), checkHolder(acquire.holder()));
        yield first(breach, checkShare(acquire.share()));
      }
      case Command.Leave(var lock, _) -> checkFenceName(lock);
      case Command.Proclaim(var guard, var value) ->
          value.length > PROCLAIMED_BYTES
              ? tooLarge(
                  "value",
                  value.length,
                  PROCLAIMED_BYTES,
                  "proclaimed value of " + value.length + " bytes; store it under a key")
              : checkGuard(guard);
    };
  }

  private static @Nullable Breach checkShare(LockShare share) {
    long permits = share.permits();
    long limit = share.limit();
    if (share.mode() != LockShare.Mode.PERMITS) {
      return permits != 0 || limit != 0
          ? new Breach.Malformed(
              String.format(
                  Locale.ROOT,
                  "%d of %d permits for a lock that is not a semaphore; leave both out",
                  permits,
                  limit))
          : null;
    }
    return permits < 1 || permits > limit
        ? new Breach.Malformed(
            String.format(
                Locale.ROOT,
                "%d of %d permits; give a limit, and 1 to that many permits",
                permits,
                limit))
        : null;
  }

  private static @Nullable Breach checkTtl(long ttlMillis, long limit) {
    return ttlMillis < 1 || ttlMillis > limit
        ? new Breach.Malformed(
            String.format(
                Locale.ROOT, "invalid lease of %d ms; expected 1 to %d ms", ttlMillis, limit))
        : null;
  }

  private static @Nullable Breach tooManyLeases(int leases) {
    return tooMany("leases", leases, LEASES_AT_ONCE);
  }

  /** A lease must not occur twice. */
  private static @Nullable Breach checkOrder(List<Long> leases) {
    long before = 0;
    for (long lease : leases) {
      if (Long.compareUnsigned(lease, before) <= 0) {
        return new Breach.Malformed(
            "lease " + lease + " comes after lease " + before + "; expected ascending ids");
      }
      before = lease;
    }
    return null;
  }

  /** How the command exceeds the limits, or null. */
  public static @Nullable Breach check(Command.AccessCommand command) {
    return switch (command) {
      case Command.PutRole(var role) -> first(checkName("role", role.name()), check(role));
      case Command.DropRole(var role) -> checkName("role", role);
      case Command.PutPrincipal(var principal, var roles) -> {
        Breach breach =
            first(
                checkName("principal", principal),
                tooMany("roles", roles.size(), ROLES_OF_PRINCIPAL));
        for (int i = 0; breach == null && i < roles.size(); i++) {
          breach = checkName("role", roles.get(i));
        }
        yield breach;
      }
      case Command.DropPrincipal(var principal) -> checkName("principal", principal);
      case Command.AddCredential(var principal, var credential) ->
          first(checkName("principal", principal), check(credential));
      case Command.DropCredential(var principal, _) -> checkName("principal", principal);
      case Command.EnforceRoles _ -> null;
    };
  }

  private static @Nullable Breach checkName(String what, String name) {
    return NAME.matcher(name).matches()
        ? null
        : new Breach.Malformed(
            String.format(
                Locale.ROOT,
                "invalid %s name %s; expected 1 to 128 letters, digits or . _ @ / -",
                what,
                Keys.show(Rights.nameBytes(name))));
  }

  private static @Nullable Breach check(Role role) {
    Breach breach = tooMany("rules", role.rules().size(), RULES);
    for (int i = 0; breach == null && i < role.rules().size(); i++) {
      Rule rule = role.rules().get(i);
      breach =
          rule.verbs().isEmpty()
              ? new Breach.Malformed(
                  String.format(
                      Locale.ROOT,
                      "rule %d of role '%s' has no verb; give one of read, write, watch, lease,"
                          + " fence.grant, fence.release, protect, member, snapshot, admin",
                      i + 1,
                      role.name()))
              : first(check(rule.keys()), check(rule.fences()));
    }
    return breach;
  }

  private static @Nullable Breach check(@Nullable Interval interval) {
    if (interval == null) {
      return null;
    }
    return interval.isEmpty()
        ? new Breach.Malformed(
            String.format(
                Locale.ROOT,
                "the range from %s is empty; its end must come after its beginning",
                Keys.show(interval.from())))
        : checkRange(new Command.KeyRange(interval.from(), interval.toExclusive()));
  }

  private static @Nullable Breach check(Credential credential) {
    return switch (credential) {
      case Credential.Certificate(_, var name) ->
          name.isBlank()
              ? new Breach.Malformed("the name in the certificate is empty")
              : checkText("certificate name", name, CERTIFICATE_NAME_BYTES);
      case Credential.Password(_, var iterations, var salt, var hash) -> {
        boolean isStrong = iterations >= LEAST_ITERATIONS && iterations <= MOST_ITERATIONS;
        boolean isWhole = hash.length == HASH_BYTES && salt.length >= 16 && salt.length <= 64;
        yield isStrong && isWhole
            ? null
            : new Breach.Malformed(
                String.format(
                    Locale.ROOT,
                    "password hash of %d bytes, with a salt of %d bytes and %d iterations; expected"
                        + " %d bytes of PBKDF2 with HMAC-SHA512, a salt of 16 to 64 bytes, and %d"
                        + " to %d iterations",
                    hash.length,
                    salt.length,
                    iterations,
                    HASH_BYTES,
                    LEAST_ITERATIONS,
                    MOST_ITERATIONS));
      }
      case Credential.Bcrypt password ->
          password.cost() >= Credential.Bcrypt.LEAST_COST
                  && password.cost() <= Credential.Bcrypt.MOST_COST
              ? null
              : new Breach.Malformed(
                  String.format(
                      Locale.ROOT,
                      "the password's hash is not one of bcrypt with a cost of %d to %d; set the password again",
                      Credential.Bcrypt.LEAST_COST,
                      Credential.Bcrypt.MOST_COST));
      case Credential.Token(_, var digest) ->
          DIGEST.matcher(digest).matches()
              ? null
              : new Breach.Malformed(
                  "the digest of a token must have 64 hexadecimal digits, in lower case");
    };
  }

  /** How the command exceeds the limits, or null. */
  private static @Nullable Breach check(Command.QuotaCommand command) {
    int bytes = command.prefix().length;
    if (bytes > QUOTA_PREFIX_BYTES) {
      return tooLarge(
          "prefix", bytes, QUOTA_PREFIX_BYTES, "quota for a prefix of " + bytes + " bytes");
    }
    return command instanceof Command.SetQuota(_, var limitBytes) && limitBytes < 0
        ? new Breach.Malformed("quota of " + limitBytes + " bytes; give 0 or more")
        : null;
  }

  private static @Nullable Breach checkText(String what, String text, int limit) {
    // A character takes at most three bytes of UTF-8, so most texts need not be encoded to check
    // their size.
    if (text.length() <= limit / 3) {
      return null;
    }
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    return bytes > limit
        ? tooLarge(what, bytes, limit, what + " of " + bytes + " bytes of UTF-8")
        : null;
  }

  static @Nullable Breach tooMany(String what, int actual, int limit) {
    return actual > limit ? tooLarge(what, actual, limit, actual + " " + what) : null;
  }

  static Breach tooLarge(String what, long actual, long limit, String sentence) {
    return new Breach.TooLarge(what, actual, limit, sentence + "; the limit is " + limit);
  }

  static @Nullable Breach first(@Nullable Breach one, @Nullable Breach other) {
    return one != null ? one : other;
  }
}
