package dev.palisade.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class FreePortsTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void portsAreNotChosenAgainWhileTheirServerStarts() throws IOException {
    List<Integer> first = FreePorts.choose(9, new Random(3));

    assertThat(FreePorts.choose(9, new Random(3))).hasSize(9).doesNotContainAnyElementsOf(first);
  }

  @Test
  void aServerCanListenOnAChosenPortAtOnce() throws IOException {
    int port = FreePorts.choose(1, new Random(5)).getFirst();

    assertThat(FreePorts.isTaken(port)).isFalse();
    try (ServerSocket server = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(FreePorts.isTaken(server.getLocalPort())).isTrue();
    }
  }
}
