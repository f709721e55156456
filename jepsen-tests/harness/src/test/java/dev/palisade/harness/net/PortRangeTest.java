package dev.palisade.harness.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ServerSocket;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PortRangeTest {
  private static final long SEED = 11;

  private static PortRange claim() {
    return PortRange.claim(new SplittableRandom(SEED));
  }

  @Test
  void runsWithTheSameSeedGetDifferentPortsEvenIfNoneIsInUse() {
    try (PortRange one = claim();
        PortRange other = claim()) {
      List<Integer> ports = one.choose(120);
      assertThat(other.choose(120)).hasSize(120).doesNotContainAnyElementsOf(ports);
    }
  }

  /** Claiming them all would leave none for the tests that run beside this one. */
  @Test
  void eightyRunsFitAndTheFirstFortyAvoidThePortsOfLocalClusters() {
    List<Integer> ports = PortRange.firstPorts(new SplittableRandom(SEED));
    assertThat(ports).hasSize(80).doesNotHaveDuplicates().allMatch(port -> port % 150 == 0);
    assertThat(ports.subList(0, 40)).allMatch(port -> port >= 26_700 && port + 150 <= 32_768);
    assertThat(ports.subList(40, 80)).allMatch(port -> port >= 20_000 && port + 150 <= 26_700);
  }

  @Test
  void onlyUnusedPortsAreChosen() throws Exception {
    try (PortRange range = claim();
        ServerSocket listening = range.listen(1).getFirst()) {
      List<Integer> ports = range.choose(20);
      assertThat(ports).doesNotHaveDuplicates().doesNotContain(listening.getLocalPort());
      for (int port : ports) {
        new ServerSocket(port).close();
      }
    }
  }

  @Test
  void aReleasedRangeCanBeReservedAgain() {
    List<Integer> before;
    try (PortRange range = claim()) {
      before = range.choose(20);
    }
    try (PortRange range = claim()) {
      assertThat(range.choose(20)).isEqualTo(before);
    }
  }
}
