package dev.palisade.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class EvictionTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final Membership ALONE = Membership.ofVoters(List.of(ONE));

  @Test
  void anyTextBecomesAReasonOfOneLine() {
    assertThat(Eviction.decided(TWO, "a\nb\0c\ud800").reason()).isEqualTo("a b c?");
    assertThat(Eviction.decided(TWO, "x" + "ä".repeat(600)).reason())
        .isEqualTo("x" + "ä".repeat(499));
  }

  @Test
  void anEvictionOutlastsItsJointConfigurationAndLaterChanges() {
    Membership before = Membership.ofVoters(List.of(ONE, TWO)).atFeatureLevel(3);
    Eviction eviction = Eviction.decided(TWO, "it hangs");
    Membership evicted = before.jointWith(ALONE.with(eviction).after(before)).left();

    Membership later = Membership.ofVoters(List.of(ONE, new NodeId(3))).after(evicted);

    assertThat(later.evictions()).containsExactly(eviction);
  }

  @Test
  void thereIsAlwaysRoomForAnEvictionAndFinishedOnesGoFirst() {
    Membership full = ALONE;
    for (int node = 2; node < 2 + Membership.MOST_EVICTIONS; node++) {
      Eviction each = Eviction.decided(new NodeId(node), "");
      full = full.with(node == 3 ? each.calledBy(ONE, 1).stopped() : each);
    }
    Membership once = full.with(Eviction.decided(new NodeId(100), ""));
    Membership twice = once.with(Eviction.decided(new NodeId(101), ""));

    assertThat(once.evictions()).map(each -> each.node().value()).startsWith(2, 4).endsWith(100);
    assertThat(twice.evictions())
        .map(each -> each.node().value())
        .hasSize(Membership.MOST_EVICTIONS)
        .startsWith(4)
        .endsWith(100, 101);
  }
}
