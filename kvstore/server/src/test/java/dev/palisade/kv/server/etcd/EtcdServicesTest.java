package dev.palisade.kv.server.etcd;

import static dev.palisade.kv.etcd.EtcdRequests.below;
import static dev.palisade.kv.etcd.EtcdRequests.bytes;
import static dev.palisade.kv.etcd.EtcdRequests.delete;
import static dev.palisade.kv.etcd.EtcdRequests.errorOf;
import static dev.palisade.kv.etcd.EtcdRequests.get;
import static dev.palisade.kv.etcd.EtcdRequests.modifiedAt;
import static dev.palisade.kv.etcd.EtcdRequests.op;
import static dev.palisade.kv.etcd.EtcdRequests.put;
import static dev.palisade.kv.etcd.EtcdRequests.txn;
import static dev.palisade.kv.server.etcd.EtcdCalls.grant;
import static dev.palisade.kv.server.etcd.EtcdCalls.lock;
import static dev.palisade.kv.server.etcd.EtcdCalls.prefix;
import static dev.palisade.kv.server.etcd.EtcdCalls.watch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.TestUsers;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaderRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.Member;
import dev.palisade.proto.etcd.MemberListRequest;
import dev.palisade.proto.etcd.MemberPromoteRequest;
import dev.palisade.proto.etcd.MemberRemoveRequest;
import dev.palisade.proto.etcd.MemberUpdateRequest;
import dev.palisade.proto.etcd.MoveLeaderRequest;
import dev.palisade.proto.etcd.RangeRequest.SortTarget;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.ResponseOp;
import dev.palisade.proto.etcd.StatusRequest;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each service of etcd's API on three real nodes, through a follower. The tests beside the services
 * have their rules.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdServicesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final EtcdCluster cluster;
  private final Channel follower;
  private final KVGrpc.KVBlockingStub kv;

  EtcdServicesTest(@TempDir Path directory) throws IOException {
    cluster = new EtcdCluster(directory, 3, Map.of("max-request-bytes", "10485760"));
    follower = cluster.channel(new NodeId(1));
    kv = KVGrpc.newBlockingStub(follower);
  }

  @AfterAll
  void stop() {
    cluster.close();
    assertThat(cluster.nodes().halts).isEmpty();
  }

  @Test
  void everyNodeLearnsTheUrlsOfAllMembers() {
    List<NodeId> nodes = cluster.nodes().running();
    List<String> urls = nodes.stream().map(id -> "http://" + cluster.endpoint(id)).toList();

    for (NodeId id : nodes) {
      var members = ClusterGrpc.newBlockingStub(cluster.channel(id));
      MemberListRequest current = MemberListRequest.newBuilder().setLinearizable(true).build();
      eventually(
          () ->
              assertThat(members.memberList(current).getMembersList())
                  .flatExtracting(Member::getClientURLsList)
                  .isEqualTo(urls));
    }
  }

  @Test
  void aLearnerThatIsBehindIsNotPromotedAndCanBeRemoved() throws IOException {
    ChangeMembershipRequest.Builder add = ChangeMembershipRequest.newBuilder();
    add.addAddBuilder()
        .setNode(9)
        .setPeerEndpoint("127.0.0.1:" + LoopbackPorts.next())
        .setClientEndpoint("127.0.0.1:" + LoopbackPorts.next());
    cluster.nodes().atLeader(id -> cluster.nodes().node(id).changeMembership(add.build()));
    var members = ClusterGrpc.newBlockingStub(cluster.channel());
    MemberRemoveRequest remove = MemberRemoveRequest.newBuilder().setID(9).build();

    assertThatThrownBy(() -> members.memberPromote(promotionOf(9)))
        .hasMessageEndingWith("can only promote a learner member which is in sync with leader");
    assertThat(members.memberRemove(remove).getMembersList())
        .extracting(Member::getID)
        .containsExactly(1L, 2L, 3L);
    assertThatThrownBy(() -> members.memberRemove(remove))
        .hasMessage("NOT_FOUND: etcdserver: member not found");
  }

  @Test
  void aFollowerMovesTheLeader() {
    NodeId target = new NodeId(cluster.nodes().leader().value() == 2 ? 3 : 2);
    var first = MaintenanceGrpc.newBlockingStub(cluster.channel(new NodeId(1)));

    first.moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target.value()).build());

    for (NodeId id : cluster.nodes().running()) {
      var node = MaintenanceGrpc.newBlockingStub(cluster.channel(id));
      eventually(
          () ->
              assertThat(node.status(StatusRequest.getDefaultInstance()).getLeader())
                  .isEqualTo(target.value()));
    }
  }

  @Test
  void aMemberWithoutANameKeepsItsAddress() {
    var members = ClusterGrpc.newBlockingStub(follower);

    assertThatThrownBy(
            () ->
                members.memberUpdate(
                    MemberUpdateRequest.newBuilder()
                        .setID(1)
                        .addPeerURLs("http://127.0.0.1:1")
                        .build()))
        .hasMessageContaining("palisade member replace");
  }

  @Test
  void aLockPassesOnWhenItsLeaseEndsAndSkipsAWaiterThatHasGone() {
    LongStream.of(1, 2, 3).forEach(id -> grant(follower, id));
    try (var queue = watch(follower, prefix("job"))) {
      lock(follower, "job", 1).next();
      assertThat(queue.next().getEvents(0).getKv().getLease()).isOne();
      try (var _ = lock(follower, "job", 2)) {
        assertThat(queue.next().getEvents(0).getKv().getLease()).isEqualTo(2);
      }
      assertThat(queue.next().getEvents(0).getType()).isEqualTo(Event.EventType.DELETE);
      var staying = lock(follower, "job", 3);
      assertThat(queue.next().getEvents(0).getKv().getLease()).isEqualTo(3);

      revoke(follower, 1);

      assertThat(staying.next().getKey()).isEqualTo(bytes("job/3"));
    }
    LeaderRequest name = LeaderRequest.newBuilder().setName(bytes("job")).build();
    assertThat(ElectionGrpc.newBlockingStub(follower).leader(name).getKv().getLease()).isEqualTo(3);
  }

  @Test
  void aRevokeNeedsTheTokenInItsHeaderToBeLive() {
    Channel stale = TestUsers.withHeader("palisade-fence", "shard=" + take("shard"), follower);
    Channel live = TestUsers.withHeader("palisade-fence", "shard=" + take("shard"), follower);
    kv.put(put("leased", "").setLease(grant(follower, 9)).build());

    assertThat(errorOf(() -> revoke(stale, 9))).startsWith("FAILED_PRECONDITION palisade: fenced");
    assertThat(kv.range(get("leased").build()).getCount()).isOne();
    revoke(live, 9);
    assertThat(kv.range(get("leased").build()).getCount()).isZero();
  }

  @Test
  void aWriteWithItsReleaseSucceedsOnceThoughEveryNodeGetsIt() {
    String fence = "palisade/fences/once";
    TxnRequest finish =
        txn(op(put("once", "")), op(delete(fence)))
            .addCompare(modifiedAt(fence, take("once")))
            .build();

    var answers =
        IntStream.range(0, 21)
            .mapToObj(i -> KVGrpc.newFutureStub(cluster.channel(new NodeId(1 + i % 3))).txn(finish))
            .toList();

    assertThat(answers).filteredOn(each -> Futures.getUnchecked(each).getSucceeded()).hasSize(1);
    assertThat(kv.range(get("once").build()).getKvs(0).getVersion()).isOne();
  }

  @Test
  void aForwardedTransactionAnswersInPiecesWhatEachStepSaw() {
    ByteString old = bytes("v".repeat(1_000_000));
    kv.put(put("steps/a", "").setValue(old).build());
    var steps =
        txn()
            .addAllSuccess(Collections.nCopies(4, op(below("steps"))))
            .addSuccess(op(put("steps/a", "new").setPrevKv(true)))
            .addSuccess(op(txn(op(below("steps")))));

    List<ResponseOp> answers = kv.txn(steps.build()).getResponsesList();

    assertThat(answers.subList(0, 4))
        .extracting(each -> each.getResponseRange().getKvs(0).getValue().equals(old))
        .containsOnly(true);
    assertThat(answers.get(4).getResponsePut().getPrevKv().getValue().equals(old)).isTrue();
    assertThat(
            answers.get(5).getResponseTxn().getResponses(0).getResponseRange().getKvs(0).getValue())
        .isEqualTo(bytes("new"));
  }

  @Test
  @Tag("long")
  void theLargestValueComesBackInEveryWay() {
    String value = "v".repeat(10_400_000);
    kv.put(put("largest/a", value).build());
    RangeResponse.Builder streamed = RangeResponse.newBuilder();
    kv.rangeStream(below("largest").build())
        .forEachRemaining(piece -> streamed.mergeFrom(piece.getRangeResponse()));

    var found =
        List.of(
            kv.range(get("largest/a").build()).getKvs(0),
            streamed.getKvs(0),
            kv.range(below("largest").setSortTarget(SortTarget.VALUE).build()).getKvs(0),
            kv.put(put("largest/a", "").setIgnoreValue(true).setPrevKv(true).build()).getPrevKv(),
            kv.deleteRange(delete("largest/a").setPrevKv(true).build()).getPrevKvs(0));

    assertThat(found).extracting(pair -> pair.getValue().equals(bytes(value))).containsOnly(true);
  }

  private long take(String fence) {
    return kv.put(put("palisade/fences/" + fence, "").build()).getHeader().getRevision();
  }

  private static void revoke(Channel channel, long lease) {
    LeaseGrpc.newBlockingStub(channel)
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  private static MemberPromoteRequest promotionOf(long id) {
    return MemberPromoteRequest.newBuilder().setID(id).build();
  }

  private static void eventually(Runnable assertion) {
    Awaitility.await().atMost(PATIENCE).ignoreExceptions().untilAsserted(assertion::run);
  }
}
