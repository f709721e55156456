package dev.palisade.cli.rig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class TiedProcessesTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void aServerIsGoneWhenItsTieIsClosed() throws Exception {
    Path pid = folder.resolve("pid");
    ProcessHandle server;
    try (TiedProcesses processes = new TiedProcesses(folder)) {
      processes.start(
          "node1", List.of("/bin/sh", "-c", "echo ready; echo $$ >pid; exec sleep 1000"));
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> Files.exists(pid) && !Files.readString(pid).isBlank());
      server = ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
      assertThat(server.isAlive()).isTrue();
    }
    assertThat(server.isAlive()).isFalse();
    assertThat(TiedProcesses.exitReason(folder)).isEqualTo("node1.log ends: ready");
  }
}
