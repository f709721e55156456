package dev.palisade.harness.internal.palisade;

import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.client.PalisadeException;
import dev.palisade.harness.cluster.Attacks;
import dev.palisade.harness.cluster.ClientTls;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.Membership;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.cluster.NodeView;
import dev.palisade.harness.cluster.SplitBrainRule;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.internal.hostile.PalisadeAttacks;
import dev.palisade.harness.net.Commands;
import dev.palisade.harness.net.NetException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A cluster of Palisade servers. Thread-safe; close it after the cluster. */
public final class PalisadeSystem implements SystemUnderTest, AutoCloseable {
  private static final Duration LOOK = Duration.ofMillis(900);

  /** A client's default timeout: a node that answers within it serves, even if it misses a look. */
  private static final Duration CALL = Duration.ofSeconds(5);

  private final List<String> server;
  private volatile long clusterId;
  private final Map<String, String> settings;
  private final UnaryOperator<PalisadeClientBuilder> observing;
  private volatile boolean hasTls;
  private volatile boolean hasBackup;

  /** Null unless the nodes have names. */
  private volatile @Nullable ChosenIds chosen;

  private final Map<Duration, PalisadeClient> observers = new LinkedHashMap<>();

  /**
   * Creates a system whose servers run with default settings, except for these.
   *
   * @param server the command that runs a server; settings are appended as {@code --name=value}; it
   *     must exit when its standard input is closed
   * @param clusterId positive, unique per run
   * @param settings by the name of the server's flag
   */
  public PalisadeSystem(List<String> server, long clusterId, Map<String, String> settings) {
    this(server, clusterId, settings, UnaryOperator.identity());
  }

  /**
   * The same for nodes that not every client may ask.
   *
   * @param observing configures the client that observes the nodes, for example its certificate
   */
  public PalisadeSystem(
      List<String> server,
      long clusterId,
      Map<String, String> settings,
      UnaryOperator<PalisadeClientBuilder> observing) {
    this.observing = observing;
    this.server = List.copyOf(server);
    this.clusterId = clusterId;
    this.settings = Map.copyOf(settings);
  }

  /** Makes peers and clients use mutual TLS. Call it before the cluster starts. */
  public void enableTls() {
    hasTls = true;
  }

  /** Makes the cluster keep an encrypted continuous backup. Call it before the cluster starts. */
  public void enableBackup() {
    hasBackup = true;
  }

  /** Gives the nodes names, and lets the cluster replace lost ones. Call it before it starts. */
  public void replaceLostMembers() {
    chosen = new ChosenIds();
  }

  @Override
  public String name() {
    return "palisade";
  }

  @Override
  public Optional<String> unavailableReason() {
    return Optional.empty();
  }

  @Override
  public List<String> command(NodePlan node, List<NodePlan> all) {
    List<String> line = new ArrayList<>(server);
    String name = null;
    if (chosen instanceof ChosenIds ids) {
      ids.planned(all);
      name = ChosenIds.nameOf(node);
      line.addAll(List.of("--name=" + name, "--replace-lost-members=true"));
    } else {
      line.add("--node-id=" + node.member());
      line.add("--cluster-id=" + clusterId);
    }
    line.add("--data=" + data(node));
    line.add("--members=" + members(all));
    if (hasTls) {
      line.add("--tls=" + new RunCertificates(node).issue(node, name, clusterId));
    } else if (!node.client().toString().startsWith("127.")) {
      line.add("--insecure=true"); // In a network namespace of this run.
    }
    if (hasBackup) {
      RunArchive archive = RunArchive.of(node);
      line.add("--backup-to=" + archive.target());
      line.add("--backup-key-file=" + archive.keyFile());
    }
    if (node.generation() > 0 && name == null) {
      line.add("--join=true");
    }
    settings.forEach((key, value) -> line.add("--" + key + "=" + value));
    return line;
  }

  /** Saves a backup of the running cluster. */
  void save(List<NodePlan> all, Path backup) {
    snapshotOf(all, "save", backup.toString());
  }

  @Override
  public Optional<String> verifyBackup(List<NodePlan> all) {
    if (!hasBackup) {
      return Optional.empty();
    }
    RunArchive archive = RunArchive.of(all.getFirst());
    String key = "--key-file=" + archive.keyFile();
    try {
      String restored = snapshotOf(all, "rehearse", archive.target().toString(), key);
      // A rehearsal reads only what the newest moment needs.
      snapshot("verify", archive.target().toString(), key);
      return Optional.of(restored.strip().lines().toList().getLast());
    } catch (NetException failed) {
      throw new ClusterException(
          String.valueOf(failed.getMessage()).replace(String.join(" ", program()), "palisade"),
          failed);
    }
  }

  /** Replaces the data of all nodes, which are stopped, by a backup. The cluster gets a new id. */
  void restore(List<NodePlan> all, Path backup) {
    clusterId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    for (NodePlan node : all) {
      membership().orElseThrow().wipe(node);
      snapshot(
          "restore",
          backup.toString(),
          "--data=" + data(node),
          "--node-id=" + node.member(),
          "--cluster-id=" + clusterId,
          "--members=" + members(all));
    }
  }

