package dev.palisade.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacedApplyingTest {
  private final List<Long> told = new ArrayList<>();
  private final PacedApplying applying = new PacedApplying(10, told::add);

  @Test
  void commitsInARowAreAppliedTogetherAfterOnePause() {
    applying.committed(1, false, 100);
    applying.committed(2, false, 101);
    applying.committed(3, false, 109);
    assertThat(told).containsExactly(1L);
    assertThat(applying.dueNanos()).isEqualTo(110);
    applying.release(false, 110);
    applying.release(false, 200);
    assertThat(told).containsExactly(1L, 3L);
    assertThat(applying.dueNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aClientThatBeginsToWaitEndsThePause() {
    applying.committed(1, false, -100);
    applying.committed(2, false, -99);
    applying.release(true, -98);
    applying.committed(3, true, -97);
    assertThat(told).containsExactly(1L, 2L, 3L);
  }
}
