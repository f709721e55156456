package dev.palisade.system;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.local.TemporaryCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fixture of the system tests: real nodes as processes, in a temporary folder. Closing kills
 * them and removes it. {@link #cluster} kills, pauses and restarts single nodes.
 */
public final class ProcessCluster implements AutoCloseable {
  /** The {@code @ResourceLock} of a class that uses the {@link #shared} cluster. */
  public static final String SHARED = "the shared cluster";

  private static final Duration START = Duration.ofMinutes(4);

  private static @Nullable ProcessCluster shared;

  private final TemporaryCluster temporary;

  private ProcessCluster(TemporaryCluster temporary) {
    this.temporary = temporary;
  }

  /** Starts no node yet. */
  public static ProcessCluster create(int nodes) throws IOException {
    return new ProcessCluster(TemporaryCluster.create(nodes));
  }

  /**
   * Three running nodes that {@linkplain #keepLeader keep their leader}, and end with this process.
   * A class that uses them chooses keys of its own, disturbs no node, and does not close them.
   */
  public static synchronized ProcessCluster shared() throws IOException, InterruptedException {
    if (shared == null) {
      shared = create(3).keepLeader().start();
    }
    return shared;
  }

  /** Sets the settings, each KEY=VALUE, of all nodes that start from now on. */
  public ProcessCluster configure(String... settings) throws IOException {
    temporary.configure(settings);
    return this;
  }

  /**
   * Gives the nodes these settings, and others with which a pause of a busy machine does not depose
   * their leader. For tests that expect one leader, or whose clients repeat no call.
   */
  public ProcessCluster keepLeader(String... settings) throws IOException {
    Stream<String> patient =
        Stream.of(
            "election-timeout-millis=3000", "disk-deadline-millis=60000", "evacuate-leader=false");
    return configure(Stream.concat(patient, Stream.of(settings)).toArray(String[]::new));
  }

  /** Restores the only node of a cluster that has not started. */
  public void restore(Run.Place place, String... source) {
    ClusterFile.Node node = cluster().file().node(1);
    List<String> words =
        List.of(
            "snapshot",
            "restore",
            "--data=" + cluster().folder().resolve("node-1/data"),
            "--node-id=1",
            "--cluster-id=" + cluster().file().clusterId(),
            "--members=1=" + node.peerEndpoint() + "," + node.clientEndpoint());
    Run.ok(place.palisade(words, source));
  }

  /** Starts the nodes that do not run, and waits for a leader. */
  public ProcessCluster start() throws IOException, InterruptedException {
    LocalClusterStart.startAll(cluster());
    awaitLeader();
    return this;
  }

  /** Returns its number once every running node knows a leader. */
  public int awaitLeader() throws InterruptedException {
    return LocalClusterStart.awaitLeader(cluster(), START);
  }

  /** Copies the data folder of a node that is down, as a snapshot of its volume does. */
  public void copyFolder(int node) throws IOException {
    Path data = cluster().logFile(node).resolveSibling("data");
    try (Stream<Path> paths = Files.walk(data)) {
      for (Path path : paths.toList()) {
        Files.copy(path, data.resolveSibling("copy").resolve(data.relativize(path)));
      }
    }
  }

  /** Replaces the data folder of a node that is down by its {@linkplain #copyFolder copy}. */
  public void putBackCopy(int node) throws IOException {
    Path data = cluster().logFile(node).resolveSibling("data");
    Files.move(data, data.resolveSibling("replaced"));
    Files.move(data.resolveSibling("copy"), data);
  }

  public LocalCluster cluster() {
    return temporary.cluster();
  }

  public List<String> endpoints() {
    return cluster().file().clientEndpoints();
  }

  public List<String> etcdEndpoints() {
    return cluster().file().etcdEndpoints();
  }

  /** A new client, with enough patience for a busy machine. The caller closes it. */
  public PalisadeClient client() {
    return clientOf(cluster());
  }

  /** The same for nodes that a command has started. */
  public static PalisadeClient clientOf(LocalCluster cluster) {
    return PalisadeClient.builder()
        .endpoints(cluster.file().clientEndpoints())
        .timeout(Duration.ofSeconds(30))
        .build();
  }

  /** Runs a command against these nodes. */
  public Run run(Run.Place place, String... words) {
    return place.palisade(List.of(words), "--dir=" + cluster().folder(), "--timeout=30s");
  }

  @Override
  public void close() {
    temporary.close();
  }
}