  /** Runs a {@code palisade snapshot} that calls these nodes. */
  private String snapshotOf(List<NodePlan> all, String... arguments) {
    String endpoints =
        all.stream().map(node -> node.client().toString()).collect(Collectors.joining(","));
    List<String> line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--endpoints=" + endpoints, "--timeout=60s"));
    if (clientTls(all.getFirst()).folder() instanceof Path certificate) {
      line.add("--tls=" + certificate);
    }
    return snapshot(line.toArray(String[]::new));
  }

  /** Runs {@code palisade snapshot} with the program of the servers. */
  private String snapshot(String... arguments) {
    List<String> line = new ArrayList<>(program());
    line.add("snapshot");
    line.addAll(List.of(arguments));
    return Commands.run(line, "");
  }

  private List<String> program() {
    return server.subList(0, server.lastIndexOf("server"));
  }

  /**
   * Identical for all nodes: member addresses are stored in the log and in snapshots, from which
   * each node learns what to dial.
   */
  private String members(List<NodePlan> all) {
    return all.stream()
        .map(
            node ->
                (chosen == null ? String.valueOf(node.member()) : ChosenIds.nameOf(node))
                    + "="
                    + node.peerBind()
                    + ","
                    + node.client())
        .collect(Collectors.joining(";"));
  }

  @Override
  public Map<String, String> environment(NodePlan node) {
    Map<String, String> variables = new LinkedHashMap<>();
    // RocksDB allocates with malloc; many arenas on few cores only waste memory.
    variables.put("MALLOC_ARENA_MAX", "2");
    variables.put("MALLOC_MMAP_THRESHOLD_", "131072");
    variables.put("MALLOC_TRIM_THRESHOLD_", "131072");
    // RocksDB unpacks its native library there, and the run deletes the directory even after a
    // kill.
    variables.put("ROCKSDB_SHAREDLIB_DIR", node.directory().toString());
    // Peer connections use the JVM's proxy, also for addresses on this machine.
    node.relay()
        .ifPresent(
            relay ->
                variables.put(
                    "JDK_JAVA_OPTIONS",
                    "-Dhttps.proxyHost=%s -Dhttps.proxyPort=%d -Dhttp.nonProxyHosts="
                        .formatted(relay.host(), relay.port())));
    return variables;
  }

  /** A node that may lack data names its leader, but answers no call. */
  @Override
  public boolean ready(NodePlan node) {
    return status(node, CALL)
        .filter(status -> numberOf(status.leader()) != 0 && !status.message().getRepairing())
        .isPresent();
  }

  @Override
  public NodeView observe(NodePlan node) {
    return status(node, LOOK).map(this::viewOf).orElse(NodeView.unreachable());
  }

  private Optional<NodeStatus> status(NodePlan node, Duration timeout) {
    try {
      NodeStatus status = observer(node, timeout).status(node.client().toString());
      if (chosen instanceof ChosenIds ids ? !ids.learn(status) : status.clusterId() != clusterId) {
        return Optional.empty(); // A node of another run has taken the port.
      }
      return Optional.of(status);
    } catch (PalisadeException unanswered) {
      return Optional.empty();
    }
  }

  private NodeView viewOf(NodeStatus status) {
    return new NodeView(
        true,
        status.role().toUpperCase(Locale.ROOT).replace('-', '_'),
        status.term(),
        numberOf(status.leader()),
        status.commitIndex(),
        status.appliedIndex(),
        status.observed().failures().stream()
            .map(
                failure ->
                    new NodeView.Failure(
                        numberOf(failure.node()), failure.sentence().split(":", 2)[0]))
            .toList(),
        chosen == null ? 0 : status.node(),
        OptionalLong.of(status.message().getLastIndex()),
        OptionalLong.of(status.message().getOverwrittenEntries()));
  }

  @Override
  public Set<SplitBrainRule> splitBrainRules() {
    return EnumSet.allOf(SplitBrainRule.class);
  }

  private int numberOf(int id) {
    return chosen instanceof ChosenIds ids ? ids.numberOf(id) : NodePlan.numberOf(id);
  }

  @Override
  public Optional<Membership> membership() {
    PalisadeMembership byIds =
        new PalisadeMembership(node -> observer(node, LOOK).nodes(), PalisadeSystem::data);
    return Optional.of(
        chosen instanceof ChosenIds ids
            ? new NamedMembership(byIds, ids, hasTls ? "https" : "http")
            : byIds);
  }

  @Override
  public Optional<Attacks> attacks() {
    // The attackers have no TLS, so they would test only the handshake.
    return hasTls ? Optional.empty() : Optional.of(new PalisadeAttacks());
  }

  @Override
  public ClientTls clientTls(NodePlan any) {
    return hasTls ? new ClientTls(new RunCertificates(any).ofClients()) : ClientTls.NONE;
  }

  private synchronized PalisadeClient observer(NodePlan any, Duration timeout) {
    return observers.computeIfAbsent(
        timeout,
        _ ->
            observing
                .apply(clientTls(any).palisade())
                .endpoints(any.client().toString())
                .timeout(timeout)
                .build());
  }

  @Override
  public Path logDirectory(NodePlan node) {
    return data(node).resolve("log");
  }

  @Override
  public Path stateDirectory(NodePlan node) {
    return data(node).resolve("state");
  }

  private static Path data(NodePlan node) {
    return node.directory().resolve("data");
  }

  @Override
  public synchronized void close() {
    observers.values().forEach(PalisadeClient::close);
    observers.clear();
  }
}
