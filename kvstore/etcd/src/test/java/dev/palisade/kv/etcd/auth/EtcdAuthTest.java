package dev.palisade.kv.etcd.auth;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.etcd.TestUsers.DENIED;
import static dev.palisade.kv.etcd.TestUsers.NO_NAME;
import static dev.palisade.kv.etcd.TestUsers.OK;
import static dev.palisade.kv.etcd.TestUsers.as;
import static dev.palisade.kv.etcd.TestUsers.auth;
import static dev.palisade.kv.etcd.TestUsers.outcomeOf;
import static dev.palisade.kv.etcd.TestUsers.permission;
import static dev.palisade.proto.etcd.Permission.Type.READ;
import static dev.palisade.proto.etcd.Permission.Type.READWRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.etcd.EtcdAnswers;
import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.kv.etcd.TestUsers;
import dev.palisade.proto.etcd.AuthDisableRequest;
import dev.palisade.proto.etcd.AuthEnableRequest;
import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.AuthRoleAddRequest;
import dev.palisade.proto.etcd.AuthRoleDeleteRequest;
import dev.palisade.proto.etcd.AuthRoleGetRequest;
import dev.palisade.proto.etcd.AuthRoleGrantPermissionRequest;
import dev.palisade.proto.etcd.AuthRoleListRequest;
import dev.palisade.proto.etcd.AuthRoleListResponse;
import dev.palisade.proto.etcd.AuthRoleRevokePermissionRequest;
import dev.palisade.proto.etcd.AuthStatusRequest;
import dev.palisade.proto.etcd.AuthUserAddRequest;
import dev.palisade.proto.etcd.AuthUserChangePasswordRequest;
import dev.palisade.proto.etcd.AuthUserDeleteRequest;
import dev.palisade.proto.etcd.AuthUserGetRequest;
import dev.palisade.proto.etcd.AuthUserListRequest;
import dev.palisade.proto.etcd.AuthUserRevokeRoleRequest;
import dev.palisade.proto.etcd.AuthenticateRequest;
import dev.palisade.proto.etcd.Permission;
import dev.palisade.proto.etcd.UserAddOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The calls that manage users and roles. {@code EtcdPasswordsTest} has those that hash. */
class EtcdAuthTest {
  private static final String INVALID_CHANGE =
      "INVALID_ARGUMENT etcdserver: invalid auth management";

  private final OneEtcdNode node = new OneEtcdNode();
  private final TestUsers users = node.users();

  @Test
  void aListOfRolesCountsUntilItsCallIsOver() {
    EtcdAnswers<AuthRoleListRequest, AuthRoleListResponse> answers = node.answers();

    auth(node.channel()).roleAdd(AuthRoleAddRequest.newBuilder().setName("app").build());
    AuthGrpc.newStub(node.channel()).roleList(AuthRoleListRequest.getDefaultInstance(), answers);

    assertThat(node.unreadAnswerBytes()).isPositive();
    assertThat(answers.next().getRolesList()).contains("app");
    assertThat(node.unreadAnswerBytes()).isZero();
  }

  private static String failed(String text) {
    return "FAILED_PRECONDITION etcdserver: " + text;
  }

  private String enable() {
    return outcomeOf(() -> auth(node.channel()).authEnable(AuthEnableRequest.getDefaultInstance()));
  }

  private void enforce() {
    users.add("root");
    users.grantRole("root", "root");
    assertThat(enable()).isEqualTo(OK);
  }

  private List<String> rolesOf(String user, String by) {
    return auth(as(by, node.channel()))
        .userGet(AuthUserGetRequest.newBuilder().setName(user).build())
        .getRolesList();
  }

