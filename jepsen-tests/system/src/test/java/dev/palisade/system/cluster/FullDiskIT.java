package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.local.ServerProgram;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterShape;
import dev.palisade.harness.cluster.Libraries;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.cluster.Preloaded.Disk;
import dev.palisade.harness.cluster.SmallDisks;
import dev.palisade.harness.internal.palisade.PalisadeSystem;
import dev.palisade.harness.net.NetKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node whose write finds no space pauses, loses nothing, and resumes in the same process. */
@Timeout(600)
class FullDiskIT {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String PAUSES = "P1018";

  @TempDir private Path folder = Path.of("");

  @Test
  void aNodeThatCannotWriteItsLogPausesAndResumesWithAllItsData() throws Exception {
    assumeTrue(
        Libraries.unavailableReason(Preload.DISK).isEmpty(),
        () -> Libraries.unavailableReason(Preload.DISK).orElseThrow());
    ClusterShape shape = new ClusterShape(1, NetKind.PROXY, folder, Set.of(Preload.DISK), 1);
    try (PalisadeSystem system = system();
        Cluster cluster = Cluster.start(system, shape);
        PalisadeClient client = client(cluster, PATIENCE)) {
      client.put("before", "v");
      OptionalLong process = cluster.pid(1);

      cluster.preloaded(1).setDisk(Disk.FULL);
      await()
          .atMost(PATIENCE)
          .until(
              () -> {
                try (PalisadeClient hasty = client(cluster, Duration.ofSeconds(1))) {
                  assertThatThrownBy(() -> hasty.put("during", "v"))
                      .isInstanceOf(PalisadeException.class);
                }
                assertThat(cluster.unexpectedExits()).isEmpty();
                return hasPaused(cluster, 1);
              });
      assertThat(Files.readString(cluster.log(1))).doesNotContain("resuming");

      cluster.preloaded(1).setDisk(Disk.FINE);
      client.put("after", "v");
      assertThat(client.get("before").kv()).isPresent();
      assertThat(cluster.pid(1)).isEqualTo(process);
    }
  }

  @Test
  @Tag("slow")
  void aLeaderWhoseDiskAloneFillsLetsTheOthersServeAndCatchesUp() throws Exception {
    assumeTrue(SmallDisks.unavailableReason().isEmpty(), "small disks need root and mkfs.ext4");
    ClusterShape shape = new ClusterShape(3, NetKind.PROXY, folder, Set.of(), 1, 1_024);
    try (PalisadeSystem system = system();
        Cluster cluster = Cluster.start(system, shape);
        PalisadeClient client = client(cluster, PATIENCE)) {
      assertThat(cluster.awaitReady(PATIENCE)).isTrue();
      int full = cluster.leader().orElseThrow();
      OptionalLong process = cluster.pid(full);
      Path otherFiles = cluster.fillDisk(full, 4 << 20);
      await().atMost(PATIENCE).until(() -> cluster.leader().orElse(full) != full);
      int keys = 80;
      for (int i = 0; i < keys; i++) {
        client.put("key-" + i, "v".repeat(1_000_000));
      }
      await().atMost(PATIENCE).until(() -> hasPaused(cluster, full));

      Files.delete(otherFiles);
      assertThat(cluster.awaitReady(PATIENCE)).isTrue();
      cluster.kill(full % 3 + 1);
      client.put("needs the node that was full", "v");
      for (int i = 0; i < keys; i++) {
        assertThat(client.get("key-" + i).kv()).isPresent();
      }
      assertThat(cluster.pid(full)).isEqualTo(process);
    }
  }

  private static boolean hasPaused(Cluster cluster, int node) throws IOException {
    return Files.readString(cluster.log(node)).contains(PAUSES);
  }

  private static PalisadeClient client(Cluster cluster, Duration timeout) {
    return PalisadeClient.builder()
        .endpoints(
            cluster.nodes().stream().map(node -> cluster.clientAddress(node).toString()).toList())
        .timeout(timeout)
        .build();
  }

  private static PalisadeSystem system() throws IOException {
    List<String> server = new ArrayList<>(ServerProgram.command());
    server.add("--until-stdin-closes");
    return new PalisadeSystem(server, 7, Map.of());
  }
}
