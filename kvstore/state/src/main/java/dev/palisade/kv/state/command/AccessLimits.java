package dev.palisade.kv.state.command;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Rights;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.state.command.Limits.Breach;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The part of {@link Limits} for roles and principals. Stateless, thread-safe. */
public final class AccessLimits {
  public static final int ROLES = 1_024;
  public static final int PRINCIPALS = 4_096;

  /** Of one principal; a change of one writes all of them again. */
  public static final int CREDENTIALS = 32;

  /** Of all roles and principals together, as {@link #costOf} counts them. */
  public static final long BYTES = 2 << 20;

  /** The memory for a role, a rule, a principal or a credential in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 256;

  /** The same for the name of a role that a principal has. */
  private static final int NAME_OVERHEAD_BYTES = 64;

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

  private AccessLimits() {}

  /** How the command exceeds the limits, or null. */
  static @Nullable Breach check(Command.AccessCommand command) {
    return switch (command) {
      case Command.PutRole(var role) -> Limits.first(checkName("role", role.name()), check(role));
      case Command.DropRole(var role) -> checkName("role", role);
      case Command.PutPrincipal(var principal, var roles) -> {
        Breach breach =
            Limits.first(
                checkName("principal", principal),
                Limits.tooMany("roles", roles.size(), ROLES_OF_PRINCIPAL));
        for (int i = 0; breach == null && i < roles.size(); i++) {
          breach = checkName("role", roles.get(i));
        }
        yield breach;
      }
      case Command.DropPrincipal(var principal) -> checkName("principal", principal);
      case Command.AddCredential(var principal, var credential) ->
          Limits.first(checkName("principal", principal), check(credential));
      case Command.DropCredential(var principal, _) -> checkName("principal", principal);
      case Command.EnforceRoles _ -> null;
    };
  }

  static @Nullable Breach checkName(String what, String name) {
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
    Breach breach = Limits.tooMany("rules", role.rules().size(), RULES);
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
              : Limits.first(check(rule.keys()), check(rule.fences()));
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
        : Limits.checkRange(new Command.KeyRange(interval.from(), interval.toExclusive()));
  }

  private static @Nullable Breach check(Credential credential) {
    return switch (credential) {
      case Credential.Certificate(_, var name) ->
          name.isBlank()
              ? new Breach.Malformed("the name in the certificate is empty")
              : Limits.checkText("certificate name", name, CERTIFICATE_NAME_BYTES);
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
      case Credential.Token(_, var digest) ->
          DIGEST.matcher(digest).matches()
              ? null
              : new Breach.Malformed(
                  "the digest of a token must have 64 hexadecimal digits, in lower case");
    };
  }

  /** How much a role counts towards the limit in bytes; 0 for null. */
  public static long costOf(@Nullable Role role) {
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
  public static long costOf(@Nullable Principal principal) {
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
  public static List<String> sorted(List<String> names) {
    return names.stream().distinct().sorted().toList();
  }
}
