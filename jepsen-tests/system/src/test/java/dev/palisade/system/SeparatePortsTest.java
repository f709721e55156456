package dev.palisade.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.local.FreePorts;
import dev.palisade.harness.net.PortRange;
import java.io.IOException;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** A local cluster never takes the port of a node of the harness, which may be down or starting. */
final class SeparatePortsTest {
  private static final int FIRST_EPHEMERAL = 32_768;

  /** Always draws the lowest or the highest number. */
  private record Extreme(boolean isHighest) implements RandomGenerator {
    @Override
    public long nextLong() {
      throw new AssertionError("only bounded numbers are expected");
    }

    @Override
    public int nextInt(int bound) {
      return nextInt(0, bound);
    }

    @Override
    public int nextInt(int origin, int bound) {
      return isHighest ? bound - 1 : origin;
    }
  }

  @Test
  void thePortsOfLocalClustersEndBeforeThoseOfTheHarness() throws IOException {
    try (PortRange lowest = PortRange.claim(new Extreme(false));
        PortRange highest = PortRange.claim(new Extreme(true))) {
      assertThat(FreePorts.choose(1, new Extreme(true)).getFirst())
          .isLessThan(lowest.choose(1).getFirst());
      assertThat(highest.choose(100)).allMatch(port -> port < FIRST_EPHEMERAL);
    }
  }
}
