package dev.palisade.kv.etcd.auth;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.etcd.TestUsers.permission;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.etcd.EtcdAnswers;
import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.kv.etcd.TestUsers;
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
import org.junit.jupiter.api.Test;

/** Watches, locks and elections of etcd's clients have their caller's rights, and lose them too. */
class EtcdWaitingRightsTest {
  private static final String DENIED =
      "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

  private final OneEtcdNode node = new OneEtcdNode();

  @Test
  void callsThatWaitNeedTheRightToTheirKeysAsLongAsTheyLast() {
    TestUsers users = node.users();
    users.add("root");
    users.grantRole("root", "root");
    users.add("app", permission(Permission.Type.READWRITE, "app/", "app0"));
    TestUsers.auth(node.channel()).authEnable(AuthEnableRequest.getDefaultInstance());
    Channel app = TestUsers.as("app", node.channel());

    assertThat(lock(app, "other").end().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
    assertThat(observe(app, "other").end().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
    EtcdAnswers<WatchRequest, WatchResponse> watches = node.answers();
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
    var asRoot = KVGrpc.newBlockingStub(TestUsers.as("root", node.channel()));
    RangeRequest queue =
        RangeRequest.newBuilder()
            .setKey(copyFromUtf8("app/job/"))
            .setRangeEnd(copyFromUtf8("app/job0"))
            .build();
    assertThat(asRoot.range(queue).getKvsList())
        .extracting(KeyValue::getKey)
        .containsExactly(held.getKey());
  }

  private static WatchRequest watchOf(String prefix) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(copyFromUtf8(prefix))
                .setRangeEnd(copyFromUtf8(prefix + "~")))
        .build();
  }

  private EtcdAnswers<LockRequest, LockResponse> lock(Channel channel, String name) {
    EtcdAnswers<LockRequest, LockResponse> answers = node.answers();
    LockGrpc.newStub(channel)
        .lock(LockRequest.newBuilder().setName(copyFromUtf8(name)).build(), answers);
    return answers;
  }

  private EtcdAnswers<LeaderRequest, LeaderResponse> observe(Channel channel, String name) {
    EtcdAnswers<LeaderRequest, LeaderResponse> answers = node.answers();
    ElectionGrpc.newStub(channel)
        .observe(LeaderRequest.newBuilder().setName(copyFromUtf8(name)).build(), answers);
    return answers;
  }
}
