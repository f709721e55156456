package dev.palisade.kv.etcd.cluster;

import static dev.palisade.kv.etcd.EtcdRequests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.proto.etcd.AlarmAction;
import dev.palisade.proto.etcd.AlarmRequest;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.HashKVRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.MemberAddRequest;
import dev.palisade.proto.etcd.MemberPromoteRequest;
import dev.palisade.proto.etcd.MoveLeaderRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** etcd's calls for operators. {@code EtcdServicesTest} has those that need several nodes. */
class EtcdMembersTest {
  private final OneEtcdNode node = new OneEtcdNode();

  @Test
  void whatCannotBeDoneIsRefusedInWordsThatHelp() {
    var members = ClusterGrpc.newBlockingStub(node.channel());
    var maintenance = MaintenanceGrpc.newBlockingStub(node.channel());

    assertThatThrownBy(() -> members.memberPromote(promotionOf(1)))
        .hasMessageEndingWith("etcdserver: can only promote a learner member");
    assertThatThrownBy(() -> members.memberPromote(promotionOf((1L << 32) + 1)))
        .hasMessageEndingWith("etcdserver: member not found");
    assertThatThrownBy(() -> members.memberAdd(MemberAddRequest.getDefaultInstance()))
        .hasMessage("INVALID_ARGUMENT: etcdserver: given member URLs are invalid");
    assertThatThrownBy(() -> maintenance.moveLeader(MoveLeaderRequest.getDefaultInstance()))
        .hasMessageEndingWith("etcdserver: bad leader transferee");
    assertThat(maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()).isEmpty();
    assertThatThrownBy(
            () ->
                maintenance.alarm(
                    AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE).build()))
        .hasMessageContaining("palisade health");
  }

  @Test
  void nodesHaveTheSameHashAtOneRevisionAndAnotherAtTheNext() {
    OneEtcdNode ahead = new OneEtcdNode();
    long revision = 0;
    for (OneEtcdNode each : List.of(node, ahead)) {
      write(each, "a", 1 << 20); // The next key is on another page.
      revision = write(each, "b", 1);
    }
    write(ahead, "b", 2);

    assertThat(hashOf(node, revision))
        .isEqualTo(hashOf(ahead, revision))
        .isNotEqualTo(hashOf(ahead, revision + 1));
  }

  @Test
  void anEmptyStoreHasAHash() {
    assertThat(hashOf(node, 0)).isNotZero();
  }

  private static long write(OneEtcdNode to, String key, int valueBytes) {
    return KVGrpc.newBlockingStub(to.channel())
        .put(put(key, "v".repeat(valueBytes)).build())
        .getHeader()
        .getRevision();
  }

  private static int hashOf(OneEtcdNode at, long revision) {
    return MaintenanceGrpc.newBlockingStub(at.channel())
        .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
        .getHash();
  }

  private static MemberPromoteRequest promotionOf(long id) {
    return MemberPromoteRequest.newBuilder().setID(id).build();
  }
}
