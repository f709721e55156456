package dev.palisade.kv.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.AlarmAction;
import dev.palisade.proto.etcd.AlarmRequest;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.HashKVRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.Member;
import dev.palisade.proto.etcd.MemberAddRequest;
import dev.palisade.proto.etcd.MemberListRequest;
import dev.palisade.proto.etcd.MemberPromoteRequest;
import dev.palisade.proto.etcd.MemberRemoveRequest;
import dev.palisade.proto.etcd.MemberUpdateRequest;
import dev.palisade.proto.etcd.MoveLeaderRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.StatusRequest;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.runtime.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** etcd's calls for operators, through a follower. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdMembersTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final EtcdCluster cluster;

  EtcdMembersTest(@TempDir Path directory) throws IOException {
    cluster = new EtcdCluster(directory, 3, Map.of());
  }

  @AfterAll
  void stop() {
    cluster.close();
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
  void whatCannotBeDoneIsRefusedInWordsThatHelp() {
    var members = ClusterGrpc.newBlockingStub(cluster.channel());
    var node = MaintenanceGrpc.newBlockingStub(cluster.channel());

    assertThatThrownBy(() -> members.memberPromote(promotionOf(1)))
        .hasMessageEndingWith("etcdserver: can only promote a learner member");
    assertThatThrownBy(() -> members.memberPromote(promotionOf((1L << 32) + 1)))
        .hasMessageEndingWith("etcdserver: member not found");
    assertThatThrownBy(() -> members.memberAdd(MemberAddRequest.getDefaultInstance()))
        .hasMessage("INVALID_ARGUMENT: etcdserver: given member URLs are invalid");
    assertThatThrownBy(
            () ->
                members.memberUpdate(
                    MemberUpdateRequest.newBuilder()
                        .setID(1)
                        .addPeerURLs("http://127.0.0.1:1")
                        .build()))
        .hasMessageContaining("palisade member replace");
    assertThatThrownBy(() -> node.moveLeader(MoveLeaderRequest.getDefaultInstance()))
        .hasMessageEndingWith("etcdserver: bad leader transferee");
    assertThat(node.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()).isEmpty();
    assertThatThrownBy(
            () -> node.alarm(AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE).build()))
        .hasMessageContaining("palisade health");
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
  void nodesHaveTheSameHashAtOneRevisionAndAnotherAtTheNext() {
    put("a", 1 << 20); // The next key is on another page.
    long revision = put("b", 1);
    int hash = hashOf(cluster.nodes().follower(), revision);
    put("b", 2);

    for (NodeId id : cluster.nodes().running()) {
      eventually(() -> assertThat(hashOf(id, revision + 1)).isNotEqualTo(hash));
      assertThat(hashOf(id, revision)).isEqualTo(hash);
    }
  }

  private long put(String key, int valueBytes) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    put.setValue(ByteString.copyFrom(new byte[valueBytes]));
    return KVGrpc.newBlockingStub(cluster.channel()).put(put.build()).getHeader().getRevision();
  }

  private int hashOf(NodeId id, long revision) {
    return MaintenanceGrpc.newBlockingStub(cluster.channel(id))
        .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
        .getHash();
  }

  private static MemberPromoteRequest promotionOf(long id) {
    return MemberPromoteRequest.newBuilder().setID(id).build();
  }

  private static void eventually(Runnable assertion) {
    Awaitility.await().atMost(PATIENCE).ignoreExceptions().untilAsserted(assertion::run);
  }
}
