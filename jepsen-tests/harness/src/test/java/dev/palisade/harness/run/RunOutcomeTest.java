package dev.palisade.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.verdict.CheckResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunOutcomeTest {
  @Test
  void aNodeThatExitsInARunWithoutFaultsIsAViolation() {
    assertThat(new RunOutcome(false, true, List.of("another note")).endedWithoutFaults()).isEmpty();
    RunOutcome ended = new RunOutcome(false, true, List.of(RunOutcome.ENDED + "n1 exited"));
    assertThat(ended.endedWithoutFaults().map(CheckResult::outcome))
        .contains(CheckResult.Outcome.VIOLATION);
  }
}
