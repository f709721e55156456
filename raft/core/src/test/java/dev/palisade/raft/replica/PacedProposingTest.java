package dev.palisade.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PacedProposingTest {
  private static final long PACE = 1_000;

  private final PacedProposing proposing = new PacedProposing(PACE);

  @BeforeEach
  void proposeSeveral() {
    assertThat(proposing.allows(false, 0, 0)).isTrue();
    proposing.proposedThrough(PacedProposing.LEAST_OPEN_ENTRIES);
    assertThat(proposing.allows(false, 0, 1)).isFalse();
  }

  @Test
  void callsWaitForOnePaceAtMost() {
    assertThat(proposing.dueNanos()).isEqualTo(PACE);
    assertThat(proposing.allows(false, 0, PACE)).isTrue();
    assertThat(proposing.dueNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theyDoNotWaitBehindFewEntries() {
    assertThat(proposing.allows(false, 1, 2)).isTrue();
  }

  @Test
  void longOnesDoNotWait() {
    assertThat(proposing.allows(true, 0, 2)).isTrue();
  }

  @Test
  void aFormerLeaderRefusesThemAtOnce() {
    proposing.leadershipLost();
    assertThat(proposing.allows(false, 0, 2)).isTrue();
  }
}
