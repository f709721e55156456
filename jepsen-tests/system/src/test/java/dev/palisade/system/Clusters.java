package dev.palisade.system;

import static dev.palisade.cli.Run.ok;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.local.TemporaryCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Starts and restores local clusters, and runs commands against them. */
public final class Clusters {
  private Clusters() {}

  /**
   * Gives the nodes these settings, and others with which a pause of a busy machine does not depose
   * their leader. For tests that expect one leader, or whose clients repeat no call.
   */
  public static void keepLeader(TemporaryCluster temporary, String... settings) throws IOException {
    Stream<String> patient =
        Stream.of(
            "election-timeout-millis=3000", "disk-deadline-millis=60000", "evacuate-leader=false");
    temporary.configure(Stream.concat(patient, Stream.of(settings)).toArray(String[]::new));
  }

  public static LocalCluster start(TemporaryCluster temporary) throws Exception {
    LocalClusterStart.startAll(temporary.cluster());
    LocalClusterStart.awaitLeader(temporary.cluster(), Duration.ofSeconds(120));
    return temporary.cluster();
  }

  public static PalisadeClient client(LocalCluster cluster) {
    return PalisadeClient.builder()
        .endpoints(cluster.file().clientEndpoints())
        .timeout(Duration.ofSeconds(30))
        .build();
  }

  public static Run run(Run.Place place, LocalCluster cluster, String... words) {
    return run(place, List.of(words), "--dir=" + cluster.folder(), "--timeout=30s");
  }

  public static Run run(Run.Place place, List<String> words, String... more) {
    return place.palisade(words, more);
  }

  /** Restores the only node of a cluster that has not started. */
  public static void restore(Run.Place place, LocalCluster cluster, String... source) {
    ClusterFile.Node node = cluster.file().node(1);
    List<String> words =
        List.of(
            "snapshot",
            "restore",
            "--data=" + cluster.folder().resolve("node-1/data"),
            "--node-id=1",
            "--cluster-id=" + cluster.file().clusterId(),
            "--members=1=" + node.peerEndpoint() + "," + node.clientEndpoint());
    ok(run(place, words, source));
  }
}
