package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.PalisadeClient;
import dev.palisade.internal.processes.Signal;
import dev.palisade.system.ProcessCluster;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real processes with {@code stop-wait-seconds} get SIGTERM while a voter is down. */
@Tag("long")
@Timeout(600)
class StopWaitIT {
  private static final long PATIENCE_MILLIS = 120_000;
  private static final Duration SEVERAL_REPORTS = Duration.ofSeconds(8);

  @Test
  void aNodeServesUntilItCanBeSparedOrAllStop() throws Exception {
    try (ProcessCluster nodes =
            ProcessCluster.create(3).keepLeader("stop-wait-seconds=3600").start();
        PalisadeClient client = nodes.client()) {
      LocalCluster cluster = nodes.cluster();
      // The hard case: the last report of the killed node says ready, and is still fresh.
      await()
          .during(SEVERAL_REPORTS)
          .atMost(Duration.ofMillis(PATIENCE_MILLIS))
          .untilAsserted(() -> client.put("before", "all serve"));
      cluster.kill(1);

      askToStop(cluster, 3);
      awaitWaiting(cluster, 3);
      client.put("while", "it waits");
      cluster.start(1);
      assertThat(cluster.awaitEnd(3, PATIENCE_MILLIS)).isTrue();
      assertThat(cluster.logFile(3)).content().contains("it waits for [n1]", "stopped");
      client.put("after", "it has gone");

      askToStop(cluster, 2);
      awaitWaiting(cluster, 2);
      askToStop(cluster, 1);
      assertThat(cluster.awaitEnd(1, PATIENCE_MILLIS)).isTrue();
      assertThat(cluster.awaitEnd(2, PATIENCE_MILLIS)).isTrue();
    }
  }

  private static void askToStop(LocalCluster cluster, int node) {
    assertThat(cluster.file().node(node).process().orElseThrow().signal(Signal.TERM)).isTrue();
  }

  private static void awaitWaiting(LocalCluster cluster, int node) {
    await()
        .atMost(Duration.ofMillis(PATIENCE_MILLIS))
        .until(
            () ->
                Files.readString(cluster.logFile(node)).contains("P2082")
                    || cluster.awaitEnd(node, 0));
    assertThat(cluster.logFile(node)).content().contains("P2082");
  }
}
