package dev.palisade.kv.etcd.auth;

import static dev.palisade.kv.etcd.auth.UserEdits.ROOT;

import dev.palisade.kv.etcd.auth.Edit.Step;
import dev.palisade.proto.etcd.AuthRoleGrantPermissionRequest;
import dev.palisade.proto.etcd.AuthRoleRevokePermissionRequest;
import dev.palisade.proto.etcd.Permission;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.ChangeAccessRequest;

/**
 * The next step of each change of a role. The role root always exists here, and allows everything.
 * Scripts for etcd add it and give it permissions, so those calls succeed and change nothing.
 */
final class RoleEdits {
  /** A hidden role without rights. A strict node makes it when a client adds root. */
  static final String ROOT_ADDED = "palisade/etcd-root-added";

  private RoleEdits() {}

  static Step add(Listing listing, String name, boolean isStrict) {
    if (name.isEmpty()) {
      return new Step.Refused(AuthError.NO_ROLE_NAME);
    }
    if (name.equals(ROOT)) {
      if (!isStrict) {
        return Step.DONE;
      }
      return listing.isEnforced()
          ? new Step.Refused(AuthError.ROLE_EXISTS)
          : add(listing, ROOT_ADDED, true);
    }
    return listing.role(name) == null
        ? put(AccessRole.newBuilder().setName(name).build())
        : new Step.Refused(AuthError.ROLE_EXISTS);
  }

  static Step delete(Listing listing, String name) {
    if (name.equals(ROOT)) {
      return listing.isEnforced() ? new Step.Refused(AuthError.INVALID_CHANGE) : takeRoot(listing);
    }
    return listing.role(name) == null
        ? new Step.Refused(AuthError.NO_SUCH_ROLE)
        : new Step.Finish(ChangeAccessRequest.newBuilder().setDropRole(name));
  }

  static Step grant(Listing listing, AuthRoleGrantPermissionRequest request) {
    Permission permission = request.getPerm();
    if (!request.hasPerm()) {
      return new Step.Refused(AuthError.NO_PERMISSION);
    }
    AccessRange keys = Permissions.keysOf(permission.getKey(), permission.getRangeEnd());
    if (keys == null || permission.getPermType() == Permission.Type.UNRECOGNIZED) {
      return new Step.Refused(AuthError.INVALID_CHANGE);
    }
    AccessRole role = listing.role(request.getName());
    if (role == null) {
      return new Step.Refused(AuthError.NO_SUCH_ROLE);
    }
    return role.getName().equals(ROOT)
        ? Step.DONE
        : put(Permissions.granted(role, permission.getPermType(), keys));
  }

  static Step revoke(Listing listing, AuthRoleRevokePermissionRequest request) {
    AccessRole role = listing.role(request.getRole());
    if (role == null) {
      return new Step.Refused(AuthError.NO_SUCH_ROLE);
    }
    AccessRange keys = Permissions.keysOf(request.getKey(), request.getRangeEnd());
    AccessRole rest = keys == null ? role : Permissions.revoked(role, keys);
    return rest.equals(role) ? new Step.Refused(AuthError.PERMISSION_NOT_GRANTED) : put(rest);
  }

  /** Nobody keeps a deleted role. */
  private static Step takeRoot(Listing listing) {
    return listing.all().getPrincipalsList().stream()
        .filter(user -> user.getRolesList().contains(ROOT))
        .findFirst()
        .<Step>map(user -> new Step.Prepare(UserEdits.take(user, ROOT)))
        .orElseGet(
            () -> listing.role(ROOT_ADDED) == null ? Step.DONE : delete(listing, ROOT_ADDED));
  }

  private static Step put(AccessRole role) {
    return new Step.Finish(ChangeAccessRequest.newBuilder().setPutRole(role));
  }
}
