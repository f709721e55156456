package dev.palisade.kv.edge.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.admission.DiskBudget;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.admission.StateBudget;
import dev.palisade.kv.edge.forward.ThreeNodes.Node;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The disks of a majority decide whether the cluster takes puts. */
class PeerSpaceTest {
  private final ThreeNodes cluster = new ThreeNodes(FeatureLevel.newest());
  private final Node leader = cluster.leader();
  private final Node first = cluster.followers().getFirst();
  private final Node second = cluster.followers().getLast();

  @Test
  void oneFullDiskOfThreeStopsNoPut() {
    look(3, first);
    assertThat(put().hasPut()).isTrue();

    look(12, leader);
    assertThat(cluster.leader()).isNotSameAs(leader);
    assertThat(put().hasPut()).isTrue();
  }

  @Test
  void aLeaderDoesNotFillTheDisksThatItsQuorumNeeds() {
    look(2, first, second);
    assertThat(WireErrors.isOutOfSpace(put().getError())).isTrue();

    look(2, first);
    second.isUp = false;
    assertThat(put().hasPut()).isTrue();
    look(10, first);
    assertThat(put().hasPut()).as("it may be merely slow").isTrue();
    look(21, first);
    assertThat(WireErrors.isOutOfSpace(put().getError())).isTrue();

    cluster.copies = _ -> 0;
    look(12);
    assertThat(put().hasPut()).as("a notice expires").isTrue();
  }

  @Test
  void aFullLeaderStaysIfNoMajorityHasRoom() {
    long term = leader.leadership.term();
    look(15, leader, first);
    assertThat(leader.leadership.term()).isEqualTo(term);
    assertThat(WireErrors.isOutOfSpace(put().getError())).isTrue();
  }

  @Test
  void theLeaderKnowsWhileAnyFollowerLacksRoomForTheHistory() {
    look(2, first);
    assertThat(leader.edge.space().cutsHistoryForPeer()).isTrue();

    look(2);
    assertThat(leader.edge.space().cutsHistoryForPeer()).isFalse();
  }

  private void look(int times, Node... full) {
    for (int i = 0; i < times; i++) {
      for (Node node : cluster.nodes) {
        long freeBytes = List.of(full).contains(node) ? 200L << 20 : 5L << 30;
        DiskBudget disk = new DiskBudget(200L << 30, freeBytes, 64 << 20, 0, 0);
        node.edge.space().observe(new Space.Measurement(disk, StateBudget.NONE));
        node.edge.peerSpace().look();
      }
      cluster.pass(500);
    }
  }

  private Result put() {
    return cluster.leader().call(TestClient.put(1, "k", "v")).result();
  }
}
