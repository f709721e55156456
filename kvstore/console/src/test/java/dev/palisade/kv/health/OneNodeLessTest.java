package dev.palisade.kv.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.health.OneNodeLess.Load;
import java.util.List;
import org.junit.jupiter.api.Test;

class OneNodeLessTest {
  private static final Load IDLE = idle(3);

  private static Load idle(int node) {
    return new Load(node, 0.1, 0.1, 0.05);
  }

  @Test
  void aClusterWithEnoughRoomGetsNoWarning() {
    List<Load> loads = List.of(new Load(1, 0.6, 0.5, 0.6), new Load(2, 0.3, 0.4, 0.1), IDLE);

    assertThat(OneNodeLess.warning(3, loads)).isEmpty();
  }

  @Test
  void theClientsOfANodeMustFitOnAnother() {
    List<Load> loads =
        List.of(
            new Load(1, 0.5, 0.1, 0.5), new Load(2, 0.5, 0.1, 0.45), new Load(3, 0.5, 0.1, 0.42));

    assertThat(OneNodeLess.warning(3, loads))
        .contains(
            "one node less would not hold this load: with the clients of n1, n3 would be 92 % busy"
                + " serving them");
  }

  /** While all nodes run, a slow one delays nobody. */
  @Test
  void aNodeThatIsBusyWithReplicationMayBeTheOneThatCommitsNeed() {
    List<Load> loads = List.of(new Load(1, 0.2, 0.3, 0.2), new Load(2, 0.2, 0.95, 0), IDLE);

    assertThat(OneNodeLess.warning(3, loads))
        .contains(
            "one node less would not hold this load: without n1, each commit needs n2, which is"
                + " 95 % busy with replication");
    assertThat(OneNodeLess.warning(5, List.of(loads.get(0), loads.get(1), IDLE, idle(4), idle(5))))
        .as("three others are fast enough")
        .isEmpty();
  }

  @Test
  void processorsThatAreAllBusyHaveNoRoomForMore() {
    Load first = new Load(1, 0.95, 0.1, 0.1);
    Load second = new Load(2, 0.95, 0.1, 0.1);

    assertThat(OneNodeLess.warning(3, List.of(first, second, new Load(3, 0.95, 0.1, 0.1))))
        .hasValueSatisfying(why -> assertThat(why).contains("the most processor time left"));
    assertThat(OneNodeLess.warning(3, List.of(first, idle(2), IDLE))).isEmpty();
  }

  @Test
  void aMajorityWithoutSpareNodesCannotLoseOne() {
    assertThat(OneNodeLess.warning(3, List.of(IDLE, idle(2))))
        .contains("one node less would stop the cluster: 2 of 3 voters answer, and it needs 2");
    assertThat(OneNodeLess.warning(1, List.of(IDLE))).as("it never could").isEmpty();
  }
}
