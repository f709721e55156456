package dev.palisade.kv.server;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.observe.Canary;
import dev.palisade.kv.server.observe.ServerFigures;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.FencesGrpc;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.SessionsGrpc;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.log.RosterFile;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.runtime.FileDisk;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.awaitility.Awaitility;

/**
 * Real servers in this process, each with a state in memory that is rebuilt from its log.
 *
 * <p>A pause of a busy machine must not depose a leader in the middle of a test, so nodes have an
 * election timeout of five seconds unless the test sets one. Only the first node is impatient, so
 * that the first election is quick. It then hands over, and the others refuse its pre-votes.
 */
public final class ServerCluster implements AutoCloseable {
  private static final String ELECTION_TIMEOUT = "election-timeout-millis";
  private static final NodeId IMPATIENT = new NodeId(1);

  private final Path directory;
  private final String members;
  private final Map<NodeId, PalisadeServer> servers = new TreeMap<>();
  private final Map<NodeId, Integer> clientPorts = new TreeMap<>();
  private final Map<NodeId, ManagedChannel> channels = new TreeMap<>();
  private final Function<NodeId, Map<String, String>> settings;
  public final ConcurrentLinkedQueue<String> halts = new ConcurrentLinkedQueue<>();

  public ServerCluster(Path directory, Map<String, String> settings) throws IOException {
    this(directory, settings, 0);
  }

  /**
   * @param absent further voters, from id 4 on, that never start; the cluster serves at the
   *     baseline, as one that an older release has founded without them
   */
  public ServerCluster(Path directory, Map<String, String> settings, int absent)
      throws IOException {
    this(directory, _ -> settings, 3, absent);
  }

  /** This many nodes, each with settings of its own. */
  public ServerCluster(
      Path directory, Function<NodeId, Map<String, String>> settings, int size, int absent)
      throws IOException {
    this.directory = directory;
    this.settings = settings;
    List<String> texts = new ArrayList<>();
    for (int i = 1; i <= size + absent; i++) {
      int clientPort = LoopbackPorts.next();
      if (i <= size) {
        clientPorts.put(new NodeId(i), clientPort);
      }
      texts.add(i + "=127.0.0.1:" + LoopbackPorts.next() + ",127.0.0.1:" + clientPort);
    }
    members = String.join(";", texts);
    if (absent > 0) {
      for (NodeId id : clientPorts.keySet()) {
        try (FileDisk log = FileDisk.open(new DataFolder(directory.resolve(id.toString())).log())) {
          RosterFile.prepare(log, FeatureLevel.OLDEST);
        }
      }
    }
    startAll();
    if (size > 1 && !settings.apply(IMPATIENT).containsKey(ELECTION_TIMEOUT)) {
      Awaitility.await("a patient leader")
          .atMost(Duration.ofSeconds(60))
          .pollInterval(Duration.ofMillis(10))
          .until(this::handOverToAPatientNode);
    }
    if (absent == 0) { // Until then, the leader refuses newer commands and adds entries of its own.
      Awaitility.await("the newest feature level")
          .atMost(Duration.ofSeconds(60))
          .pollInterval(Duration.ofMillis(10))
          .until(() -> running().stream().allMatch(this::hasAppliedNewestLevel));
    }
  }

  private boolean hasAppliedNewestLevel(NodeId id) {
    var replica = server(id).node().replica();
    return replica.membership().featureLevel() == FeatureLevel.newest()
        && replica.applier().appliedIndex() >= replica.status().lastIndex();
  }

  /** Whether a patient node leads, and all others know it. */
  private boolean handOverToAPatientNode() {
    NodeId leader = leaderNow().orElse(null);
    if (IMPATIENT.equals(leader)) {
      server(IMPATIENT).node().replica().transfer(new NodeId(2), (_, _) -> {});
    }
    return leader != null
        && !leader.equals(IMPATIENT)
        && servers.values().stream().allMatch(each -> leader.equals(each.node().status().leader()));
  }

  public static ServerCluster of(Path directory) throws IOException {
    return new ServerCluster(directory, Map.of());
  }

  /** One node starts at once and costs little, so prefer it unless the test needs a follower. */
  public static ServerCluster ofOne(Path directory, Map<String, String> settings)
      throws IOException {
    return new ServerCluster(directory, _ -> settings, 1, 0);
  }

  /** A leader and a follower, for a test that stops neither. */
  public static ServerCluster ofTwo(Path directory, Map<String, String> settings)
      throws IOException {
    return new ServerCluster(directory, _ -> settings, 2, 0);
  }

  public void startAll() throws IOException {
    for (NodeId id : clientPorts.keySet()) {
      if (!servers.containsKey(id)) {
        start(id);
      }
    }
  }

