package dev.palisade.kv.edge.forward;

import static dev.palisade.kv.edge.TestClient.get;
import static dev.palisade.kv.edge.TestClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.forward.ThreeNodes.Node;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.raft.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What piles up at a follower whose disk hangs has a limit, and drains. */
class HungFollowerTest {
  private final ThreeNodes cluster = new ThreeNodes(FeatureLevel.newest(), OneNode.settings(8, 8));
  private final Node hung = cluster.followers().getFirst();

  @Test
  @Tag("long")
  void newLeadersAddNoEntriesBeyondItsLimit() {
    long before = hung.replica.status().lastIndex();
    hung.syncs = false;
    for (int i = 0; i < 14; i++) {
      assertThat(cluster.leader().call(put(1, "a", "v".repeat(1 << 20))).result().hasPut())
          .isTrue();
      cluster.pass(20);
    }

    for (int i = 0; i < 5; i++) {
      Node next = cluster.followers().stream().filter(each -> each != hung).findAny().orElseThrow();
      cluster.leader().replica.transfer(next.id, (_, _) -> {});
      cluster.until(next.leadership::isHere);
      cluster.pass(200);
    }

    assertThat(hung.replica.status().lastIndex() - before).as("entries of 1 MiB").isEqualTo(9);
    hung.syncs = true;
    cluster.until(() -> hung.state().appliedIndex() == cluster.leader().state().appliedIndex());
  }

  @Test
  void lateReadsKeepTheirRoomUntilItDropsThem() {
    hung.syncs = false;
    cluster.leader().call(put(1, "a", "1")).result();

    List<ErrorCode> errors = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      errors.add(hung.call(get(1, "a").setTimeoutMillis(20)).result().getError().getCode());
    }

    assertThat(errors.subList(0, 10)).containsOnly(ErrorCode.DEADLINE);
    assertThat(errors.subList(10, 12)).containsOnly(ErrorCode.OVERLOADED);
    hung.applierSignals = 0;
    hung.call(get(1, "a"));
    assertThat(hung.applierSignals).as("a refusal asks for the turn that drops them").isOne();
    cluster.until(() -> hung.edge.figures().operations().used() == 0);
  }
}
