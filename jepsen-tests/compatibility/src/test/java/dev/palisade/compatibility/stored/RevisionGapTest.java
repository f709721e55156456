package dev.palisade.compatibility.stored;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The translation hides one gap, and no other difference. */
class RevisionGapTest {
  @Test
  void aGapAtTheStartStandsForTheLastRevision() {
    RevisionGap gap = new RevisionGap(5_000_000);

    assertThat(gap.closedIn("token: 15 revision: 5000000", "token: 15 revision: 15"))
        .isEqualTo("token: 15 revision: 15");
    assertThat(gap.forToday("token: 15 at_revision: 16 lease: 16"))
        .isEqualTo("token: 15 at_revision: 5000001 lease: 16");
  }

  @Test
  void aSecondGapAndASkippedRevisionRemainDifferences() {
    RevisionGap gap = new RevisionGap(1);

    assertThat(gap.closedIn("revision: 8", "revision: 7")).isEqualTo("revision: 8");
    assertThat(gap.closedIn("token: 5000001", "token: 9")).isEqualTo("token: 9");
    assertThat(gap.closedIn("token: 5000003", "token: 10")).isEqualTo("token: 11");
    assertThat(gap.closedIn("token: 6000000", "token: 11")).isEqualTo("token: 6000000");
  }
}