  public void start(NodeId id) throws IOException {
    Map<String, String> flags = new TreeMap<>(settings.apply(id));
    flags.putIfAbsent(ELECTION_TIMEOUT, id.equals(IMPATIENT) ? "600" : "5000");
    flags.putIfAbsent("disk-deadline-millis", "20000");
    flags.putIfAbsent("evacuate-leader", "false");
    flags.putIfAbsent("canary-seconds", "0"); // Tests count entries and calls.
    flags.put("node-id", String.valueOf(id.value()));
    flags.put("cluster-id", "7");
    flags.put("data", directory.resolve(id.toString()).toString());
    flags.put("members", members);
    flags.put("segment-bytes", "1048576");
    flags.put("compare-states-seconds", "0");
    servers.put(
        id,
        PalisadeServer.start(
            ServerConfig.load(flags, Map.of(), Optional.empty()),
            new NodeStorage(new StoreWithoutSnapshots(new MemoryStore()), new EmptySnapshots()),
            (actor, cause) -> halts.add(id + " " + actor + ": " + cause)));
  }

  /** Takes a snapshot whenever a client asks for one, but keeps nothing. */
  private static final class EmptySnapshots extends NoSnapshots {
    @Override
    public Snapshot take(Membership initial) {
      return new Snapshot(EntryId.ZERO, initial, "empty");
    }
  }

  public void stop(NodeId id) throws IOException {
    PalisadeServer server = servers.remove(id);
    if (server != null) {
      server.close();
    }
  }

  /** Stops a node without a leadership transfer, so that it looks like a crash to the others. */
  public void crash(NodeId id) throws IOException {
    PalisadeServer server = servers.remove(id);
    if (server != null) {
      server.node().close();
      server.abandon();
    }
  }

  public List<NodeId> running() {
    return List.copyOf(servers.keySet());
  }

  public PalisadeServer server(NodeId id) {
    return Optional.ofNullable(servers.get(id)).orElseThrow();
  }

  public Edge edge(NodeId id) {
    return server(id).edge();
  }

  public ClientLoop clients(NodeId id) {
    return server(id).clients();
  }

  public Canary canary(NodeId id) {
    return server(id).canary();
  }

  public ServerFigures figures(NodeId id) {
    return server(id).figures();
  }

  public List<QueueUse> queues(NodeId id) {
    return server(id).queues();
  }

  public List<String> methods(NodeId id) {
    return server(id).methods();
  }

  public NodeId leader() {
    return leaderNow().orElseGet(this::awaitLeader);
  }

  private NodeId awaitLeader() {
    return Awaitility.await("a leader among " + running())
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(5))
        .until(this::leaderNow, Optional::isPresent)
        .orElseThrow();
  }

  public NodeId follower() {
    NodeId leader = leader();
    return running().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
  }

  public KvGrpc.KvBlockingStub kv(NodeId id) {
    return KvGrpc.newBlockingStub(channel(id)).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  public FencesGrpc.FencesBlockingStub fences(NodeId id) {
    return FencesGrpc.newBlockingStub(channel(id)).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  public SessionsGrpc.SessionsBlockingStub sessions(NodeId id) {
    return SessionsGrpc.newBlockingStub(channel(id)).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  public NodeGrpc.NodeBlockingStub node(NodeId id) {
    return NodeGrpc.newBlockingStub(channel(id)).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  public ManagedChannel channel(NodeId id) {
    return channels.computeIfAbsent(
        id,
        _ ->
            NettyChannelBuilder.forAddress(
                    "127.0.0.1", Optional.ofNullable(clientPorts.get(id)).orElseThrow())
                .usePlaintext()
                .build());
  }

  public String endpoint(NodeId id) {
    return "127.0.0.1:" + clientPorts.get(id);
  }

  /** Calls the current leader; one that has just stopped is not called again. */
  public <T> T atLeader(Function<NodeId, T> call) {
    for (int attempt = 0; ; attempt++) {
      try {
        return call.apply(leader());
      } catch (StatusRuntimeException e) {
        boolean movedOn = e.getStatus().getCode() == Status.Code.UNAVAILABLE;
        if (!movedOn || attempt == 50) {
          throw e;
        }
        channels.values().forEach(ManagedChannel::resetConnectBackoff);
      }
    }
  }

  /** The error that a refused unary call carries in its status. */
  public static Error errorOf(Throwable thrown) {
    com.google.rpc.Status status = StatusProto.fromThrowable(thrown);
    if (status == null || status.getDetailsCount() == 0) {
      throw new AssertionError("no error details in " + thrown, thrown);
    }
    try {
      return status.getDetails(0).unpack(Error.class);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private Optional<NodeId> leaderNow() {
    return servers.entrySet().stream()
        .filter(server -> server.getValue().node().status().role() == RoleName.LEADER)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    for (NodeId id : running()) {
      try {
        servers.remove(id).abandon(); // The last leader would wait in vain for a successor.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
