package dev.palisade.kv.state.auth;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Rights;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * How many roles and principals the state holds, and how much memory each counts for. Stateless,
 * thread-safe.
 */
final class AccessBounds {
  static final int ROLES = 1_024;
  static final int PRINCIPALS = 4_096;

  /** Of one principal; a change of one writes all of them again. */
  static final int CREDENTIALS = 32;

  /** Of all roles and principals together, as {@link #costOf} counts them. */
  static final long BYTES = 2 << 20;

  /** The memory for a role, a rule, a principal or a credential in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 256;

  /** The same for the name of a role that a principal has. */
  private static final int NAME_OVERHEAD_BYTES = 64;

  private AccessBounds() {}

  /** Throws {@link IllegalArgumentException} with the first limit that a whole policy exceeds. */
  static void requireWithin(Policy policy) {
    long bytes = -costOf(Role.ROOT);
    for (Role role : policy.roles()) {
      require("role", role.name(), new Command.PutRole(role));
      bytes += costOf(role);
    }
    for (Principal user : policy.principals()) {
      require("user", user.name(), new Command.PutPrincipal(user.name(), user.roles()));
      user.credentials()
          .forEach(
              each -> require("user", user.name(), new Command.AddCredential(user.name(), each)));
      bytes += costOf(user);
    }
    int roles = policy.roles().size() - 1;
    int users = policy.principals().size();
    if (roles > ROLES || users > PRINCIPALS || bytes > BYTES) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "%,d roles and %,d users take %,d bytes, but the limits are %,d, %,d and %,d; delete those that nobody uses",
              roles,
              users,
              bytes,
              ROLES,
              PRINCIPALS,
              BYTES));
    }
  }

  private static void require(String kind, String name, Command.AccessCommand command) {
    Limits.Breach breach = Limits.check(command);
    if (breach != null) {
      throw new IllegalArgumentException(
          kind + " " + Keys.show(Rights.nameBytes(name)) + ": " + breach.message());
    }
  }

  /** How much a role counts towards the limit in bytes; 0 for null. */
  static long costOf(@Nullable Role role) {
    if (role == null) {
      return 0;
    }
    long cost = OVERHEAD_BYTES + bytesOf(role.name());
    for (Rule rule : role.rules()) {
      cost += OVERHEAD_BYTES + bytesOf(rule.keys()) + bytesOf(rule.fences());
    }
    return cost;
  }

  /** The same for a principal with its credentials. */
  static long costOf(@Nullable Principal principal) {
    if (principal == null) {
      return 0;
    }
    long cost = OVERHEAD_BYTES + bytesOf(principal.name());
    for (String role : principal.roles()) {
      cost += NAME_OVERHEAD_BYTES + bytesOf(role);
    }
    for (Credential credential : principal.credentials()) {
      cost +=
          OVERHEAD_BYTES
              + switch (credential) {
                case Credential.Certificate(_, var name) -> bytesOf(name);
                case Credential.Password(_, _, var salt, var hash) -> salt.length + hash.length;
                case Credential.Bcrypt(_, var text) -> bytesOf(text);
                case Credential.Token(_, var digest) -> bytesOf(digest);
              };
    }
    return cost;
  }

  private static int bytesOf(@Nullable Interval interval) {
    if (interval == null) {
      return 0;
    }
    byte[] toExclusive = interval.toExclusive();
    return interval.from().length + (toExclusive == null ? 0 : toExclusive.length);
  }

  private static int bytesOf(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** The names in ascending order, each of them once. */
  static List<String> sorted(List<String> names) {
    return names.stream().distinct().sorted().toList();
  }
}
