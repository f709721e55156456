package dev.palisade.cli.storm;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterShape;
import dev.palisade.harness.cluster.NodeView;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.cluster.Preloaded.Disk;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.net.NetKind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Three processes in a temporary folder. Closing it removes everything. */
final class StormCluster implements AutoCloseable {
  private static final Duration START = Duration.ofMinutes(3);
  private static final long LOOK_MILLIS = 100;

  private final TemporaryFolder folder;
  private final Cluster nodes;

  private StormCluster(TemporaryFolder folder, Cluster nodes) {
    this.folder = folder;
    this.nodes = nodes;
  }

  /** Starts the nodes with these libraries. */
  static StormCluster start(SystemUnderTest system, Set<Preload> preloads)
      throws IOException, InterruptedException {
    system
        .unavailableReason()
        .ifPresent(
            why -> {
              throw new CommandFailed(ExitCode.ERROR, why);
            });
    ThreadLocalRandom random = ThreadLocalRandom.current();
    TemporaryFolder folder = new TemporaryFolder();
    ClusterShape shape =
        new ClusterShape(3, NetKind.PROXY, folder.path(), preloads, random.nextLong());
    StormCluster started = new StormCluster(folder, Cluster.start(system, shape));
    if (!started.nodes.awaitReady(START)) {
      started.close();
      throw new CommandFailed(
          ExitCode.UNHEALTHY, "the cluster did not start within " + START.toSeconds() + " s");
    }
    return started;
  }

  Cluster nodes() {
    return nodes;
  }

  List<String> endpoints() {
    return nodes.nodes().stream().map(node -> nodes.clientAddress(node).toString()).toList();
  }

  /** The term of the leader; waits until there is one. */
  long term() throws InterruptedException {
    NodeView leader = NodeView.unreachable();
    while (!leader.leads()) {
      leader = nodes.observe(awaitLeader());
    }
    return leader.term();
  }

  /** The client address of the leader; waits until there is one. */
  String leader() throws InterruptedException {
    return nodes.clientAddress(awaitLeader()).toString();
  }

  /** Starts the nodes that have stopped themselves, and waits until all serve. */
  void awaitReady() throws InterruptedException {
    nodes.revive();
    if (!nodes.awaitReady(START)) {
      throw new CommandFailed(
          ExitCode.UNHEALTHY,
          "not all nodes served again within %d s: %s %s"
              .formatted(
                  START.toSeconds(),
                  nodes.nodes().stream().map(nodes::observe).toList(),
                  nodes.unexpectedExits()));
    }
  }

  /** The number of the leader; waits until there is one. */
  int awaitLeader() throws InterruptedException {
    long end = System.nanoTime() + START.toNanos();
    Optional<Integer> leader = nodes.leader();
    while (leader.isEmpty()) {
      if (System.nanoTime() - end > 0) {
        throw new CommandFailed(
            ExitCode.UNHEALTHY, "no node has led for " + START.toSeconds() + " s");
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      leader = nodes.leader();
    }
    return leader.get();
  }

  /**
   * Makes a node or its disk fail, if this is what the trigger does.
   *
   * @return heals it
   */
  Runnable disturb(Trigger trigger, StormTarget target) throws InterruptedException {
    int leader = awaitLeader();
    switch (trigger) {
      case load, ranges, sessions -> {}
      case leader -> {
        nodes.kill(leader);
        TimeUnit.SECONDS.sleep(1);
        nodes.start(leader);
      }
      case node -> {
        int follower = leader % nodes.nodes().size() + 1;
        nodes.kill(follower);
        return () -> nodes.start(follower);
      }
      case disk -> {
        return target.failDisk(nodes, leader, Disk.SLOW);
      }
      case restart -> {
        nodes.nodes().forEach(nodes::kill);
        nodes.nodes().forEach(nodes::start);
      }
    }
    return () -> {};
  }

  @Override
  public void close() {
    nodes.close();
    folder.close();
  }
}
