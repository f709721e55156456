package dev.palisade.cli.rig;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * The temporary cluster of a measurement, started by a {@link ClusterSetup}. Closing it removes
 * everything.
 */
public final class RigCluster implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration KILL = Duration.ofSeconds(10);
  private static final long LOOK_MILLIS = 50;

  private final Cluster nodes;
  private final TemporaryFolder folder;
  private final UnaryOperator<PalisadeClientBuilder> asClient;
  private final List<String> etcdPorts;

  private RigCluster(
      Cluster nodes,
      TemporaryFolder folder,
      UnaryOperator<PalisadeClientBuilder> asClient,
      List<String> etcdPorts) {
    this.nodes = nodes;
    this.folder = folder;
    this.asClient = asClient;
    this.etcdPorts = etcdPorts;
  }

  static RigCluster awaitStart(
      Cluster nodes,
      TemporaryFolder folder,
      UnaryOperator<PalisadeClientBuilder> asClient,
      List<String> etcdPorts)
      throws InterruptedException {
    RigCluster cluster = new RigCluster(nodes, folder, asClient, etcdPorts);
    folder.beforeRemoval(cluster::end);
    cluster.awaitServing(ExitCode.ERROR);
    cluster.awaitLeader();
    return cluster;
  }

  /** The processes and their network, for faults. */
  public Cluster nodes() {
    return nodes;
  }

  /** The addresses for clients, in the order of the nodes' numbers, which begin at 1. */
  public List<String> endpoints() {
    return nodes.nodes().stream().map(node -> nodes.clientAddress(node).toString()).toList();
  }

  /** The addresses of etcd's API, after {@link ClusterSetup#withEtcdApi}. */
  public List<String> etcdEndpoints() {
    return etcdPorts.isEmpty() ? endpoints() : etcdPorts;
  }

  /** A client of Palisade's nodes, with the certificate that they expect. */
  public PalisadeClientBuilder client(Duration timeout) {
    return asClient.apply(PalisadeClient.builder()).endpoints(endpoints()).timeout(timeout);
  }

  /**
   * The processes, in the order of the nodes' numbers.
   *
   * @throws CommandFailed if a node has ended
   */
  public List<ProcessHandle> processes() {
    return nodes.nodes().stream().map(this::process).toList();
  }

  private ProcessHandle process(int node) {
    OptionalLong pid = nodes.pid(node);
    Optional<ProcessHandle> process =
        pid.isPresent() ? ProcessHandle.of(pid.getAsLong()) : Optional.empty();
    return process.orElseThrow(
        () ->
            new CommandFailed(
                ExitCode.ERROR, "node %d has ended: %s".formatted(node, nodes.unexpectedExits())));
  }

  /** The term of the leader; waits until there is one. */
  public long term() throws InterruptedException {
    NodeView leader = NodeView.unreachable();
    while (!leader.leads()) {
      leader = nodes.observe(awaitLeader());
    }
    return leader.term();
  }

  /**
   * Starts the nodes that are down, resumes paused ones, and waits until all serve.
   *
   * @throws CommandFailed if a node stops meanwhile, or the time is up
   */
  public void awaitReady() throws InterruptedException {
    nodes.revive();
    awaitServing(ExitCode.UNHEALTHY);
  }

  private void awaitServing(int exitCodeIfOneStops) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!nodes.isReady()) {
      List<String> exits = nodes.unexpectedExits();
      if (!exits.isEmpty()) {
        throw new CommandFailed(exitCodeIfOneStops, String.join("; ", exits));
      }
      if (System.nanoTime() - end > 0) {
        throw new CommandFailed(
            ExitCode.UNHEALTHY,
            "not all nodes served within %d s: %s"
                .formatted(
                    PATIENCE.toSeconds(), nodes.nodes().stream().map(nodes::observe).toList()));
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
  }

  /** The number of the leader; waits until there is one. */
  public int awaitLeader() throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    Optional<Integer> leader = nodes.leader();
    while (leader.isEmpty()) {
      if (System.nanoTime() - end > 0) {
        throw new CommandFailed(
            ExitCode.UNHEALTHY, "no node has led for " + PATIENCE.toSeconds() + " s");
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      leader = nodes.leader();
    }
    return leader.get();
  }

  @Override
  public void close() {
    folder.close();
  }

  /**
   * After Ctrl-C another thread may be killing the nodes; their files must stay until it is done.
   */
  private void end() {
    nodes.close();
    nodes.nodes().forEach(node -> nodes.awaitEnd(node, KILL));
  }
}
