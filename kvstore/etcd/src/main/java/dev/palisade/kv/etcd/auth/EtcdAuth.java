package dev.palisade.kv.etcd.auth;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.edge.wire.WireAccess;
import dev.palisade.kv.etcd.auth.Edit.Step;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.etcd.AuthDisableRequest;
import dev.palisade.proto.etcd.AuthDisableResponse;
import dev.palisade.proto.etcd.AuthEnableRequest;
import dev.palisade.proto.etcd.AuthEnableResponse;
import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.AuthRoleAddRequest;
import dev.palisade.proto.etcd.AuthRoleAddResponse;
import dev.palisade.proto.etcd.AuthRoleDeleteRequest;
import dev.palisade.proto.etcd.AuthRoleDeleteResponse;
import dev.palisade.proto.etcd.AuthRoleGetRequest;
import dev.palisade.proto.etcd.AuthRoleGetResponse;
import dev.palisade.proto.etcd.AuthRoleGrantPermissionRequest;
import dev.palisade.proto.etcd.AuthRoleGrantPermissionResponse;
import dev.palisade.proto.etcd.AuthRoleListRequest;
import dev.palisade.proto.etcd.AuthRoleListResponse;
import dev.palisade.proto.etcd.AuthRoleRevokePermissionRequest;
import dev.palisade.proto.etcd.AuthRoleRevokePermissionResponse;
import dev.palisade.proto.etcd.AuthStatusRequest;
import dev.palisade.proto.etcd.AuthStatusResponse;
import dev.palisade.proto.etcd.AuthUserAddRequest;
import dev.palisade.proto.etcd.AuthUserAddResponse;
import dev.palisade.proto.etcd.AuthUserChangePasswordRequest;
import dev.palisade.proto.etcd.AuthUserChangePasswordResponse;
import dev.palisade.proto.etcd.AuthUserDeleteRequest;
import dev.palisade.proto.etcd.AuthUserDeleteResponse;
import dev.palisade.proto.etcd.AuthUserGetRequest;
import dev.palisade.proto.etcd.AuthUserGetResponse;
import dev.palisade.proto.etcd.AuthUserGrantRoleRequest;
import dev.palisade.proto.etcd.AuthUserGrantRoleResponse;
import dev.palisade.proto.etcd.AuthUserListRequest;
import dev.palisade.proto.etcd.AuthUserListResponse;
import dev.palisade.proto.etcd.AuthUserRevokeRoleRequest;
import dev.palisade.proto.etcd.AuthUserRevokeRoleResponse;
import dev.palisade.proto.etcd.AuthenticateRequest;
import dev.palisade.proto.etcd.AuthenticateResponse;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.WhoRequest;
import dev.palisade.proto.kv.WhoResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The service Auth of etcd. Its calls become native operations with the caller's rights: a user may
 * read itself and its roles, and everything else needs an administrator.
 */
public final class EtcdAuth extends AuthGrpc.AuthImplBase {
  private final EtcdNode node;
  private final CurrentRoles roles;
  private final PasswordChecks passwords;
  private final LoginLife life;

  public EtcdAuth(EtcdNode node, CurrentRoles roles, PasswordChecks passwords, LoginLife life) {
    this.node = node;
    this.roles = roles;
    this.passwords = passwords;
    this.life = life;
  }

  @Override
  public void authenticate(
      AuthenticateRequest request, StreamObserver<AuthenticateResponse> observer) {
    EtcdCall<AuthenticateResponse> call = new EtcdCall<>(node, observer);
    Login login = new Login(request.getName(), request.getPassword());
    withCurrentRoles(
        call,
        () -> {
          if (!policy().isEnforced()) {
            call.fail(AuthError.NOT_ENABLED.exception());
          } else if (isTooLong(login.name())) {
            call.fail(AuthError.WRONG_PASSWORD.exception()); // The queue must not hold so much.
          } else if (isTooLong(login.password())) {
            call.fail(passwordTooLong());
          } else {
            call.whenOver(
                passwords.check(
                    call.caller().connection(), login, proof -> checked(call, login, proof)));
          }
        });
  }

  /** For the calls that strangers may make. */
  private void withCurrentRoles(EtcdCall<?> call, Runnable then) {
    call.whenOver(
        roles.await(
            isCurrent -> {
              if (isCurrent) {
                then.run();
              } else {
                call.fail(roles.unconfirmed(call.caller().needsLeader()));
              }
            }));
  }

