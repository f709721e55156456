package dev.palisade.raft;

import static dev.palisade.raft.LogLimiter.LEFT_OUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogLimiterTest {
  @Test
  void eachMessageWaitsForTwiceAsManyEvents() {
    LogLimiter limiter = new LogLimiter();
    List<Long> logged = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      limiter.note(logged::add);
    }
    assertThat(logged).containsExactly(1L, 2L, 4L, 8L, 16L);
  }

  @Test
  void theNextMinuteSaysHowManyWereLeftOut() {
    assertThat(
            LongStream.of(1_000, 1_001, 1_002, 60_999, 61_000, 61_001)
                .map(LogLimiter.perMinute(2)::admit))
        .containsExactly(0L, 0L, LEFT_OUT, LEFT_OUT, 2L, 0L);
  }

  @Test
  void aClockThatIsSetBackBeginsAnotherMinute() {
    assertThat(LongStream.of(9_000, 9_001, 5_000).map(LogLimiter.perMinute(1)::admit))
        .containsExactly(0L, LEFT_OUT, 1L);
  }
}
