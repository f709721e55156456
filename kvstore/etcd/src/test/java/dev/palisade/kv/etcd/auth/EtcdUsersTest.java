package dev.palisade.kv.etcd.auth;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Rights;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.command.Command;
import dev.palisade.proto.etcd.Permission;
import dev.palisade.proto.etcd.StoredRole;
import dev.palisade.proto.etcd.StoredUser;
import dev.palisade.proto.etcd.UserAddOptions;
import dev.palisade.raft.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EtcdUsersTest {
  private static final String HASH = "$2a$10$" + "a".repeat(53);

  @Test
  void whatCameFromEtcdGoesBackUnchanged() {
    byte[] app =
        role(
            "app",
            permission(Permission.Type.READ, "a", "b"),
            permission(Permission.Type.READWRITE, "k", ""),
            permission(Permission.Type.WRITE, "o", "\0"));
    List<byte[]> users = List.of(user("agent", "", "app"), user("root", HASH, "app", "root"));
    EtcdUsers.Export back = EtcdUsers.of(new EtcdUsers(true, users, List.of(app)).toPolicy(), null);

    assertThat(back.losses()).isEmpty();
    assertThat(back.isRootLocked()).isFalse();
    assertThat(back.users().isEnabled()).isTrue();
    assertThat(back.users().users()).containsExactlyElementsOf(users);
    assertThat(back.users().roles())
        .containsExactly(app, role("root", permission(Permission.Type.READWRITE, "\0", "\0")));
  }

  @Test
  void permissionsAddUpAndAnEmptyKeyAllowsNothing() {
    byte[] app =
        role(
            "app",
            permission(Permission.Type.READWRITE, "", "\0"),
            permission(Permission.Type.READ, "a", "b"),
            permission(Permission.Type.WRITE, "a", "b"));
    Rights rights =
        new EtcdUsers(false, List.of(user("ann", HASH, "app", "gone")), List.of(app))
            .toPolicy()
            .rightsOf("ann");

    for (Verb verb : List.of(Verb.READ, Verb.WATCH, Verb.WRITE)) {
      assertThat(rights.allowsKeys(verb, Interval.of(new byte[] {'a'}))).isTrue();
      assertThat(rights.allowsKeys(verb, Interval.of(new byte[] {'b'}))).isFalse();
    }
    assertThat(rights.allows(Verb.LEASE)).isTrue();
  }

  @Test
  void whatCannotComeInIsRefusedByItsName() {
    Map.of(
            "a:b",
            user("a:b", HASH),
            "node/1",
            user("node/1", ""),
            "slow",
            user("slow", HASH.replace("$10$", "$31$")),
            "no user with the role root",
            user("root", "locked", "root"),
            "damaged",
            new byte[] {10, 9})
        .forEach(
            (words, row) ->
                assertThatIllegalArgumentException()
                    .isThrownBy(new EtcdUsers(true, List.of(row), List.of())::toPolicy)
                    .withMessageContaining(words));
  }

  @Test
  void otherPasswordsAreLockedAndAMereNamesakeDoesNotBecomeRoot() {
    Role operator = new Role("operator", Role.ROOT.rules());
    Principal ann =
        new Principal(
            "ann",
            List.of("operator"),
            List.of(new Credential.Password(2, 100_000, new byte[16], new byte[64])));
    Principal namesake = new Principal("root", List.of(), List.of(new Credential.Bcrypt(3, HASH)));
    Policy policy =
        new Policy(
            true,
            new TreeMap<>(Map.of("operator", operator)),
            new TreeMap<>(Map.of("ann", ann, "root", namesake)));

    EtcdUsers.Export locked = EtcdUsers.of(policy, null);
    assertThat(locked.isRootLocked()).isTrue();
    assertThat(locked.users().users())
        .containsExactly(user("ann", "locked", "operator", "root"), user("root", "locked", "root"));
    assertThat(String.join("\n", locked.losses()))
        .contains("'ann' is locked", "'root' is locked", "role 'operator'");

    EtcdUsers.Export opened = EtcdUsers.of(policy, HASH);
    assertThat(opened.isRootLocked()).isFalse();
    assertThat(opened.users().users().getLast()).isEqualTo(user("root", HASH, "root"));
  }

  @Test
  void anOlderNodeGetsNoHashOfBcrypt() {
    var add = new Command.AddCredential("ann", new Credential.Bcrypt(0, HASH));
    assertThat(List.<Command>of(add, new Command.ChangeAccessIf(1, add, "")))
        .map(Command::featureLevel)
        .containsOnly(FeatureLevel.IN_PLACE);
  }

  private static byte[] user(String name, String hash, String... roles) {
    return StoredUser.newBuilder()
        .setName(copyFromUtf8(name))
        .setPassword(copyFromUtf8(hash))
        .addAllRoles(List.of(roles))
        .setOptions(UserAddOptions.newBuilder().setNoPassword(hash.isEmpty()))
        .build()
        .toByteArray();
  }

  private static byte[] role(String name, Permission... permissions) {
    return StoredRole.newBuilder()
        .setName(copyFromUtf8(name))
        .addAllPermissions(List.of(permissions))
        .build()
        .toByteArray();
  }

  private static Permission permission(Permission.Type type, String key, String end) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(copyFromUtf8(key))
        .setRangeEnd(copyFromUtf8(end))
        .build();
  }
}
