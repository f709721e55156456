package dev.palisade.compatibility.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SubprocessTest {
  @Test
  void aLongTraceHidesNoEarlierLineFromAnAssertion() throws Exception {
    ProcessBuilder program = new ProcessBuilder("sh", "-c", "echo first; printf %20000s last >&2");

    assertThat(Subprocess.run(program, Duration.ofMinutes(1)).output())
        .startsWith("first")
        .endsWith("last");
  }
}
