package dev.palisade.kv.etcd.auth;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.edge.wire.WireAccess;
import dev.palisade.kv.etcd.auth.Edit.Step;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.PasswordHash;
import dev.palisade.proto.kv.PrincipalCredential;
import io.grpc.Status;
import java.util.List;
import java.util.stream.Stream;

/** The next step of each change of a user, and of the switch that enforces roles. */
final class UserEdits {
  /** The name of etcd's first user, and of the role that may do everything. */
  static final String ROOT = Role.ROOT.name();

  /** Every user of etcd may grant leases. This role allows that; etcd's lists leave it out. */
  static final String EVERY_USER = "palisade/etcd-user";

  static final Role OF_EVERY_USER =
      new Role(EVERY_USER, List.of(new Rule(List.of(Verb.LEASE), null, null)));

  private UserEdits() {}

  /** The roles that a client of etcd sees. */
  static List<String> visible(List<String> roles) {
    return roles.stream().filter(UserEdits::isVisible).toList();
  }

  static boolean isVisible(String role) {
    return !role.equals(EVERY_USER) && !role.equals(RoleEdits.ROOT_ADDED);
  }

  static AccessCredential credentialOf(Credential.Hashed password) {
    PasswordHash.Builder wire = PasswordHash.newBuilder();
    return AccessCredential.newBuilder()
        .setPassword(
            switch (password) {
              case Credential.Bcrypt(_, var text) -> wire.setBcrypt(text);
              case Credential.Password(_, var iterations, var salt, var hash) ->
                  wire.setIterations(iterations)
                      .setSalt(ByteString.copyFrom(salt))
                      .setHash(ByteString.copyFrom(hash));
            })
        .build();
  }

  /** The credential comes last, and a later call completes a user that has not got one. */
  static Step add(Listing listing, String name, AccessCredential credential) {
    AccessPrincipal user = listing.user(name);
    if (user == null) {
      return listing.role(EVERY_USER) == null
          ? defineEveryUser()
          : new Step.Prepare(put(name, Stream.of(EVERY_USER)));
    }
    boolean isBegun =
        user.getCredentialsCount() == 0 && user.getRolesList().equals(List.of(EVERY_USER));
    return isBegun
        ? new Step.Finish(give(name, credential))
        : new Step.Refused(AuthError.USER_EXISTS);
  }

  /** Such a user shows the certificate that has its name. */
  static Step addWithoutPassword(Listing listing, String name) {
    boolean isTaken =
        name.startsWith(Policy.NODES)
            || listing.all().getPrincipalsList().stream()
                .flatMap(each -> each.getCredentialsList().stream())
                .anyMatch(each -> each.getCertificate().equals(name));
    if (isTaken && listing.user(name) == null) {
      return new Step.Refused(
          EtcdErrors.own(
              Status.FAILED_PRECONDITION,
              "a user without a password shows the certificate with its name, but that belongs to"
                  + " a node or to another principal; choose another name"));
    }
    return add(listing, name, AccessCredential.newBuilder().setCertificate(name).build());
  }

  static Step delete(Listing listing, String name) {
    if (listing.isEnforced() && name.equals(ROOT)) {
      return new Step.Refused(AuthError.INVALID_CHANGE);
    }
    return listing.user(name) == null
        ? new Step.Refused(AuthError.NO_SUCH_USER)
        : new Step.Finish(ChangeAccessRequest.newBuilder().setDropPrincipal(name));
  }

  /** As in etcd, this succeeds for a user that was added without a password, and gives it none. */
  static Step changePassword(Listing listing, String name, AccessCredential password) {
    AccessPrincipal user = listing.user(name);
    if (user == null) {
      return new Step.Refused(AuthError.NO_SUCH_USER);
    }
    return isWithoutPassword(user) ? Step.DONE : new Step.Finish(give(name, password));
  }

  private static boolean isWithoutPassword(AccessPrincipal user) {
    List<AccessCredential> credentials = user.getCredentialsList();
    return user.getRolesList().contains(EVERY_USER)
        && credentials.stream().anyMatch(each -> each.getCertificate().equals(user.getName()))
        && credentials.stream().noneMatch(AccessCredential::hasPassword);
  }

  static Step grantRole(Listing listing, String name, String role) {
    AccessPrincipal user = listing.user(name);
    if (user == null) {
      return new Step.Refused(AuthError.NO_SUCH_USER);
    }
    if (listing.role(role) == null) {
      return new Step.Refused(AuthError.NO_SUCH_ROLE);
    }
    if (listing.role(EVERY_USER) == null) {
      return defineEveryUser();
    }
    return new Step.Finish(
        put(name, Stream.concat(user.getRolesList().stream(), Stream.of(role, EVERY_USER))));
  }

  static Step revokeRole(Listing listing, String name, String role) {
    if (listing.isEnforced() && name.equals(ROOT) && role.equals(ROOT)) {
      return new Step.Refused(AuthError.INVALID_CHANGE);
    }
    AccessPrincipal user = listing.user(name);
    if (user == null) {
      return new Step.Refused(AuthError.NO_SUCH_USER);
    }
    return user.getRolesList().contains(role)
        ? new Step.Finish(take(user, role))
        : new Step.Refused(AuthError.ROLE_NOT_GRANTED);
  }

  /**
   * Anybody may turn roles on if root has a secret with which to undo it. Nobody may hold its
   * certificate, so with nothing else the caller must prove that it can undo it itself.
   */
  static Step enable(Listing listing) {
    if (listing.isEnforced()) {
      return Step.DONE;
    }
    AccessPrincipal root = listing.user(ROOT);
    if (root == null) {
      return new Step.Refused(AuthError.NO_ROOT_USER);
    }
    if (!root.getRolesList().contains(ROOT)) {
      return new Step.Refused(AuthError.NO_ROOT_ROLE);
    }
    ChangeAccessRequest.Builder change = ChangeAccessRequest.newBuilder().setEnforce(true);
    boolean hasSecret = root.getCredentialsList().stream().anyMatch(each -> !each.hasCertificate());
    return new Step.Finish(hasSecret ? change.setAdministrator(ROOT) : change);
  }

  static Step disable(Listing listing) {
    return listing.isEnforced()
        ? new Step.Finish(ChangeAccessRequest.newBuilder().setEnforce(false))
        : Step.DONE;
  }

  /** The change that takes a role from a user. */
  static ChangeAccessRequest.Builder take(AccessPrincipal user, String role) {
    return put(user.getName(), user.getRolesList().stream().filter(each -> !each.equals(role)));
  }

  private static Step defineEveryUser() {
    return new Step.Prepare(
        ChangeAccessRequest.newBuilder().setPutRole(WireAccess.wire(OF_EVERY_USER)));
  }

  private static ChangeAccessRequest.Builder put(String name, Stream<String> roles) {
    return ChangeAccessRequest.newBuilder()
        .setPutPrincipal(
            AccessPrincipal.newBuilder().setName(name).addAllRoles(roles.distinct().toList()));
  }

  private static ChangeAccessRequest.Builder give(String name, AccessCredential credential) {
    return ChangeAccessRequest.newBuilder()
        .setAddCredential(
            PrincipalCredential.newBuilder().setPrincipal(name).setCredential(credential));
  }
}
