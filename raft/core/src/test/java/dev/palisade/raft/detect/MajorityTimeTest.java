package dev.palisade.raft.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.NodeId;
import org.junit.jupiter.api.Test;

class MajorityTimeTest {
  private static final long HOUR_MILLIS = 3_600_000;

  private final Ring ring = new Ring(5).run(5);

  @Test
  void twoWrongClocksOfFiveDoNotMoveTheTimeOfAnyNode() {
    ring.aheadMillis.put(new NodeId(1), HOUR_MILLIS);
    ring.aheadMillis.put(new NodeId(2), HOUR_MILLIS);
    for (int tick = 0; tick < 30; tick++) {
      ring.run(0.1);
      ring.members.forEach(
          node -> assertThat(ring.agreedAheadMillis(node).orElseThrow()).isBetween(-2L, 2L));
    }
  }

  @Test
  void whenAllClocksAreSetTheNodesFollow() {
    ring.members.forEach(node -> ring.aheadMillis.put(node, HOUR_MILLIS));
    ring.run(2);
    assertThat(ring.agreedAheadMillis(new NodeId(1)).orElseThrow() - HOUR_MILLIS)
        .isBetween(-2L, 2L);
  }

  @Test
  void aNodeThatHearsNoMajorityKnowsNoTime() {
    ring.weather = (_, _, _) -> -1;
    assertThat(ring.run(4).agreedAheadMillis(new NodeId(1))).isEmpty();
  }

  @Test
  void clocksThatAllDisagreeGiveNoTime() {
    assertThat(MajorityTime.of(new long[] {0, 300, 600}, 3, 250)).isEmpty();
    assertThat(MajorityTime.of(new long[] {0, 300, 400}, 3, 250)).hasValue(300);
  }
}
