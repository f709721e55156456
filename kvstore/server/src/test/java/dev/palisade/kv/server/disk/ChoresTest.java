package dev.palisade.kv.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChoresTest {
  @Test
  void votersBeginTheirMergesTwelveSecondsApart() {
    assertThat(secondsOfMerges(0)).containsExactly(0, 1, 2, 36, 37, 38);
    assertThat(secondsOfMerges(1)).containsExactly(12, 13, 14, 48, 49, 50);
    assertThat(secondsOfMerges(2)).containsExactly(24, 25, 26, 60, 61, 62);
  }

  @Test
  void furtherVotersAndLearnersShareTheseTurns() {
    assertThat(secondsOfMerges(3)).isEqualTo(secondsOfMerges(0));
    assertThat(secondsOfMerges(-1)).isEqualTo(secondsOfMerges(2));
  }

  private static List<Integer> secondsOfMerges(int rank) {
    return IntStream.range(0, 72)
        .filter(second -> Chores.mayMerge(rank, second * 1_000L))
        .boxed()
        .toList();
  }
}
