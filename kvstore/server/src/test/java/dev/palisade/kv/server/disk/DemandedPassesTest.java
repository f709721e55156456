package dev.palisade.kv.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DemandedPassesTest {
  @Test
  void callersDuringAPassShareTheNextOneAndDoNotPileUp() {
    List<Runnable> ends = new ArrayList<>();
    List<Integer> answered = new ArrayList<>();
    DemandedPasses passes = new DemandedPasses(ends::add);
    int callers = DemandedPasses.MOST_WAITING + 2;

    IntStream.range(0, callers).forEach(caller -> passes.add(() -> answered.add(caller)));
    assertThat(ends).hasSize(1);
    assertThat(answered).containsExactly(1);

    ends.getFirst().run();
    assertThat(answered).containsExactly(1, 0);
    ends.getLast().run();
    assertThat(answered).hasSize(callers).doesNotHaveDuplicates();
    assertThat(ends).hasSize(2);
    assertThat(passes.isRunning()).isFalse();
  }
}
