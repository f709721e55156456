package dev.palisade.kv.migration.rules;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import dev.palisade.kv.etcd.auth.EtcdUsers;
import dev.palisade.kv.state.ForeignState;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.etcd.StoredRole;
import dev.palisade.proto.etcd.StoredUser;
import dev.palisade.proto.etcd.UserAddOptions;
import dev.palisade.proto.etcd.log.LoggedRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The user 'app' may write the keys from 'a' up to 'b'. */
class LogReplayTest {
  private static final String APP = "header {user: 'app' auth_revision: 7} ";
  private static final String ROOT = "header {user: 'root' auth_revision: 7} ";

  private final KvStateMachine state;
  private final LogReplay replay;

  LogReplayTest() throws Exception {
    MemoryStore store = new MemoryStore();
    ForeignState empty = new ForeignState(store, 0, 1);
    byte[] role =
        TextFormat.parse(
                "name: 'app' permissions {permType: WRITE key: 'a' range_end: 'b'}",
                StoredRole.class)
            .toByteArray();
    empty.access(new EtcdUsers(true, List.of(user("app"), user("root")), List.of(role)).toPolicy());
    empty.finish();
    state = new KvStateMachine(store);
    replay = new LogReplay(state, 7, List.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put {key: 'a'}",
        "header {user: 'root' auth_revision: 6} put {key: 'a'}",
        APP + "put {key: 'b'}",
        APP + "put {key: 'a' prev_kv: true}",
        APP + "put {key: 'a' lease: 1}",
        APP + "revoke {ID: 1}",
        APP + "delete {key: 'a' range_end: 'c'}",
        APP + "txn {compare {key: 'a'} success {request_put {key: 'a'}}}",
        APP + "txn {success {request_put {key: 'a'}} failure {request_put {key: 'b'}}}",
        ROOT + "put {key: 'a' lease: 2}",
        ROOT + "put {key: 'a' ignore_value: true}",
        ROOT + "grant {ID: 1 TTL: 5}",
        ROOT + "compaction {revision: 9}",
        ROOT + "enable_auth: ''"
      })
  void whatEtcdRefusedChangesNothing(String request) throws Exception {
    apply(ROOT + "grant {ID: 1 TTL: 60}", ROOT + "put {key: 'b' lease: 1}", request);

    assertThat(state.revision()).isEqualTo(2);
    assertThat(state.compactedRevision()).isZero();
    assertThat(state.ownership().lease(1).ttlMillis()).isEqualTo(60_000);
  }

  @Test
  void withoutSpaceOnlyDeletionsCount() throws Exception {
    apply(
        APP + "put {key: 'a'}",
        "alarm {action: ACTIVATE alarm: NOSPACE}",
        APP + "put {key: 'a'}",
        APP + "delete {key: 'a'}");
    assertThat(state.revision()).isEqualTo(3);

    apply("alarm {action: DEACTIVATE alarm: NOSPACE}", APP + "put {key: 'a'}");
    assertThat(state.revision()).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        APP + "txn {success {request_txn {success {request_put {key: 'b'}}}}}",
        APP + "txn {success {request_put {key: 'a'}} success {request_range {key: 'b'}}}",
        ROOT
            + "txn {success {request_put {key: 'a'}} success {request_range {key: 'a' revision: 9}}}",
        ROOT + "put {key: 'palisade/fences/job'}"
      })
  void anUncertainOutcomeIsNeverGuessed(String request) {
    assertThatThrownBy(() -> apply(request)).isInstanceOf(LogReplay.UncertainException.class);
  }

  @Test
  void aWriteBeyondALimitIsNotDroppedSilently() {
    assertThatThrownBy(() -> apply(ROOT + "put {key: '" + "k".repeat(5_000) + "'}"))
        .isInstanceOf(LogReplay.UncertainException.class);
  }

  @Test
  void aLoginIsSkippedButANewUserIsNot() throws Exception {
    replay.apply(withField(1012));
    assertThatThrownBy(() -> replay.apply(withField(1100))).hasMessageContaining("changes users");
  }

  private void apply(String... requests) throws Exception {
    for (String each : requests) {
      replay.apply(TextFormat.parse(each, LoggedRequest.class));
    }
  }

  private static LoggedRequest withField(int number) {
    return LoggedRequest.newBuilder()
        .setUnknownFields(
            UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(number, ByteString.EMPTY)
                .build())
        .build();
  }

  private static byte[] user(String name) {
    return StoredUser.newBuilder()
        .setName(copyFromUtf8(name))
        .addRoles(name)
        .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
        .build()
        .toByteArray();
  }
}
