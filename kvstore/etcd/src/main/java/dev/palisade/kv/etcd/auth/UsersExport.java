package dev.palisade.kv.etcd.auth;

import static dev.palisade.kv.etcd.auth.UserEdits.ROOT;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.edge.wire.WireAccess;
import dev.palisade.proto.etcd.Permission;
import dev.palisade.proto.etcd.StoredRole;
import dev.palisade.proto.etcd.StoredUser;
import dev.palisade.proto.etcd.UserAddOptions;
import dev.palisade.proto.kv.AccessRule;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Turns one policy into etcd's users and roles, and notes what they cannot express. */
final class UsersExport {
  /** No hash, so no password matches. Unlike a user without a password, this one can get one. */
  private static final String LOCKED = "locked";

  /** In a permission of etcd, an empty key comes after all others. */
  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  private final Policy policy;
  private final @Nullable String rootBcrypt;
  private final List<String> losses = new ArrayList<>();
  private boolean isRootLocked;

  UsersExport(Policy policy, @Nullable String rootBcrypt) {
    this.policy = policy;
    this.rootBcrypt = rootBcrypt;
  }

  EtcdUsers.Export run() {
    TreeMap<String, Principal> principals = new TreeMap<>();
    policy.principals().forEach(each -> principals.put(each.name(), each));
    if (policy.isEnforced() && !policy.rightsOf(ROOT).isAdmin()) {
      // etcd needs this user. Whoever has that name here must not gain its rights.
      principals.put(ROOT, new Principal(ROOT, List.of(ROOT), List.of()));
    }
    List<byte[]> users = new ArrayList<>();
    principals.values().forEach(each -> users.add(userOf(each).toByteArray()));
    List<byte[]> roles = new ArrayList<>();
    for (Role role : policy.roles()) {
      if (role.name().equals(ROOT) ? !users.isEmpty() : UserEdits.isVisible(role.name())) {
        roles.add(roleOf(role).toByteArray());
      }
    }
    return new EtcdUsers.Export(
        new EtcdUsers(policy.isEnforced(), users, roles), List.copyOf(losses), isRootLocked);
  }

  private StoredUser userOf(Principal principal) {
    String name = principal.name();
    String password = name.equals(ROOT) ? rootBcrypt : null;
    boolean hasCertificate = false;
    boolean hasLostPassword = false;
    for (Credential each : principal.credentials()) {
      switch (each) {
        case Credential.Bcrypt(_, var text) -> password = password == null ? text : password;
        case Credential.Password _ -> hasLostPassword = true;
        case Credential.Certificate(_, var shown) when shown.equals(name) -> hasCertificate = true;
        case Credential.Certificate _ ->
            losses.add(
                "user '" + name + "' loses a certificate: etcd takes only the user's own name");
        case Credential.Token _ -> losses.add("user '" + name + "' loses its " + each);
      }
    }
    if (password == null && (hasLostPassword || !hasCertificate)) {
      password = LOCKED;
      isRootLocked |= policy.isEnforced() && name.equals(ROOT);
      losses.add(
          "user '"
              + name
              + "' is locked, since it has no password that etcd can check; give it one with 'etcdctl user passwd'");
    }
    TreeSet<String> roles = new TreeSet<>(UserEdits.visible(principal.roles()));
    if (policy.rightsOf(name).isAdmin()) {
      roles.add(ROOT);
    }
    return StoredUser.newBuilder()
        .setName(ByteString.copyFromUtf8(name))
        .setPassword(password == null ? ByteString.EMPTY : ByteString.copyFromUtf8(password))
        .addAllRoles(roles)
        .setOptions(UserAddOptions.newBuilder().setNoPassword(password == null))
        .build();
  }

  private StoredRole roleOf(Role role) {
    StoredRole.Builder stored =
        StoredRole.newBuilder().setName(ByteString.copyFromUtf8(role.name()));
    for (Permission each : Permissions.of(WireAccess.wire(role).build())) {
      boolean isEmpty = each.getKey().isEmpty() && each.getRangeEnd().isEmpty();
      if (!isEmpty) {
        stored.addPermissions(
            each.getKey().isEmpty() ? each.toBuilder().setKey(FIRST_KEY).build() : each);
      }
    }
    if (!role.name().equals(ROOT)
        && !rulesOf(EtcdUsers.roleOf(stored.build())).containsAll(rulesOf(role))) {
      losses.add("role '" + role.name() + "' keeps only its rights to read and write keys");
    }
    return stored.build();
  }

  private static List<AccessRule> rulesOf(Role role) {
    return WireAccess.wire(role).getRulesList();
  }
}
