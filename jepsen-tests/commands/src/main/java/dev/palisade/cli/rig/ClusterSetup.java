package dev.palisade.cli.rig;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.cli.local.ServerProgram;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.harness.cluster.ClientTls;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.ClusterShape;
import dev.palisade.harness.cluster.Libraries;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.cluster.NodeView;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.internal.etcd.EtcdSystem;
import dev.palisade.harness.internal.palisade.PalisadeSystem;
import dev.palisade.harness.net.NetException;
import dev.palisade.harness.net.NetKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * How the nodes of a {@link RigCluster} start. There are three. Unless it says otherwise they have
 * default settings, and they connect to each other directly. Starts one cluster.
 */
public final class ClusterSetup {
  private static final int NODES = 3;

  private final SystemUnderTest system;
  private final Runnable closeSystem;
  private final UnaryOperator<PalisadeClientBuilder> asClient;
  private boolean isProxied;
  private boolean isLight;
  private List<String> etcdPorts = List.of();
  private Set<Preload> preloads = Set.of();
  private Function<NodePlan, List<String>> flags = _ -> List.of();
  private Function<NodePlan, Map<String, String>> variables = _ -> Map.of();
  private UnaryOperator<NodePlan> peers = UnaryOperator.identity();

  private ClusterSetup(
      SystemUnderTest system, Runnable closeSystem, UnaryOperator<PalisadeClientBuilder> asClient) {
    this.system = system;
    this.closeSystem = closeSystem;
    this.asClient = asClient;
  }

  /** The etcd on the PATH. */
  public static ClusterSetup etcd() {
    EtcdSystem system = new EtcdSystem();
    return new ClusterSetup(system, system::close, UnaryOperator.identity());
  }

  /**
   * Palisade, with the JVM options and the environment of {@code palisade cluster up}.
   *
   * @param settings those that differ from the defaults
   */
  public static ClusterSetup palisade(Map<String, String> settings) throws IOException {
    return palisade(settings, newClusterId(), UnaryOperator.identity());
  }

  /** The same with TLS. */
  public static ClusterSetup palisade(Map<String, String> settings, Certificates tls)
      throws IOException {
    return palisade(settings, tls.clusterId(), tls::asClient).flags(tls::flags);
  }

  private static ClusterSetup palisade(
      Map<String, String> settings, long clusterId, UnaryOperator<PalisadeClientBuilder> asClient)
      throws IOException {
    List<String> server = new ArrayList<>(ServerProgram.command(NODES));
    server.add("--until-stdin-closes");
    PalisadeSystem system = new PalisadeSystem(server, clusterId, settings, asClient);
    return new ClusterSetup(system, system::close, asClient);
  }

  static long newClusterId() {
    return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  }

  /**
   * The nodes connect through proxies, so that their links can be impaired. This has a price: round
   * trips take longer, the port of a dead node does not refuse connections, and a load in this
   * process delays heartbeats, because the proxies run here.
   */
  public ClusterSetup proxied() {
    isProxied = true;
    return this;
  }

  /**
   * Palisade's nodes use only the JVM's quick compiler. This suits a light load, where the other
   * one would take most of the processors from several new clusters.
   */
  public ClusterSetup light() {
    isLight = true;
    return this;
  }

  /** The nodes serve etcd's API, at {@link RigCluster#etcdEndpoints}. */
  public ClusterSetup withEtcdApi() throws IOException {
    if (system instanceof PalisadeSystem) {
      etcdPorts =
          FreePorts.choose(NODES, new Random()).stream().map(port -> "127.0.0.1:" + port).toList();
    }
    return this;
  }

  /**
   * Peers and clients use mutual TLS, and Palisade starts to serve as {@code palisade etcd} does.
   * Clients get their certificate from {@link Cluster#clientTls}.
   */
  public ClusterSetup asEtcdIsRun() {
    if (system instanceof PalisadeSystem palisade) {
      palisade.enableTls();
      flags(_ -> List.of("--await-first-leader=true"));
    } else {
      ((EtcdSystem) system).enableTls();
    }
    return this;
  }

  /** The libraries that the planned faults need. */
  public ClusterSetup preloads(Set<Preload> libraries) {
    preloads = libraries;
    return this;
  }

  /** Further flags of a node, asked for at each start; replaces those given before. */
  public ClusterSetup flags(Function<NodePlan, List<String>> ofNode) {
    flags = ofNode;
    return this;
  }

  /** Further environment variables of a node, asked for at each start. */
  public ClusterSetup variables(Function<NodePlan, Map<String, String>> ofNode) {
    variables = ofNode;
    return this;
  }

  /** Changes the addresses under which the nodes know each other. */
  public ClusterSetup peers(UnaryOperator<NodePlan> asKnown) {
    peers = asKnown;
    return this;
  }

  /**
   * Starts the nodes in a new folder, and waits until all serve.
   *
   * @throws CommandFailed if they cannot run here, or do not start
   */
  public RigCluster start() throws IOException, InterruptedException {
    TemporaryFolder folder = TemporaryFolder.create();
    try {
      return startIn(folder);
    } catch (InterruptedException | RuntimeException e) {
      folder.close();
      throw e;
    }
  }

  /** The same in this folder. Closing one of the two removes both. */
  public RigCluster startIn(TemporaryFolder folder) throws InterruptedException {
    folder.beforeRemoval(closeSystem);
    long seed = ThreadLocalRandom.current().nextLong();
    ClusterShape shape = new ClusterShape(NODES, NetKind.PROXY, folder.path(), preloads, seed);
    try {
      return RigCluster.awaitStart(
          Cluster.start(new Configured(), shape), folder, asClient, etcdPorts);
    } catch (ClusterException | NetException e) {
      throw new CommandFailed(ExitCode.ERROR, String.valueOf(e.getMessage()));
    }
  }

  /** The system, as this setup changes it. */
  private final class Configured implements SystemUnderTest {
    @Override
    public String name() {
      return system.name();
    }

    @Override
    public Optional<String> unavailableReason() {
      return system
          .unavailableReason()
          .or(
              () ->
                  preloads.stream()
                      .flatMap(each -> Libraries.unavailableReason(each).stream())
                      .findFirst());
    }

    @Override
    public List<String> command(NodePlan node, List<NodePlan> all) {
      List<String> line =
          new ArrayList<>(system.command(linked(node), all.stream().map(peers).toList()));
      if (isLight) {
        line.add(1, "-XX:TieredStopAtLevel=1");
      }
      if (!etcdPorts.isEmpty()) {
        line.add("--listen-etcd=" + etcdPorts.get(node.number() - 1));
      }
      line.addAll(flags.apply(node));
      return line;
    }

    @Override
    public Map<String, String> environment(NodePlan node) {
      Map<String, String> all = new TreeMap<>(system.environment(linked(node)));
      all.putAll(variables.apply(node));
      return all;
    }

    private NodePlan linked(NodePlan node) {
      return isProxied
          ? node
          : new NodePlan(
              node.number(),
              node.generation(),
              node.directory(),
              node.client(),
              node.peerBind(),
              Map.of(),
              Optional.empty());
    }

    @Override
    public ClientTls clientTls(NodePlan any) {
      return system.clientTls(any);
    }

    @Override
    public NodeView observe(NodePlan node) {
      return system.observe(node);
    }

    @Override
    public Path logDirectory(NodePlan node) {
      return system.logDirectory(node);
    }

    @Override
    public Path stateDirectory(NodePlan node) {
      return system.stateDirectory(node);
    }
  }
}
