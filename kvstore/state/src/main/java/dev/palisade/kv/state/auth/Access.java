package dev.palisade.kv.state.auth;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.state.command.AccessCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.Usage;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Rules;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The roles and principals in the state. They are all in memory, since every operation is checked
 * against them, so their number and size are limited. A command writes only the rows that it
 * changes. Only the applying thread may call the methods, except {@link #policy}.
 *
 * <p>A1: while roles are enforced, at least one principal with a credential may change them.
 */
public final class Access {
  private static final byte SETTINGS = 0;
  private static final byte ROLES = 1;
  private static final byte PRINCIPALS = 2;

  private static final byte[] ENFORCED_KEY = {Layout.ACCESS, SETTINGS};
  private static final byte[] ENFORCED = {1};

  private final StateHash hash;
  private final Supplier<Rules> rules;
  private final LongSupplier revision;
  private final WatchRights watchRights;

  /** Of all roles and principals, as {@link AccessBounds#costOf} counts them. */
  private long bytes;

  private volatile Policy policy = Policy.OPEN;

  /** The sum over the rows of the policy. */
  private final StateHash digest = new StateHash(0, 0);

  private volatile long version;

  /**
   * @param revision the newest one
   */
  public Access(StateHash hash, Supplier<Rules> rules, LongSupplier revision) {
    this.hash = hash;
    this.rules = rules;
    this.revision = revision;
    watchRights = new WatchRights(hash);
  }

  /** Reads all of them from the store. */
  public void load(Store store) {
    Change all = new Change(false);
    byte[] from = {Layout.ACCESS};
    try (Store.Cursor cursor =
        store.scan(from, Layout.endOf(Layout.ACCESS), Store.Direction.ASCENDING)) {
      for (; cursor.valid(); cursor.next()) {
        if (!watchRights.load(cursor.key(), cursor.value())) {
          read(cursor.key(), cursor.value(), all);
          digest.add(Layout.ACCESS, cursor.key(), cursor.value());
        }
      }
    }
    bytes = growthBy(all);
    version = digest.sum1();
    policy = policy.with(all.isEnforced, all.roles, all.principals);
  }

  /**
   * Gives a new state the policy of another store.
   *
   * @throws IllegalArgumentException if commands could not have made it; the message says why
   */
  public void inherit(Policy other, Batch batch) {
    requireValid(other);
    Change all = new Change(other.isEnforced());
    other.roles().forEach(role -> all.roles.put(role.name(), role));
    all.roles.remove(Role.ROOT.name());
    other.principals().forEach(principal -> all.principals.put(principal.name(), principal));
    bytes += growthBy(all);
    store(all, batch);
    policy = other;
    version = digest.sum1();
  }

  /** The check of {@link #inherit}. */
  public static void requireValid(Policy other) {
    AccessBounds.requireWithin(other);
    if (other.isEnforced() && !other.canBeChanged()) {
      throw new IllegalArgumentException(
          "authentication is enabled, but no user with the role root can log in; give root a password");
    }
  }

  private static void read(byte[] key, byte[] row, Change into) {
    if (Arrays.equals(key, ENFORCED_KEY)) {
      into.isEnforced = true;
      return;
    }
    String name = new String(key, 2, key.length - 2, StandardCharsets.UTF_8);
    try {
      PayloadReader reader = new PayloadReader(ByteBuffer.wrap(row));
      if (key[1] == ROLES) {
        into.roles.put(name, AccessCodec.readRole(name, reader));
      } else {
        into.principals.put(name, AccessCodec.readPrincipalRow(name, reader));
      }
      reader.requireEnd();
    } catch (MalformedPayloadException malformed) {
      throw RowDamage.malformed("the role or principal '" + name + "'", key, malformed);
    }
  }

  /** How much of its limits is used. The built-in role does not count. */
  public List<Usage.Used> usage() {
    return List.of(
        new Usage.Used(Usage.Limit.ROLES, policy.roles().size() - 1L, AccessBounds.ROLES),
        new Usage.Used(Usage.Limit.PRINCIPALS, policy.principals().size(), AccessBounds.PRINCIPALS),
        new Usage.Used(Usage.Limit.ROLE_BYTES, bytes, AccessBounds.BYTES));
  }

  /** The first revision at which a caller that may watch these keys may start. */
  public long firstWatchedRevision(Caller caller, Interval keys) {
    return watchRights.firstRevision(policy, caller, keys);
  }

  /** As of the last command. Any thread. */
  public Policy policy() {
    return policy;
  }

  /** A digest of the {@link #policy}, equal on all replicas. Any thread. */
  public long version() {
    return version;
  }

  /** Runs a command if the policy still has the version that it names. */
  public Outcome run(Command.ChangeAccessIf command, Caller caller, long id, Batch batch) {
    if (command.version() != version) {
      return new Outcome.Impossible(
          Outcome.Impossible.Reason.CHANGED,
          "the roles or principals have changed since they were listed; list them again");
    }
    String name = command.administrator();
    if (name.isEmpty()) {
      return run(command.change(), caller, id, batch);
    }
    Principal named = policy.principal(name);
    if (named == null || named.credentials().isEmpty() || !policy.rightsOf(name).isAdmin()) {
      return new Outcome.Invalid(
          String.format(
              Locale.ROOT,
              "refused, because principal '%s' could not undo it; add it with a credential and the role '%s' first",
              name,
              Role.ROOT.name()));
    }
    return apply(command.change(), id, batch);
  }

  /**
   * Runs a command of this caller; a credential that it adds gets this id. The changed rows go into
   * the batch. Keeps A1.
   */
  public Outcome run(Command.AccessCommand command, Caller caller, long id, Batch batch) {
    String refusal = refusalOf(command, caller);
    return refusal != null ? new Outcome.Invalid(refusal) : apply(command, id, batch);
  }

  private Outcome apply(Command.AccessCommand command, long id, Batch batch) {
    Change change = changeBy(command, id);
    long growth = growthBy(change);
    if (growth > AccessBounds.BYTES - bytes) {
      return new Outcome.Invalid(
          String.format(
              Locale.ROOT,
              "this change takes %,d bytes, and all roles and principals together take %,d of %,d;"
                  + " drop those that nobody uses, or give roles fewer rules",
              growth,
              bytes,
              AccessBounds.BYTES));
    }
    Policy next = policy.with(change.isEnforced, change.roles, change.principals);
    if (next.isEnforced() && !next.canBeChanged()) {
      return new Outcome.Invalid(
          "refused, because no principal with a credential could then change roles; give"
              + " another principal the role '"
              + Role.ROOT.name()
              + "' first");
    }
    store(change, batch);
    if (rules.get().datesWatchRights() || watchRights.isInUse()) {
      var names = new WatchRights.Names(change.roles.keySet(), change.principals.keySet());
      watchRights.changed(policy, next, names, revision.getAsLong() + 1, batch);
    }
    bytes += growth;
    policy = next;
    version = digest.sum1();
    return new Outcome.AccessChanged(id);
  }

  private @Nullable String refusalOf(Command.AccessCommand command, Caller caller) {
    return switch (command) {
      case Command.PutRole(var role) ->
          role.name().equals(Role.ROOT.name())
              ? String.format(
                  Locale.ROOT,
                  "the role '%s' allows everything and cannot change; choose another name",
                  role.name())
              : policy.roles().size() > AccessBounds.ROLES && policy.role(role.name()) == null
                  ? String.format(
                      Locale.ROOT, "limit of %,d roles reached; drop one first", AccessBounds.ROLES)
                  : null;
      case Command.DropRole(var role) ->
          role.equals(Role.ROOT.name())
              ? String.format(
                  Locale.ROOT,
                  "the role '%s' is built in and cannot be dropped; take it from principals"
                      + " instead",
                  role)
              : policy.role(role) != null
                  ? null
                  : String.format(Locale.ROOT, "there is no role '%s' to drop", role);
      case Command.PutPrincipal(var principal, var names) -> {
        for (String name : names) {
          if (policy.role(name) == null) {
            yield String.format(Locale.ROOT, "there is no role '%s'; define it first", name);
          }
        }
        yield policy.principals().size() >= AccessBounds.PRINCIPALS
                && policy.principal(principal) == null
            ? String.format(
                Locale.ROOT,
                "limit of %,d principals reached; drop one first",
                AccessBounds.PRINCIPALS)
            : null;
      }
      case Command.DropPrincipal(var principal) -> missing(principal);
      case Command.AddCredential(var principal, var credential) -> {
        Principal found = policy.principal(principal);
        yield found == null ? missing(principal) : refusalOf(credential, found);
      }
      case Command.DropCredential(var principal, var credential) -> {
        Principal found = policy.principal(principal);
        boolean exists =
            found != null && found.credentials().stream().anyMatch(each -> each.id() == credential);
        yield exists
            ? null
            : String.format(
                Locale.ROOT, "principal '%s' has no credential %d", principal, credential);
      }
      case Command.EnforceRoles(var enforced) ->
          !enforced || policy.rightsOf(caller).isAdmin()
              ? null
              : "refused, because you could not undo it: this call does not come from a principal"
                  + " with the role '"
                  + Role.ROOT.name()
                  + "'; add one with 'palisade auth add', and repeat this with its credential";
    };
  }

  private @Nullable String missing(String principal) {
    return policy.principal(principal) != null
        ? null
        : String.format(Locale.ROOT, "there is no principal '%s'; add it first", principal);
  }

  /** A certificate or token stands for one principal, which can have only some of them. */
  private @Nullable String refusalOf(Credential credential, Principal principal) {
    Caller known =
        switch (credential) {
          case Credential.Certificate(_, var name) -> policy.callerOf(new Proof.Certificate(name));
          case Credential.Token(_, var digest) -> policy.callerOf(new Proof.Token(digest));
          case Credential.Hashed _ -> Caller.STRANGER;
        };
    if (known instanceof Caller.Known(var owner, _)) {
      return String.format(Locale.ROOT, "this credential already belongs to principal '%s'", owner);
    }
    return with(credential, principal).credentials().size() > AccessBounds.CREDENTIALS
        ? String.format(
            Locale.ROOT,
            "limit of %,d credentials of principal '%s' reached; revoke one first",
            AccessBounds.CREDENTIALS,
            principal.name())
        : null;
  }

  /** Roles and principals that a command changes, by name; null for one that it removes. */
  private static final class Change {
    final TreeMap<String, @Nullable Role> roles = new TreeMap<>();
    final TreeMap<String, @Nullable Principal> principals = new TreeMap<>();
    boolean isEnforced;

    Change(boolean isEnforced) {
      this.isEnforced = isEnforced;
    }
  }

  private Change changeBy(Command.AccessCommand command, long id) {
    Change change = new Change(policy.isEnforced());
    switch (command) {
      case Command.PutRole(var role) -> change.roles.put(role.name(), role);
      case Command.DropRole(var role) -> {
        change.roles.put(role, null);
        for (Principal each : policy.principals()) {
          if (each.roles().contains(role)) {
            List<String> others = each.roles().stream().filter(name -> !name.equals(role)).toList();
            change.principals.put(
                each.name(), new Principal(each.name(), others, each.credentials()));
          }
        }
      }
      case Command.PutPrincipal(var name, var roles) -> {
        Principal before = policy.principal(name);
        List<Credential> credentials = before == null ? List.of() : before.credentials();
        change.principals.put(name, new Principal(name, AccessBounds.sorted(roles), credentials));
      }
      case Command.DropPrincipal(var name) -> change.principals.put(name, null);
      case Command.AddCredential(var name, var credential) ->
          change.principals.put(name, with(credential.withId(id), existing(name)));
      case Command.DropCredential(var name, var credential) -> {
        Principal before = existing(name);
        List<Credential> others =
            before.credentials().stream().filter(each -> each.id() != credential).toList();
        change.principals.put(name, new Principal(name, before.roles(), others));
      }
      case Command.EnforceRoles(var enforced) -> change.isEnforced = enforced;
    }
    return change;
  }

  private Principal existing(String name) {
    return Objects.requireNonNull(policy.principal(name));
  }

  /** The principal with one more credential. A new password replaces the one before. */
  private static Principal with(Credential credential, Principal principal) {
    List<Credential> credentials = new ArrayList<>(principal.credentials());
    credentials.removeIf(
        each -> each instanceof Credential.Hashed && credential instanceof Credential.Hashed);
    credentials.add(credential);
    return new Principal(principal.name(), principal.roles(), List.copyOf(credentials));
  }

  /** By how much a change adds to {@link #bytes}; negative if it makes room. */
  private long growthBy(Change change) {
    long growth = 0;
    for (var each : change.roles.entrySet()) {
      growth += AccessBounds.costOf(each.getValue());
      growth -= AccessBounds.costOf(policy.role(each.getKey()));
    }
    for (var each : change.principals.entrySet()) {
      growth += AccessBounds.costOf(each.getValue());
      growth -= AccessBounds.costOf(policy.principal(each.getKey()));
    }
    return growth;
  }

  private void store(Change change, Batch batch) {
    replace(ENFORCED_KEY, rowOf(policy.isEnforced()), rowOf(change.isEnforced), batch);
    change.roles.forEach(
        (name, role) -> replace(key(ROLES, name), rowOf(policy.role(name)), rowOf(role), batch));
    change.principals.forEach(
        (name, principal) ->
            replace(key(PRINCIPALS, name), rowOf(policy.principal(name)), rowOf(principal), batch));
  }

  private void replace(byte[] key, byte @Nullable [] before, byte @Nullable [] now, Batch batch) {
    if (Arrays.equals(before, now)) {
      return;
    }
    if (before != null) {
      hash.subtract(Layout.ACCESS, key, before);
      digest.subtract(Layout.ACCESS, key, before);
    }
    if (now == null) {
      batch.delete(key);
    } else {
      hash.add(Layout.ACCESS, key, now);
      digest.add(Layout.ACCESS, key, now);
      batch.put(key, now);
    }
  }

  private static byte @Nullable [] rowOf(boolean isEnforced) {
    return isEnforced ? ENFORCED : null;
  }

  private static byte @Nullable [] rowOf(@Nullable Role role) {
    return role == null ? null : AccessCodec.rowOf(role);
  }

  private static byte @Nullable [] rowOf(@Nullable Principal principal) {
    return principal == null ? null : AccessCodec.rowOf(principal);
  }

  private static byte[] key(byte kind, String name) {
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    byte[] key = new byte[2 + utf8.length];
    key[0] = Layout.ACCESS;
    key[1] = kind;
    System.arraycopy(utf8, 0, key, 2, utf8.length);
    return key;
  }
}
