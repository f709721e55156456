package dev.palisade.kv.server.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.server.etcd.EtcdUsers.permission;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.etcd.AuthEnableRequest;
import dev.palisade.proto.etcd.AuthRoleRevokePermissionRequest;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.LeaderRequest;
import dev.palisade.proto.etcd.LeaderResponse;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.proto.etcd.LockResponse;
import dev.palisade.proto.etcd.Permission;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import io.grpc.Channel;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches, locks and elections of etcd's clients have their caller's rights, and lose them too. */
class EtcdWaitingRightsTest {
  private static final String DENIED =
      "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

  @Test
  void callsThatWaitNeedTheRightToTheirKeysAsLongAsTheyLast(@TempDir Path directory)
      throws Exception {
    try (EtcdCluster cluster = EtcdCluster.ofOne(directory)) {
      EtcdUsers users = new EtcdUsers(cluster);
      users.add("root");
      users.grantRole("root", "root");
      users.add("app", permission(Permission.Type.READWRITE, "app/", "app0"));
      EtcdUsers.auth(cluster.channel()).authEnable(AuthEnableRequest.getDefaultInstance());
      Channel app = EtcdUsers.as("app", cluster.channel());

      assertThat(lock(app, "other").end().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
      assertThat(observe(app, "other").end().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
      EtcdAnswers<WatchRequest, WatchResponse> watches = new EtcdAnswers<>();
      var _ = WatchGrpc.newStub(app).watch(watches);
      watches.send(watchOf("other"));
      watches.send(watchOf("app/"));
      assertThat(watches.next())
          .returns(-1L, WatchResponse::getWatchId)
          .returns(true, WatchResponse::getCreated)
          .returns(DENIED, WatchResponse::getCancelReason);
      assertThat(watches.next().getWatchId()).isZero();

      LockResponse held = lock(app, "app/job").next();
      assertThat(watches.next().getEventsCount()).as("the holder's key").isOne();
      var waiting = lock(app, "app/job");
      assertThat(watches.next().getEventsCount()).as("the waiter's key").isOne();
      var observing = observe(app, "app/job");
      observing.next();

      users
          .root()
          .roleRevokePermission(
              AuthRoleRevokePermissionRequest.newBuilder()
                  .setRole("app")
                  .setKey(copyFromUtf8("app/"))
                  .setRangeEnd(copyFromUtf8("app0"))
                  .build());

      assertThat(watches.next())
          .returns(0L, WatchResponse::getWatchId)
          .returns(true, WatchResponse::getCanceled)
          .returns(DENIED, WatchResponse::getCancelReason);
      assertThat(waiting.end().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
      assertThat(observing.end().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
      var asRoot = KVGrpc.newBlockingStub(EtcdUsers.as("root", cluster.channel()));
      RangeRequest queue =
          RangeRequest.newBuilder()
              .setKey(copyFromUtf8("app/job/"))
              .setRangeEnd(copyFromUtf8("app/job0"))
              .build();
      Awaitility.await("only the holder's key stays")
          .atMost(Duration.ofSeconds(60))
          .until(
              () -> asRoot.range(queue).getKvsList().stream().map(KeyValue::getKey).toList(),
              List.of(held.getKey())::equals);
    }
  }

  private static WatchRequest watchOf(String prefix) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(copyFromUtf8(prefix))
                .setRangeEnd(copyFromUtf8(prefix + "~")))
        .build();
  }

  private static EtcdAnswers<LockRequest, LockResponse> lock(Channel channel, String name) {
    EtcdAnswers<LockRequest, LockResponse> answers = new EtcdAnswers<>();
    LockGrpc.newStub(channel)
        .lock(LockRequest.newBuilder().setName(copyFromUtf8(name)).build(), answers);
    return answers;
  }

  private static EtcdAnswers<LeaderRequest, LeaderResponse> observe(Channel channel, String name) {
    EtcdAnswers<LeaderRequest, LeaderResponse> answers = new EtcdAnswers<>();
    ElectionGrpc.newStub(channel)
        .observe(LeaderRequest.newBuilder().setName(copyFromUtf8(name)).build(), answers);
    return answers;
  }
}
