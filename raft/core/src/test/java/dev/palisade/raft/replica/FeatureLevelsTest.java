package dev.palisade.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 supports level 16, and has a state of level 15. Node 3 never answers. */
class FeatureLevelsTest {
  private static final NodeId N2 = new NodeId(2);
  private static final Membership FIRST =
      Membership.ofVoters(List.of(new NodeId(1), N2, new NodeId(3)));

  private final FeatureLevels levels = new FeatureLevels(new NodeId(1), 16);

  @Test
  void aRestoredClusterKeepsNoOlderRulesForAMemberThatIsAway() {
    levels.stateHas(15, FIRST);
    levels.supports(N2, 16, FIRST);

    assertThat(levels.servingLevel(FIRST)).isEqualTo(16);
    assertThat(levels.raise(FIRST, 0).target().featureLevel()).isEqualTo(16);
  }

  @Test
  void aRestoredClusterKeepsTheRulesOfAnOlderMemberThatAnswers() {
    levels.stateHas(15, FIRST);
    levels.supports(N2, 15, FIRST);

    assertThat(levels.servingLevel(FIRST)).isEqualTo(15);
    assertThat(levels.raise(FIRST, 0).target().featureLevel()).isEqualTo(15);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4, 9, 14})
  void aStoredClusterServesOnlyOnceAMajorityHasRaisedItToTheBaseline(int level) {
    Membership stored = FIRST.atFeatureLevel(level);
    levels.stateHas(level, stored);
    levels.supports(N2, 16, stored);

    assertThat(levels.awaitsFirstRaise(stored)).isTrue();
    assertThat(levels.servesAt(level, stored)).isFalse();
    Membership raised = levels.raise(stored, 0).target();
    assertThat(raised.featureLevel()).isEqualTo(15);
    assertThat(levels.awaitsFirstRaise(raised)).isFalse();
    assertThat(levels.servesAt(15, raised)).isTrue();
  }

  @Test
  void anUpgradeWaitsForEveryMember() {
    Membership running = FIRST.atFeatureLevel(15);
    levels.stateHas(15, running);
    levels.supports(N2, 16, running);

    assertThat(levels.servingLevel(running)).isEqualTo(15);
    assertThat(levels.raise(running, 0)).isNull();
  }
}
