package dev.palisade.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.history.OpType;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.workload.FencedRegisterWorkload;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CoverageTest {
  private static final Completion FENCED =
      new Completion(OpType.FAIL, 1L, Map.of("fenced", "stale"));

  private final Coverage coverage = new Coverage(new FencedRegisterWorkload());

  @Test
  void aFencedWorkloadNeedsRefusalsByTheFenceAfterTheFailovers() throws Exception {
    repeat("write", Completion.ok(1L));
    repeat("write", FENCED);
    coverage.forgetRefusals();
    repeat("write", Completion.fail(1L, "no leader"));
    assertThat(coverage.suffices()).isFalse();
    assertThat(coverage.untestedFence()).isPresent();

    repeat("write", FENCED);
    assertThat(coverage.suffices()).isTrue();
    assertThat(coverage.untestedFence()).isEmpty();
  }

  @Test
  void eachNeededFunctionMustHaveSucceeded() throws Exception {
    repeat("grant", Completion.ok(1L));
    repeat("write", FENCED);
    assertThat(coverage.suffices()).isFalse();

    repeat("write", Completion.ok(1L));
    assertThat(coverage.suffices()).isTrue();
  }

  private void repeat(String f, Completion answer) throws Exception {
    try (Client client = coverage.of(_ -> new Answering(answer)).open(0)) {
      for (int i = 0; i < 10; i++) {
        client.invoke(new Operation(f, "f0", 1L));
      }
    }
  }

  private record Answering(Completion answer) implements Client {
    @Override
    public Completion invoke(Operation operation) {
      return answer;
    }

    @Override
    public void close() {}
  }
}
