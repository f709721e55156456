package dev.palisade.kv.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All roles and principals as of one log entry, and the rights that follow from them. Immutable, so
 * any thread can read it.
 */
public final class Policy {
  /** The policy of a new cluster: there are no principals, and everybody may do everything. */
  public static final Policy OPEN = new Policy(false, new TreeMap<>(), new TreeMap<>());

  /** The names in the certificates of nodes start with this. */
  public static final String NODES = "node/";

  /** Nodes keep notes of their own in the store, such as those of evictions. */
  private static final Rights OF_NODES =
      new Rights(
          List.of(
              new Rule(
                  List.of(Verb.READ, Verb.WRITE),
                  Interval.ofPrefix(Rights.nameBytes("palisade/")),
                  null)));

  private final boolean isEnforced;
  private final TreeMap<String, Role> roles;
  private final TreeMap<String, Principal> principals;
  private final TreeMap<String, Caller> certificates;
  private final TreeMap<String, Caller> tokens;

  /**
   * Copies the maps, whose keys are the names.
   *
   * @param isEnforced whether callers need roles at all
   */
  public Policy(
      boolean isEnforced, SortedMap<String, Role> roles, SortedMap<String, Principal> principals) {
    this.isEnforced = isEnforced;
    this.roles = new TreeMap<>(roles);
    this.roles.put(Role.ROOT.name(), Role.ROOT);
    this.principals = new TreeMap<>(principals);
    certificates = new TreeMap<>();
    tokens = new TreeMap<>();
    principals.values().forEach(principal -> index(principal, true));
  }

  /** The same as the policy before, with copies of the maps that change. */
  private Policy(Policy before, boolean isEnforced, boolean hasNewRoles, boolean hasNewPrincipals) {
    this.isEnforced = isEnforced;
    roles = hasNewRoles ? new TreeMap<>(before.roles) : before.roles;
    principals = hasNewPrincipals ? new TreeMap<>(before.principals) : before.principals;
    certificates = hasNewPrincipals ? new TreeMap<>(before.certificates) : before.certificates;
    tokens = hasNewPrincipals ? new TreeMap<>(before.tokens) : before.tokens;
  }

  /**
   * The policy after a change. It shares the roles and principals that stay.
   *
   * @param newRoles by name; null removes a role
   * @param newPrincipals by name; null removes a principal
   */
  public Policy with(
      boolean enforced,
      SortedMap<String, @Nullable Role> newRoles,
      SortedMap<String, @Nullable Principal> newPrincipals) {
    Policy next = new Policy(this, enforced, !newRoles.isEmpty(), !newPrincipals.isEmpty());
    newRoles.forEach((name, role) -> set(next.roles, name, role));
    newPrincipals.forEach(
        (name, principal) -> {
          Principal before = principals.get(name);
          if (before != null) {
            next.index(before, false);
          }
          if (principal != null) {
            next.index(principal, true);
          }
          set(next.principals, name, principal);
        });
    return next;
  }

  /** Adds the credentials of a principal to those that identify callers, or removes them. */
  private void index(Principal principal, boolean isValid) {
    for (Credential credential : principal.credentials()) {
      Caller caller = isValid ? new Caller.Known(principal.name(), credential.id()) : null;
      switch (credential) {
        case Credential.Certificate(_, var name) -> set(certificates, name, caller);
        case Credential.Token(_, var digest) -> set(tokens, digest, caller);
        case Credential.Hashed _ -> {} // Compared before there is a proof.
      }
    }
  }

  private static <T> void set(TreeMap<String, T> map, String name, @Nullable T value) {
    if (value == null) {
      map.remove(name);
    } else {
      map.put(name, value);
    }
  }

  /** Whether callers need roles. */
  public boolean isEnforced() {
    return isEnforced;
  }

  /**
   * Whether there are principals, so that it makes sense to identify callers even if roles are not
   * enforced.
   */
  public boolean knowsPrincipals() {
    return !principals.isEmpty();
  }

  /** All roles by name. */
  public Collection<Role> roles() {
    return roles.values();
  }

  /** All principals by name. */
  public Collection<Principal> principals() {
    return principals.values();
  }

  /** The role with this name, or null. */
  public @Nullable Role role(String name) {
    return roles.get(name);
  }

  /** The principal with this name, or null. */
  public @Nullable Principal principal(String name) {
    return principals.get(name);
  }

  /** The caller that this proof identifies. */
  public Caller callerOf(Proof proof) {
    return switch (proof) {
      case Proof.Nothing(), Proof.WaiterKey _ -> Caller.STRANGER;
      case Proof.Within() -> Caller.NODE;
      case Proof.Certificate(var name, var commonName) ->
          certificates.getOrDefault(
              name, name.startsWith(NODES) ? new Caller.Known(name, 0) : named(commonName));
      case Proof.Token(var digest) -> tokens.getOrDefault(digest, Caller.STRANGER);
      case Proof.Password(var principal, var credential) -> {
        Caller caller = new Caller.Known(principal, credential);
        yield credential != 0 && isKnown(caller) ? caller : Caller.STRANGER;
      }
    };
  }

  /** A common name never stands for a node, even if a principal has such a name. */
  private Caller named(String commonName) {
    return !commonName.isEmpty()
            && !commonName.startsWith(NODES)
            && principals.containsKey(commonName)
        ? new Caller.Known(commonName, 0)
        : Caller.STRANGER;
  }

  /** Whether a common name has identified the caller. Older feature levels know no such caller. */
  public static boolean isByCommonName(Caller caller) {
    return caller instanceof Caller.Known(var name, var credential)
        && credential == 0
        && !isNode(name, credential);
  }

  /** Whether the caller is a principal whose credential is still valid. */
  public boolean isKnown(Caller caller) {
    if (!(caller instanceof Caller.Known(var name, var credential))) {
      return false;
    }
    if (isNode(name, credential)) {
      return true;
    }
    Principal principal = principals.get(name);
    return principal != null
        && (credential == 0
            || principal.credentials().stream().anyMatch(each -> each.id() == credential));
  }

  /** No credential that was added has the id 0. */
  private static boolean isNode(String name, long credential) {
    return credential == 0 && name.startsWith(NODES);
  }

  /** What the caller may do; nothing if it is not known. */
  public Rights rightsOf(Caller caller) {
    if (!(caller instanceof Caller.Known(var name, var credential)) || !isKnown(caller)) {
      return Rights.NONE;
    }
    return isNode(name, credential) ? OF_NODES : rightsOf(name);
  }

  /** What a principal may do, whichever credential it uses. */
  public Rights rightsOf(String principal) {
    Principal found = principals.get(principal);
    if (found == null) {
      return Rights.NONE;
    }
    List<Rule> rules = new ArrayList<>();
    for (String name : found.roles()) {
      Role role = roles.get(name);
      rules.addAll(role == null ? List.of() : role.rules());
    }
    return new Rights(rules);
  }

  /** Whether at least one principal may change roles and has a credential. */
  public boolean canBeChanged() {
    TreeSet<String> administrators = new TreeSet<>();
    for (Role role : roles.values()) {
      if (new Rights(role.rules()).isAdmin()) {
        administrators.add(role.name());
      }
    }
    return principals.values().stream()
        .filter(principal -> !principal.credentials().isEmpty())
        .anyMatch(principal -> principal.roles().stream().anyMatch(administrators::contains));
  }
}
