package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static dev.palisade.compatibility.upgrade.MixedCluster.TODAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.ServerProgram;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Today's program refuses an empty folder under a used id beside nodes of an earlier release, and
 * beside nodes on the folders of that release. A first start beside them works.
 */
@Tag("slow")
@Timeout(3_600) // The first run builds the release.
class EmptyFolderInUpgradeIT {
  @Test
  void anUpgradedNodeWithATypoInDataIsRefused() throws Exception {
    Path earlier = Release.newest().home();
    try (MixedCluster cluster = new MixedCluster(3);
        PalisadeClient client = cluster.client().build()) {
      cluster.startAll(earlier);
      client.put("key", "acknowledged");
      for (int node = 1; node <= 3; node++) {
        String endpoint = cluster.endpoint(node);
        await().atMost(PATIENCE).until(() -> client.status(endpoint).featureLevel() > 1);
      }
      int leader = LocalClusterStart.awaitLeader(cluster.processes(), PATIENCE);
      int follower = leader % 3 + 1;

      for (int node : List.of(follower, leader)) {
        cluster.processes().stop(node);
        assertRefusedOnEmptyFolder(cluster, node);
        cluster.start(node, earlier);
        LocalClusterStart.awaitLeader(cluster.processes(), PATIENCE);
      }

      cluster.processes().stopAll();
      cluster.start(1, TODAY);
      assertRefusedOnEmptyFolder(cluster, 2);
      cluster.start(2, TODAY);
      assertThat(client.get("key").text()).contains("acknowledged");
    }
  }

  @Test
  void aNewNodeEntersAClusterThatTheReleaseHasFoundedWithoutIt() throws Exception {
    Path earlier = Release.newest().home();
    try (MixedCluster cluster = new MixedCluster(3);
        PalisadeClient client = cluster.client().build()) {
      cluster.start(1, earlier);
      cluster.start(2, earlier);
      client.put("key", "acknowledged");
      LocalClusterStart.awaitLeader(cluster.processes(), PATIENCE);

      cluster.start(3, TODAY);
      LocalClusterStart.awaitLeader(cluster.processes(), PATIENCE);
      cluster.processes().stop(2);
      cluster.start(2, TODAY);
      LocalClusterStart.awaitLeader(cluster.processes(), PATIENCE);
      cluster.processes().stop(1);

      assertThat(client.get("key").text()).contains("acknowledged");
    }
  }

  private static void assertRefusedOnEmptyFolder(MixedCluster cluster, int node)
      throws IOException, InterruptedException {
    ClusterFile file = cluster.processes().file();
    List<String> command = new ArrayList<>(ServerProgram.command());
    command.add("--node-id=" + node);
    command.add("--cluster-id=" + file.clusterId());
    command.add("--data=" + Files.createTempDirectory(cluster.processes().folder(), "typo"));
    command.add(
        file.nodes().stream()
            .map(each -> each.number() + "=" + each.peerEndpoint() + "," + each.clientEndpoint())
            .collect(Collectors.joining(";", "--members=", "")));

    Subprocess ended = Subprocess.run(new ProcessBuilder(command), PATIENCE);

    assertThat(ended.output()).contains("knows that it has run before");
    assertThat(ended.exitCode()).isEqualTo(1);
  }
}
