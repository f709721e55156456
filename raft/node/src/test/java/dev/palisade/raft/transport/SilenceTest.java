package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Which unanswered questions cost a peer its connections. */
class SilenceTest {
  private final Silence silence = new Silence(2_000);

  @Test
  void questionsThatWereLostAtTheStartAreForgotten() {
    silence.asked(0);
    silence.asked(400);
    assertThat(silence.takeOverdueNanos(2_500)).isZero();
    assertThat(silence.takeOverdueNanos(4_500)).isZero();
    silence.asked(9_000);
    assertThat(silence.takeOverdueNanos(9_001)).isZero();
  }

  @Test
  void repeatedQuestionsCountOnceUnlessOneIsAnswered() {
    silence.asked(0);
    silence.asked(1_500);
    assertThat(silence.takeOverdueNanos(1_900)).isZero();
    assertThat(silence.takeOverdueNanos(2_100)).isEqualTo(2_100);
    assertThat(silence.takeOverdueNanos(2_200)).isZero();
    silence.asked(3_000);
    silence.asked(4_500);
    silence.answered();
    assertThat(silence.takeOverdueNanos(5_500)).isZero();
  }
}
