package dev.palisade.compatibility.upgrade;

import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.local.TemporaryCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.internal.processes.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A temporary cluster of real processes, in which each node may run another program. */
sealed class MixedCluster implements AutoCloseable permits EtcdFlagsCluster {
  static final Duration PATIENCE = Duration.ofMinutes(2);

  /** The system property with the folder from which a local cluster starts its nodes. */
  private static final String HOME = "palisade.home";

  /** Today's program. */
  static final Path TODAY = Path.of(System.getProperty(HOME)).toAbsolutePath();

  private static final int SHOWN_LINES = 40;

  private final TemporaryCluster temporary;
  private final LocalCluster cluster;
  private final List<String> settings;

  /** Starts no node yet. */
  MixedCluster(int nodes) throws IOException {
    this(nodes, List.of());
  }

  /** The same with further settings, each KEY=VALUE. */
  MixedCluster(int nodes, List<String> settings) throws IOException {
    temporary = TemporaryCluster.create(nodes);
    this.settings =
        Stream.concat(Stream.of("compare-states-seconds=1", "keep-revisions=0"), settings.stream())
            .toList();
    temporary.configure(this.settings.toArray(String[]::new));
    cluster = temporary.cluster();
  }

  /** The command {@code palisade} of one program. */
  static ProcessBuilder command(Path home, String... arguments) {
    ProcessBuilder command =
        new ProcessBuilder(
            JavaProgram.java(),
            "-XX:TieredStopAtLevel=1",
            "-Djava.library.path=" + home.resolve("native"),
            "-cp",
            home.resolve("lib") + "/*",
            "dev.palisade.cli.Palisade");
    command.command().addAll(List.of(arguments));
    return command;
  }

  /** Starts all nodes with one program, and waits for a leader. */
  void startAll(Path home) throws IOException, InterruptedException {
    for (int node = 1; node <= endpoints().size(); node++) {
      start(node, home);
    }
    awaitLeader();
  }

  void awaitLeader() throws IOException, InterruptedException {
    LocalClusterStart.awaitLeader(cluster, PATIENCE);
  }

  void start(int node, Path home) throws IOException {
    System.setProperty(HOME, home.toString());
    try {
      if (!launch(node)) {
        throw new IllegalStateException("node " + node + " is still running");
      }
    } finally {
      System.setProperty(HOME, TODAY.toString());
    }
  }

  /** Starts the program that the system property names; false if the node runs. */
  boolean launch(int node) throws IOException {
    return cluster.start(node);
  }

  /** With SIGTERM; false if the node was not running. */
  boolean stop(int node) throws IOException, InterruptedException {
    return cluster.stop(node);
  }

  /** The same with SIGKILL. */
  boolean kill(int node) throws IOException, InterruptedException {
    return cluster.kill(node);
  }

  List<String> settings() {
    return settings;
  }

  LocalCluster processes() {
    return cluster;
  }

  List<String> endpoints() {
    return cluster.file().clientEndpoints();
  }

  String endpoint(int node) {
    return endpoints().get(node - 1);
  }

  PalisadeClientBuilder client() {
    return PalisadeClient.builder().endpoints(endpoints()).timeout(PATIENCE).sessionTtl(PATIENCE);
  }

  /** The end of each node's log; the files go with the cluster. */
  String logs() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int node = 1; node <= endpoints().size(); node++) {
      List<String> lines = Files.readAllLines(cluster.logFile(node));
      text.append("\nnode ").append(node).append(":\n");
      lines.stream()
          .skip(Math.max(0, lines.size() - SHOWN_LINES))
          .forEach(line -> text.append(line).append('\n'));
    }
    return text.toString();
  }

  @Override
  public void close() {
    temporary.close();
  }
}
