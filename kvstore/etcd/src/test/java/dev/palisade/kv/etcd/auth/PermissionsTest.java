package dev.palisade.kv.etcd.auth;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.proto.etcd.Permission.Type.READ;
import static dev.palisade.proto.etcd.Permission.Type.READWRITE;
import static dev.palisade.proto.etcd.Permission.Type.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.etcd.Permission;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.AccessRule;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PermissionsTest {
  private static final AccessRole EMPTY = AccessRole.newBuilder().setName("app").build();

  private static AccessRange range(String key, String end) {
    return Objects.requireNonNull(Permissions.keysOf(copyFromUtf8(key), copyFromUtf8(end)));
  }

  private static Permission permission(Permission.Type type, String key, String end) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(copyFromUtf8(key))
        .setRangeEnd(copyFromUtf8(end))
        .build();
  }

  private static AccessRule.Builder rule(String... verbs) {
    return AccessRule.newBuilder().addAllVerbs(List.of(verbs));
  }

  private static AccessRule ruleFor(Permission.Type type, String key, String end) {
    return Permissions.granted(EMPTY, type, range(key, end)).getRules(0);
  }

  @Test
  void everyPermissionComesBackAsItWasGrantedAndLeavesNothingWhenItIsRevoked() {
    String[][] ranges = {
      {"a", ""}, {"a", "b"}, {"a", "\0"}, {"\0", "\0"}, {"", "\0"}, {"palisade/fences/x", ""}
    };
    for (Permission.Type type : List.of(READ, WRITE, READWRITE)) {
      for (String[] keys : ranges) {
        AccessRole role = Permissions.granted(EMPTY, type, range(keys[0], keys[1]));

        assertThat(Permissions.of(role)).containsExactly(permission(type, keys[0], keys[1]));
        assertThat(Permissions.revoked(role, range(keys[0], keys[1]))).isEqualTo(EMPTY);
      }
    }
  }

  @Test
  void aGrantReplacesThePermissionOnTheSameKeysAndNoOther() {
    AccessRole role = Permissions.granted(EMPTY, READWRITE, range("b", "c"));
    role = Permissions.granted(role, WRITE, range("a", "c"));
    role = Permissions.granted(role, READ, range("b", "c"));

    assertThat(Permissions.of(role))
        .containsExactly(permission(WRITE, "a", "c"), permission(READ, "b", "c"));
    assertThat(Permissions.revoked(role, range("b", ""))).isEqualTo(role);
  }

  @Test
  void aRangeWithoutKeysIsNoPermission() {
    for (String[] keys : new String[][] {{"", ""}, {"b", "a"}, {"a", "a"}}) {
      assertThat(Permissions.keysOf(copyFromUtf8(keys[0]), copyFromUtf8(keys[1]))).isNull();
    }
  }

  @Test
  void readingIncludesWatchingAndOrdinaryKeysGiveNoFences() {
    assertThat(ruleFor(READ, "a", "b"))
        .isEqualTo(rule("read", "watch").setKeys(range("a", "b")).build());
    assertThat(ruleFor(WRITE, "a", "b")).isEqualTo(rule("write").setKeys(range("a", "b")).build());
    assertThat(ruleFor(WRITE, "a", "palisade/fences/").hasFences()).isFalse();
    assertThat(ruleFor(WRITE, "palisade/fences0", "\0").hasFences()).isFalse();
  }

  @Test
  void theKeysOfFencesGiveExactlyThoseFences() {
    AccessRule one = ruleFor(WRITE, "palisade/fences/db", "");

    assertThat(one.getFences()).isEqualTo(range("db", ""));
    assertThat(one.getVerbsList()).containsExactly("write", "fence.grant", "fence.release");
    assertThat(ruleFor(READ, "palisade/fences/db", "").getVerbsList())
        .containsExactly("read", "watch");
    assertThat(ruleFor(READ, "palisade/fences/a/", "palisade/fences/a0").getFences())
        .isEqualTo(range("a/", "a0"));
    assertThat(ruleFor(READ, "a", "palisade/fences/m").getFences()).isEqualTo(range("", "m"));
    assertThat(ruleFor(READ, "palisade/fences/m", "z").getFences()).isEqualTo(range("m", "\0"));
    assertThat(ruleFor(READ, "\0", "\0").getFences()).isEqualTo(range("", "\0"));
  }

  @Test
  void whatOnlyPalisadeHasSurvivesARevocation() {
    AccessRange jobs = range("jobs/", "jobs0");
    AccessRule watching = rule("watch").setKeys(jobs).build();
    AccessRole role =
        EMPTY.toBuilder()
            .addRules(rule("read", "lease", "fence.grant", "protect").setKeys(jobs).setFences(jobs))
            .addRules(rule("write").setKeys(jobs))
            .addRules(watching)
            .addRules(rule("member"))
            .build();

    assertThat(Permissions.of(role)).containsExactly(permission(READWRITE, "jobs/", "jobs0"));
    assertThat(Permissions.revoked(role, jobs).getRulesList())
        .containsExactly(
            rule("lease", "protect").setKeys(jobs).build(),
            rule("read", "fence.grant").setFences(jobs).build(),
            watching,
            rule("member").build());
  }
}