  private List<Permission> permissionsOf(String role, String by) {
    return auth(as(by, node.channel()))
        .roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build())
        .getPermList();
  }

  private String addRole(String name) {
    return outcomeOf(
        () -> users.root().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build()));
  }

  private String deleteRole(String name) {
    return outcomeOf(
        () -> users.root().roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name).build()));
  }

  private String deleteUser(String name) {
    return outcomeOf(
        () -> users.root().userDelete(AuthUserDeleteRequest.newBuilder().setName(name).build()));
  }

  private String revokeRole(String user, String role) {
    return outcomeOf(
        () ->
            users
                .root()
                .userRevokeRole(
                    AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build()));
  }

  private String revokeKey(String role, String key) {
    return outcomeOf(
        () ->
            users
                .root()
                .roleRevokePermission(
                    AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(copyFromUtf8(key))
                        .build()));
  }

  @Test
  void anybodyTurnsRolesOnOnceRootCanUndoIt() {
    AuthenticateRequest login = AuthenticateRequest.newBuilder().setName("root").build();
    AuthStatusRequest status = AuthStatusRequest.getDefaultInstance();
    assertThat(outcomeOf(() -> users.root().authenticate(login)))
        .isEqualTo(failed("authentication is not enabled"));
    assertThat(enable()).isEqualTo(failed("root user does not exist"));
    users
        .root()
        .userAdd(
            AuthUserAddRequest.newBuilder()
                .setName("root")
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .build());
    assertThat(enable()).isEqualTo(failed("root user does not have root role"));
    users.grantRole("root", "root");
    assertThat(enable()).as("root has only a certificate").contains("you could not undo it");
    users.giveToken("root");

    assertThat(enable()).isEqualTo(OK);
    assertThat(users.root().authStatus(status).getEnabled()).isTrue();
    assertThat(enable()).isEqualTo(NO_NAME);
    assertThat(deleteUser("root")).isEqualTo(INVALID_CHANGE);
    assertThat(deleteRole("root")).isEqualTo(INVALID_CHANGE);
    assertThat(revokeRole("root", "root")).isEqualTo(INVALID_CHANGE);

    users.root().authDisable(AuthDisableRequest.getDefaultInstance());
    assertThat(auth(node.channel()).authStatus(status).getEnabled()).isFalse();
    assertThat(deleteRole("root")).isEqualTo(OK);
    assertThat(rolesOf("root", "anybody")).isEmpty();
    assertThat(addRole("root")).isEqualTo(OK);
    assertThat(deleteUser("root")).isEqualTo(OK);
  }

  @Test
  void usersAndRolesComeAndGoWithTheErrorsOfEtcd() {
    enforce();
    Permission one = permission(READ, "a", "");
    users.add("ann", one);

    assertThat(users.root().userList(AuthUserListRequest.getDefaultInstance()).getUsersList())
        .containsExactly("ann", "root");
    assertThat(users.root().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList())
        .containsExactly("ann", "root");
    assertThat(permissionsOf("root", "root")).containsExactly(permission(READWRITE, "", "\0"));
    assertThat(outcomeOf(() -> users.add("ann"))).isEqualTo(failed("user name already exists"));
    assertThat(outcomeOf(() -> users.add(""))).isEqualTo(NO_NAME);
    assertThat(outcomeOf(() -> users.add("a b"))).contains("invalid principal name");
    assertThat(outcomeOf(() -> users.add("node/1"))).contains("belongs to a node");
    assertThat(addRole("ann")).isEqualTo(failed("role name already exists"));
    assertThat(addRole("")).isEqualTo("INVALID_ARGUMENT etcdserver: role name is empty");
    assertThat(outcomeOf(() -> users.grantRole("bob", "ann")))
        .isEqualTo(failed("user name not found"));
    assertThat(outcomeOf(() -> users.grantRole("ann", "x")))
        .isEqualTo(failed("role name not found"));
    assertThat(outcomeOf(() -> users.grant("x", one))).isEqualTo(failed("role name not found"));
    assertThat(outcomeOf(() -> users.grant("ann", permission(READ, "b", "a"))))
        .isEqualTo(INVALID_CHANGE);
    assertThat(revokeKey("ann", "b")).isEqualTo(failed("permission is not granted to the role"));
    assertThat(revokeKey("ann", "a")).isEqualTo(OK);
    assertThat(permissionsOf("ann", "root")).isEmpty();
    assertThat(revokeRole("ann", "ann")).isEqualTo(OK);
    assertThat(revokeRole("ann", "ann")).isEqualTo(failed("role is not granted to the user"));
    users.grantRole("ann", "ann");
    assertThat(deleteRole("ann")).isEqualTo(OK);
    assertThat(deleteRole("ann")).isEqualTo(failed("role name not found"));
    assertThat(rolesOf("ann", "root")).isEmpty();
    assertThat(deleteUser("ann")).isEqualTo(OK);
    assertThat(deleteUser("ann")).isEqualTo(failed("user name not found"));
  }

  @Test
  void aUserReadsItselfAndItsRolesAndChangesNothing() {
    enforce();
    Permission own = permission(READWRITE, "ann/", "ann0");
    users.add("ann", own);
    AuthGrpc.AuthBlockingStub ann = auth(as("ann", node.channel()));

    assertThat(rolesOf("ann", "ann")).containsExactly("ann");
    assertThat(permissionsOf("ann", "ann")).containsExactly(own);
    List<Runnable> forbidden =
        List.of(
            () -> rolesOf("root", "ann"),
            () -> rolesOf("nobody", "ann"),
            () -> permissionsOf("root", "ann"),
            () -> ann.userList(AuthUserListRequest.getDefaultInstance()),
            () -> ann.authDisable(AuthDisableRequest.getDefaultInstance()),
            () ->
                ann.roleGrantPermission(
                    AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("ann")
                        .setPerm(own)
                        .build()),
            () ->
                ann.userChangePassword(
                    AuthUserChangePasswordRequest.newBuilder()
                        .setName("ann")
                        .setPassword("p")
                        .build()));
    assertThat(forbidden.stream().map(TestUsers::outcomeOf)).containsOnly(DENIED);
  }

  @Test
  void concurrentGrantsToOneRoleAllStay() {
    addRole("app");
    List<Permission> all =
        IntStream.range(10, 22).mapToObj(i -> permission(READ, "k" + i, "")).toList();

    var stub = AuthGrpc.newFutureStub(node.channel());
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName("app");
    List<Future<?>> grants = new ArrayList<>();

    node.together(
        () ->
            all.forEach(each -> grants.add(stub.roleGrantPermission(grant.setPerm(each).build()))));
    grants.forEach(node::resultOf);

    assertThat(permissionsOf("app", "root")).isEqualTo(all);
  }
}