  private void checked(EtcdCall<AuthenticateResponse> call, Login login, @Nullable Proof proof) {
    if (proof == null) {
      call.fail(AuthError.tooManyPasswords());
      return;
    }
    Policy policy = policy();
    String token =
        policy.isKnown(policy.callerOf(proof))
            ? LoginTokens.seal(login, policy, Instant.now().plus(life.time()))
            : null;
    if (token == null) {
      call.fail(AuthError.WRONG_PASSWORD.exception());
    } else {
      call.answer(
          AuthenticateResponse.newBuilder().setHeader(node.header()).setToken(token).build());
    }
  }

  @Override
  public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> observer) {
    edit(
        new EtcdCall<>(node, observer),
        UserEdits::enable,
        header -> AuthEnableResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void authDisable(
      AuthDisableRequest request, StreamObserver<AuthDisableResponse> observer) {
    edit(
        new EtcdCall<>(node, observer),
        UserEdits::disable,
        header -> AuthDisableResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> observer) {
    EtcdCall<AuthStatusResponse> call = new EtcdCall<>(node, observer);
    withCurrentRoles(
        call,
        () ->
            call.answer(
                AuthStatusResponse.newBuilder()
                    .setHeader(node.header())
                    .setEnabled(policy().isEnforced())
                    .setAuthRevision(node.state().get().accessVersion())
                    .build()));
  }

  @Override
  public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> observer) {
    EtcdCall<AuthUserAddResponse> call = new EtcdCall<>(node, observer);
    String name = request.getName();
    Function<ResponseHeader, AuthUserAddResponse> answer =
        header -> AuthUserAddResponse.newBuilder().setHeader(header).build();
    if (name.isEmpty()) {
      call.fail(AuthError.NO_USER_NAME.exception());
    } else if (request.getOptions().getNoPassword()) {
      edit(call, listing -> UserEdits.addWithoutPassword(listing, name), answer);

    } else {
      hash(
          call,
          new Login(request.getName(), request.getPassword()),
          request.getHashedPassword(),
          password -> edit(call, listing -> UserEdits.add(listing, name, password), answer));
    }
  }

  @Override
  public void userChangePassword(
      AuthUserChangePasswordRequest request,
      StreamObserver<AuthUserChangePasswordResponse> observer) {
    EtcdCall<AuthUserChangePasswordResponse> call = new EtcdCall<>(node, observer);
    if (request.getPassword().isEmpty() && request.getHashedPassword().isEmpty()) {
      call.fail(passwordNeeded());
      return;
    }
    hash(
        call,
        new Login(request.getName(), request.getPassword()),
        request.getHashedPassword(),
        password ->
            edit(
                call,
                listing -> UserEdits.changePassword(listing, request.getName(), password),
                header -> AuthUserChangePasswordResponse.newBuilder().setHeader(header).build()));
  }

  @Override
  public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> observer) {
    EtcdCall<AuthUserGetResponse> call = new EtcdCall<>(node, observer);
    who(
        call,
        who -> {
          if (!who.getPrincipal().isEmpty() && who.getPrincipal().equals(request.getName())) {
            answerRoles(call, who.getRolesList());
            return;
          }
          Listing.read(
              call,
              listing -> {
                AccessPrincipal user = listing.user(request.getName());
                answerRoles(call, user == null ? null : user.getRolesList());
              });
        });
  }

  private void answerRoles(EtcdCall<AuthUserGetResponse> call, @Nullable List<String> ofUser) {
    if (ofUser == null) {
      call.fail(AuthError.NO_SUCH_USER.exception());
    } else {
      call.answer(
          AuthUserGetResponse.newBuilder()
              .setHeader(node.header())
              .addAllRoles(UserEdits.visible(ofUser))
              .build());
    }
  }

  @Override
  public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> observer) {
    EtcdCall<AuthUserListResponse> call = new EtcdCall<>(node, observer);
    Listing.read(
        call,
        listing -> {
          List<String> names =
              listing.all().getPrincipalsList().stream().map(AccessPrincipal::getName).toList();
          call.answer(
              AuthUserListResponse.newBuilder()
                  .setHeader(node.header())
                  .addAllUsers(names)
                  .build());
        });
  }

  @Override
  public void userDelete(
      AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> observer) {
    edit(
        new EtcdCall<>(node, observer),
        listing -> UserEdits.delete(listing, request.getName()),
        header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void userGrantRole(
      AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> observer) {
    edit(
        new EtcdCall<>(node, observer),
        listing -> UserEdits.grantRole(listing, request.getUser(), request.getRole()),
        header -> AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void userRevokeRole(
      AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> observer) {
    edit(
        new EtcdCall<>(node, observer),
        listing -> UserEdits.revokeRole(listing, request.getName(), request.getRole()),
        header -> AuthUserRevokeRoleResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> observer) {
    edit(
        new EtcdCall<>(node, observer),
        listing -> RoleEdits.add(listing, request.getName(), node.isStrict()),
        header -> AuthRoleAddResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> observer) {
    EtcdCall<AuthRoleGetResponse> call = new EtcdCall<>(node, observer);
    who(
        call,
        who -> {
          if (who.getRolesList().contains(request.getRole())) {
            Role own = policy().role(request.getRole());
            answerPermissions(call, own == null ? null : WireAccess.wire(own).build());
          } else {
            Listing.read(call, listing -> answerPermissions(call, listing.role(request.getRole())));
          }
        });
  }

  private void answerPermissions(EtcdCall<AuthRoleGetResponse> call, @Nullable AccessRole role) {
    if (role == null) {
      call.fail(AuthError.NO_SUCH_ROLE.exception());
    } else {
      call.answer(
          AuthRoleGetResponse.newBuilder()
              .setHeader(node.header())
              .addAllPerm(Permissions.of(role))
              .build());
    }
  }

  @Override
  public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> observer) {
    EtcdCall<AuthRoleListResponse> call = new EtcdCall<>(node, observer);
    Listing.read(
        call,
        listing -> {
          List<String> names =
              listing.all().getRolesList().stream().map(AccessRole::getName).toList();
          call.answer(
              AuthRoleListResponse.newBuilder()
                  .setHeader(node.header())
                  .addAllRoles(UserEdits.visible(names))
                  .build());
        });
  }

  @Override
  public void roleDelete(
      AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> observer) {
    edit(
        new EtcdCall<>(node, observer),
        listing -> RoleEdits.delete(listing, request.getRole()),
        header -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleGrantPermission(
      AuthRoleGrantPermissionRequest request,
      StreamObserver<AuthRoleGrantPermissionResponse> observer) {
    edit(
        new EtcdCall<>(node, observer),
        listing -> RoleEdits.grant(listing, request),
        header -> AuthRoleGrantPermissionResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleRevokePermission(
      AuthRoleRevokePermissionRequest request,
      StreamObserver<AuthRoleRevokePermissionResponse> observer) {
    edit(
        new EtcdCall<>(node, observer),
        listing -> RoleEdits.revoke(listing, request),
        header -> AuthRoleRevokePermissionResponse.newBuilder().setHeader(header).build());
  }

  private <R> void edit(
      EtcdCall<R> call, Function<Listing, Step> plan, Function<ResponseHeader, R> answer) {
    new Edit(call, plan, () -> call.answer(answer.apply(node.header()))).run();
  }

  /** Hashing is slow, so the caller first shows that it is an administrator. */
  private void hash(EtcdCall<?> call, Login login, String given, Consumer<AccessCredential> then) {
    if (login.password().isEmpty() && !given.isEmpty()) {
      then.accept(UserEdits.credentialOf(decode(given)));
      return;
    }
    if (isTooLong(login.password())) {
      call.fail(passwordTooLong());
      return;
    }
    Listing.read(
        call,
        _ -> {
          call.release();
          passwords.hash(
              call.caller().connection(),
              login,
              hashed -> {
                if (hashed == null) {
                  call.fail(AuthError.tooManyPasswords());
                } else {
                  then.accept(UserEdits.credentialOf(hashed));
                }
              });
        });
  }

  /** The store refuses what is no hash, and says why. */
  private static Credential.Bcrypt decode(String base64) {
    try {
      return new Credential.Bcrypt(
          0, new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8));
    } catch (IllegalArgumentException notBase64) {
      return new Credential.Bcrypt(0, base64);
    }
  }

  /** The read is linearizable, so {@link #policy} is current afterwards. */
  private static void who(EtcdCall<?> call, Consumer<WhoResponse> then) {
    call.run(
        Operation.newBuilder().setWho(WhoRequest.getDefaultInstance()),
        result -> then.accept(result.getWho()));
  }

  private Policy policy() {
    return node.state().get().policy();
  }

  private static boolean isTooLong(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length > LoginTokens.MOST_PASSWORD_BYTES;
  }

  private static StatusRuntimeException passwordTooLong() {
    return EtcdErrors.own(
        Status.INVALID_ARGUMENT,
        "the password exceeds %,d bytes; use a shorter one"
            .formatted(LoginTokens.MOST_PASSWORD_BYTES));
  }

  private static StatusRuntimeException passwordNeeded() {
    return EtcdErrors.own(Status.INVALID_ARGUMENT, "the password is empty; give one");
  }
}
