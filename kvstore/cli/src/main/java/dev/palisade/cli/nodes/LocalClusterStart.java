package dev.palisade.cli.nodes;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.PalisadeClient;
import dev.palisade.internal.processes.ProcessIdentity.Life;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts nodes of a local cluster and waits until they serve requests. */
public final class LocalClusterStart {
  private static final Duration QUESTION = Duration.ofSeconds(1);
  private static final Duration LEAST_PATIENCE = Duration.ofSeconds(60);
  private static final int POLL_MILLIS = 25;

  private LocalClusterStart() {}

  /** How long to wait for nodes that start: a minute, or longer if {@code --timeout} says so. */
  public static Duration patience(GlobalOptions options) {
    return options.timeout().compareTo(LEAST_PATIENCE) > 0 ? options.timeout() : LEAST_PATIENCE;
  }

  /** Starts all stopped nodes and returns their numbers. */
  public static List<Integer> startAll(LocalCluster cluster) throws IOException {
    List<Integer> started = new ArrayList<>();
    for (ClusterFile.Node node : cluster.file().there()) {
      if (cluster.start(node.number())) {
        started.add(node.number());
      }
    }
    return started;
  }

  /**
   * Waits until there is a leader and every running node knows it.
   *
   * @return the leader's number
   * @throws CommandFailed if a node stops, or the time is up
   */
  public static int awaitLeader(LocalCluster cluster, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    List<ClusterFile.Node> running =
        cluster.file().there().stream()
            .filter(node -> cluster.life(node.number()) == Life.RUNNING)
            .toList();
    List<String> endpoints = running.stream().map(ClusterFile.Node::clientEndpoint).toList();
    try (PalisadeClient client = Connection.builder(endpoints, QUESTION, cluster.tls()).build()) {
      while (true) {
        List<NodeView> views = NodeView.ask(client, endpoints);
        Optional<NodeView> leader = NodeView.leader(views);
        if (leader.isPresent() && allFollow(views)) {
          noteLogs(cluster, running);
          return leader.get().status().orElseThrow().node();
        }
        for (ClusterFile.Node node : running) {
          failIfGone(cluster, node.number());
        }
        if (System.nanoTime() - deadline >= 0) {
          throw new CommandFailed(
              ExitCode.UNHEALTHY,
              "no leader within "
                  + timeout.toMillis()
                  + " ms: "
                  + NodeView.problem(views).orElse("a node knows no leader")
                  + "; the nodes' logs are in "
                  + cluster.folder());
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
  }

  private static void noteLogs(LocalCluster cluster, List<ClusterFile.Node> running) {
    for (ClusterFile.Node node : running) {
      try {
        cluster.noteLog(node.number());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static boolean allFollow(List<NodeView> views) {
    return views.stream()
        .allMatch(view -> view.status().filter(status -> status.leader() != 0).isPresent());
  }

  private static void failIfGone(LocalCluster cluster, int node) {
    if (cluster.life(node) != Life.GONE) {
      return;
    }
    // The node's own advice is to choose another port, but a local cluster keeps its ports.
    ClusterFile.Node gone = cluster.file().node(node);
    for (int port : List.of(gone.clientPort(), gone.peerPort(), gone.etcdPort())) {
      if (port > 0 && FreePorts.isTaken(port)) {
        throw new CommandFailed(
            ExitCode.ERROR,
            "node %d stopped: its port %d is in use by another process; stop that process, or give up the data with 'palisade cluster down --wipe', after which a new cluster gets free ports"
                .formatted(node, port));
      }
    }
    throw new CommandFailed(
        ExitCode.ERROR,
        "node %d stopped: %s; its log is %s"
            .formatted(node, cluster.exitReason(node), cluster.logFile(node)));
  }
}
