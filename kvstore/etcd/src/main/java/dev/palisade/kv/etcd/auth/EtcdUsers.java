package dev.palisade.kv.etcd.auth;

import static dev.palisade.kv.etcd.auth.UserEdits.EVERY_USER;
import static dev.palisade.kv.etcd.auth.UserEdits.ROOT;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.edge.wire.WireAccess;
import dev.palisade.kv.state.auth.Access;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.proto.etcd.Permission;
import dev.palisade.proto.etcd.StoredRole;
import dev.palisade.proto.etcd.StoredUser;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.AccessRole;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Users and roles as etcd's database holds them.
 *
 * @param users each a {@link StoredUser}
 * @param roles each a {@link StoredRole}
 */
public record EtcdUsers(boolean isEnabled, List<byte[]> users, List<byte[]> roles) {
  /** The entry at which a converted state begins, so no later credential gets this id. */
  private static final long CREDENTIAL_ID = 1;

  /**
   * What etcd can hold of a policy.
   *
   * @param users with both lists in the order of the names
   * @param losses a sentence for each thing that cannot go along
   * @param isRootLocked whether roles are enforced, and root needs a new password
   */
  public record Export(EtcdUsers users, List<String> losses, boolean isRootLocked) {}

  /** Converts a policy; root gets this hash as its password unless it is null. */
  public static Export of(Policy policy, @Nullable String rootBcrypt) {
    return new UsersExport(policy, rootBcrypt).run();
  }

  /** The key of a user or a role in its bucket. */
  public static byte[] nameOf(byte[] row) {
    try {
      // Both messages begin with the name.
      CodedInputStream fields = CodedInputStream.newInstance(row);
      var _ = fields.readTag();
      return fields.readByteArray();
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  /**
   * The policy that the same calls of etcd's API make here.
   *
   * @throws IllegalArgumentException if a row is damaged or exceeds a limit; the message says which
   */
  public Policy toPolicy() {
    TreeMap<String, Role> allRoles = new TreeMap<>();
    TreeMap<String, Principal> allUsers = new TreeMap<>();
    try {
      for (byte[] row : roles) {
        Role role = roleOf(StoredRole.parseFrom(row));
        allRoles.put(role.name(), role);
      }
      if (allRoles.containsKey(EVERY_USER)) {
        throw new IllegalArgumentException(
            "the role '" + EVERY_USER + "' is reserved here; give it another name in etcd");
      }
      for (byte[] row : users) {
        Principal user = userOf(StoredUser.parseFrom(row), allRoles.keySet());
        allUsers.put(user.name(), user);
        allRoles.put(EVERY_USER, UserEdits.OF_EVERY_USER);
      }
    } catch (InvalidProtocolBufferException e) {
      throw damaged(e);
    }
    Policy policy = new Policy(isEnabled, allRoles, allUsers);
    Access.requireValid(policy);
    return policy;
  }

  /** As in etcd, permissions add up, and one with an empty key or range allows nothing. */
  static Role roleOf(StoredRole stored) {
    AccessRole.Builder role = AccessRole.newBuilder().setName(stored.getName().toStringUtf8());
    for (Permission each : stored.getPermissionsList()) {
      AccessRange keys = Permissions.keysOf(each.getKey(), each.getRangeEnd());
      if (keys != null
          && !each.getKey().isEmpty()
          && each.getPermType() != Permission.Type.UNRECOGNIZED) {
        role.mergeFrom(
            Permissions.granted(AccessRole.getDefaultInstance(), each.getPermType(), keys));
      }
    }
    return WireAccess.role(role.build());
  }

  private static Principal userOf(StoredUser stored, Set<String> known) {
    String name = stored.getName().toStringUtf8();
    if (name.startsWith(Policy.NODES)) {
      throw new IllegalArgumentException(
          "the user "
              + Keys.show(stored.getName().toByteArray())
              + " has the name of a node; give it another name in etcd");
    }
    TreeSet<String> granted = new TreeSet<>(stored.getRolesList());
    granted.removeIf(role -> !role.equals(ROOT) && !known.contains(role));
    granted.add(EVERY_USER);
    var password = new Credential.Bcrypt(CREDENTIAL_ID, stored.getPassword().toStringUtf8());
    List<Credential> credentials =
        stored.getOptions().getNoPassword()
            ? List.of(new Credential.Certificate(CREDENTIAL_ID, name))
            : password.cost() == 0 ? List.of() : List.of(password);
    return new Principal(name, List.copyOf(granted), credentials);
  }

  private static IllegalArgumentException damaged(IOException cause) {
    return new IllegalArgumentException(
        "a user or a role is damaged: " + cause.getMessage(), cause);
  }
}
