package dev.palisade.raft.runtime;

import static dev.palisade.raft.jobs.Job.OnFailure.HALT;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.StateMachine;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.jobs.ActorThread;
import dev.palisade.raft.jobs.EventLoopActor;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.log.RosterFile;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.WalOptions;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.ReplicaParts;
import dev.palisade.raft.replica.bootstrap.Answer;
import dev.palisade.raft.replica.bootstrap.Applicant;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.replica.bootstrap.Sender;
import dev.palisade.raft.replica.health.HealthMonitor;
import dev.palisade.raft.replica.health.HeldTransport;
import dev.palisade.raft.replica.roster.RosterKeeper;
import dev.palisade.raft.replica.roster.RosterMessage;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.SnapshotStore;
import dev.palisade.raft.replica.spi.StateReport;
import dev.palisade.raft.replica.spi.TracedEntry;
import dev.palisade.raft.replica.spi.Transport;
import dev.palisade.raft.transport.Announcements;
import dev.palisade.raft.transport.BootstrapService;
import dev.palisade.raft.transport.CallLinks;
import dev.palisade.raft.transport.GrpcTransport;
import dev.palisade.raft.transport.PeerFigures;
import dev.palisade.raft.transport.PeerListener;
import dev.palisade.raft.transport.PeerPorts;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node of a cluster: a replica with its log on disk, its links to the peers, and a thread for
 * each actor that may block. The algorithm runs on the thread of the links. Thread-safe.
 *
 * @param <R> the state machine's result
 */
public final class RaftNode<R> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  /** A peer has one stream on a connection, or a few requests about a snapshot. */
  private static final int MOST_CALLS_OF_A_CONNECTION = 16;

  /** As large as gRPC would let it grow. To size it, gRPC would ping after every tenth message. */
  private static final int WINDOW_BYTES = 8 << 20;

  private static final long FIRST_WARNING_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long NEXT_WARNING_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final SecureRandom RANDOM = new SecureRandom();

  private static final Job REPLICA = Job.network("replica", HALT).on("peers-0");
  private static final Job LOG_WRITER = Job.actor("log-writer");
  private static final Job APPLIER = Job.actor("applier");
  private static final Job SNAPSHOTS = Job.actor("snapshots");
  private static final Job DETECTORS = Job.actor("detectors");

  /**
   * The parts that the caller provides and closes, after the node.
   *
   * @param snapshots the snapshots of this state machine
   * @param jobs runs the threads, which stop with the node
   */
  public record Parts<R>(
      StateMachine<R> stateMachine,
      SnapshotStore snapshots,
      SnapshotOptions snapshotOptions,
      ReplicaListener listener,
      Jobs jobs) {}

  /** The log and the directory below it. */
  private record Storage(FileDisk disk, Wal wal) {
    static Storage open(NodeConfig config, Jobs jobs) throws IOException {
      FileDisk disk = FileDisk.open(config.log().directory(), jobs);
      LogIdentity identity = new LogIdentity(config.clusterId(), config.self());
      WalOptions options =
          new WalOptions(
              identity,
              config.log().segmentBytes(),
              WalOptions.DEFAULT_TAIL_CACHE_BYTES,
              RANDOM.nextLong(),
              config.log().whenEmpty());
      try {
        return new Storage(disk, Wal.open(disk, options));
      } catch (IOException | RuntimeException e) {
        disk.close();
        throw e;
      }
    }

    void close() throws IOException {
      try (disk) {
        wal.close();
      }
    }
  }

  private final NodeConfig config;
  private final FileDisk disk;
  private final Wal wal;
  private final Jobs network;
  private final Jobs actors;
  private final EventLoopGroup eventLoops;
  private final GrpcTransport transport;
  private final PeerAddresses addresses;
  private final Replica<R> replica;
  private final EventLoopActor replicaTurns;
  private final GatheredSignal replicaSignal;
  private final ActorThread logThread;
  private final ActorThread applyThread;
  private final ActorThread snapshotThread;
  private final ActorThread monitorThread;
  private final HealthMonitor monitor;
  private final RosterKeeper roster;
  private final BootstrapService newcomers;
  private final PeerPorts server;

  private volatile Supplier<SortedMap<Long, NodeId>> grants = TreeMap::new;
  private volatile BiConsumer<String, Boolean> otherClusters = (_, _) -> {};
  private boolean closed;

  /** Only the thread of the log uses it. */
  private long nextWarningNanos = System.nanoTime() + FIRST_WARNING_NANOS;

  private RaftNode(NodeConfig config, Storage storage, Parts<R> parts) throws IOException {
    this.config = config;
    newcomers =
        new BootstrapService(answer(config, new PeerState.Preparing(true), config.initial()));
    disk = storage.disk();
    wal = storage.wal();
    network = parts.jobs().group();
    actors = parts.jobs().group();
    Worker peers = network.start(REPLICA);
    eventLoops = peers.loop();
    transport = new GrpcTransport(addressesOf(config), wal, eventLoops, config.security(), network);
    Transport held = new HeldTransport(transport, this::takesPart);
    wal.onDamage(damage -> parts.jobs().halt("log", damage));
    addresses = new PeerAddresses(config.self(), config.peerAddresses());
    snapshotThread = new ActorThread(actors, SNAPSHOTS);
    applyThread = new ActorThread(actors, APPLIER);
    logThread = new ActorThread(actors, LOG_WRITER);
    replicaTurns = new EventLoopActor(peers);
    actors.atStop(replicaTurns::stop);
    replicaSignal = new GatheredSignal(replicaTurns::signal);
    monitorThread = new ActorThread(actors, DETECTORS);
    ReplicaListener listener = new GuardedListener(parts.listener(), this::reach);
    CoreConfig coreConfig =
        new CoreConfig(
            config.self(), config.timeouts(), config.limits(), Replica.NO_OP_STORED_BYTES);
    replica =
        new Replica<>(
            new ReplicaParts<>(
                coreConfig,
                config.initial(),
                wal,
                parts.stateMachine(),
                parts.snapshots(),
                parts.snapshotOptions(),
                config.compareEveryNanos(),
                FeatureLevel.newest(),
                held,
                new SystemTime(),
                new Replica.Signals(
                    replicaSignal, logThread::signal, applyThread::signal, snapshotThread::signal),
                listener,
                config.maxClockOffsetMillis(),
                RANDOM.nextLong()));
    monitor =
        new HealthMonitor(
            replica, held, new SystemTime(), listener, config.detectors(), RANDOM.nextLong());
    roster = openRoster(listener);
    transport.folder(roster.folder());
    reach(replica.membership());
    server = config.security().listeningOn(config.listen(), () -> {}, this::buildServer);
    parts.jobs().measure(this::queues);
  }

  private static GrpcTransport.Addresses addressesOf(NodeConfig config) {
    Map<NodeId, InetSocketAddress> peers = new TreeMap<>(config.peerAddresses());
    peers.remove(config.self());
    InetSocketAddress own = config.ownAddress();
    return new GrpcTransport.Addresses(
        config.clusterId(),
        config.self(),
        FeatureLevel.newest(),
        own.getHostString() + ":" + own.getPort(),
        peers);
  }

  private RosterKeeper openRoster(ReplicaListener listener) throws IOException {
    RosterKeeper.Ports ports =
        new RosterKeeper.Ports(
            replica::membership,
            replica::foundersSupport,
            transport::send,
            new SystemTime(),
            logThread::signal,
            listener);
    return new RosterKeeper(
        config.self(),
        FeatureLevel.newest(),
        wal.hardState(),
        RosterFile.open(disk),
        RANDOM.nextLong(),
        ports);
  }

  /** Whether this node votes and acknowledges; one with an empty folder asks its peers first. */
  public boolean takesPart() {
    return roster.takesPart();
  }

  /** Why this node does not take part yet, and what to do; null if nothing needs doing. */
  public @Nullable String obstacle() {
    return roster.obstacle();
  }

  private void reach(Membership membership) {
    transport.members(membership);
    transport.reach(addresses.of(membership), PeerAddresses.schemesOf(membership));
  }

  /**
   * Opens the log, starts to listen and joins its peers.
   *
   * @throws dev.palisade.raft.log.CorruptLogException if the log is damaged
   * @throws dev.palisade.raft.log.LogIdentityException if the log belongs to another node
   * @throws dev.palisade.raft.replica.roster.IdHasRunException if the peers refused this folder
   *     before
   * @throws IOException if the disk or the port cannot be used
   */
  public static <R> RaftNode<R> start(NodeConfig config, Parts<R> parts) throws IOException {
    return start(config, parts, Event.Restrained.NOT);
  }

  /**
   * The same for a node that is {@linkplain Replica#restrain restrained} from its first turn on.
   */
  public static <R> RaftNode<R> start(NodeConfig config, Parts<R> parts, Event.Restrained restraint)
      throws IOException {
    Storage storage = Storage.open(config, parts.jobs());
    try {
      RaftNode<R> node = new RaftNode<>(config, storage, parts);
      node.replica.restrain(restraint);
      node.run();
      return node;
    } catch (IOException | RuntimeException e) {
      storage.close();
      throw e;
    }
  }

  public Replica<R> replica() {
    return replica;
  }

  /** The calls that this loop reads in one pass wake the replica once. */
  public void gatherCallsOf(EventExecutor clients) {
    replicaSignal.gatherOn(clients);
  }

  /**
   * Describes this node to peers that have no ids yet.
   *
   * @param applied the payload of the last configuration that was applied, if any; any thread calls
   *     it
   */
  public void answerNewcomers(@Nullable Charter charter, Supplier<byte @Nullable []> applied) {
    newcomers.describeAs(
        () -> {
          byte[] payload = applied.get();
          Membership members =
              payload == null ? config.initial() : MembershipCodec.decode(ByteBuffer.wrap(payload));
          PeerState state =
              new PeerState.Running(
                  config.clusterId(),
                  charter,
                  members,
                  List.copyOf(roster.roster().folders().keySet()),
                  grants.get());
          return answer(config, state, members);
        });
  }

  private static Answer answer(NodeConfig config, PeerState state, Membership members) {
    NodeId self = config.self();
    return new Answer(
        state, Sender.of(addressesOf(config).own(), members.addresses().get(self), self));
  }

  /**
   * Passes on the empty nodes that ask for the place of a member, and tells them the ids that they
   * have got. A network thread calls both.
   */
  public void answerApplicants(
      Consumer<Applicant> listener, Supplier<SortedMap<Long, NodeId>> given) {
    grants = given;
    newcomers.onApplicant(config.security(), listener);
  }

  /** See {@link PeerListener#calledByOtherCluster}. */
  public void onOtherCluster(BiConsumer<String, Boolean> listener) {
    otherClusters = listener;
  }

  /** What this node tells its peers about itself, and what they have told it. */
  public Announcements announcements() {
    return transport.announcements();
  }

  /** The links for the calls that followers forward. */
  public CallLinks calls() {
    return transport.calls();
  }

  /** Its failure detectors. */
  public HealthMonitor monitor() {
    return monitor;
  }

  /** The status of the replica after its last turn. */
  public Status status() {
    return replica.status();
  }

  /** The figures of its threads, its disk and its links. */
  public NodeFigures figures() {
    SortedMap<NodeId, PeerFigures> peers = new TreeMap<>();
    for (NodeId member : replica.membership().members()) {
      PeerFigures figures = transport.figures(member);
      if (figures != null) {
        peers.put(member, figures);
      }
    }
    return new NodeFigures(
        List.of(
            replicaTurns.figures(),
            logThread.figures(),
            applyThread.figures(),
            snapshotThread.figures(),
            monitorThread.figures()),
        disk.syncs(),
        wal.stagedBytes(),
        peers,
        replica.status().announcedCommitIndex(),
        monitor.health(),
        transport.awaitedPeers());
  }

  /** How full the queues for snapshots, for the detectors and of the fullest link are. */
  private List<QueueUse> queues() {
    int waiting =
        figures().peers().values().stream().mapToInt(PeerFigures::waiting).max().orElse(0);
    return List.of(
        replica.snapshotter().queue(),
        monitor.queue(),
        new QueueUse("peer_link", waiting, PeerFigures.MOST_WAITING));
  }

  /**
   * If this node leads, transfers leadership to the voter whose log is the most complete, and waits
   * for the result.
   *
   * @param timeoutMillis how long to wait at most
   * @return true if this node no longer leads, or never did
   */
  public boolean handOver(long timeoutMillis) throws InterruptedException {
    Status status = replica.status();
    Optional<NodeId> furthest = replica.furthestVoter();
    if (status.role() != RoleName.LEADER || furthest.isEmpty()) {
      return status.role() != RoleName.LEADER;
    }
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    replica.transfer(furthest.get(), (done, _) -> ended.complete(done));
    try {
      return ended.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  /**
   * Stops the replica, writes what is staged, and closes the log. It ends pending calls, but does
   * not transfer leadership.
   */
  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    server.shutdownNow();
    transport.close();
    actors.close();
    replica.stopped();
    try (network;
        disk) {
      wal.close();
    }
  }

  private void run() throws IOException {
    if (!takesPart()) {
      LOG.info(
          "the data folder is empty; asking the other nodes whether {} has run", config.self());
    }
    server.start();
    logThread.start(
        this::writeToDisk,
        () -> Math.min(roster.nextDeadlineNanos(), replica.logWriter().nextNoteNanos()));
    applyThread.start(replica.applier()::runOnce, replica.applier()::nextDeadlineNanos);
    snapshotThread.start(replica.snapshotter()::runOnce, replica.snapshotter()::nextDeadlineNanos);
    replica.start();
    transport.connect();
    replicaTurns.start(replica::runOnce, replica::nextDeadlineNanos);
    monitorThread.start(monitor::runOnce, monitor::nextDeadlineNanos);
  }

  /** The roster is in the log's directory, and changes rarely: one thread writes both. */
  private boolean writeToDisk() {
    boolean wroteLog = replica.logWriter().runOnce();
    replica.logWriter().noteCommitted();
    boolean worked = roster.runOnce();
    if (roster.obstacle() instanceof String why && System.nanoTime() - nextWarningNanos >= 0) {
      nextWarningNanos = System.nanoTime() + NEXT_WARNING_NANOS;
      LOG.warn("cannot form a cluster with a peer yet: {}", why);
    }
    return worked || wroteLog;
  }

  private Server buildServer(NettyServerBuilder port) {
    return port.bossEventLoopGroup(eventLoops)
        .workerEventLoopGroup(eventLoops)
        .directExecutor()
        .flowControlWindow(WINDOW_BYTES)
        .maxInboundMessageSize(GrpcTransport.MAX_FRAME_BYTES)
        .maxConcurrentCallsPerConnection(MOST_CALLS_OF_A_CONNECTION)
        .addService(transport.service(new Inbound()))
        .addService(newcomers.guarded())
        .build();
  }

  /** Passes messages of peers to the replica and its snapshotter. */
  private final class Inbound implements PeerListener {
    @Override
    public boolean admits(NodeId from, long folder, Message message) {
      return roster.admits(from, folder, message);
    }

    @Override
    public void received(NodeId from, long folder, RosterMessage message) {
      roster.received(from, folder, message);
    }

    @Override
    public void received(NodeId from, Message message, EntryBatch entries) {
      replica.receive(from, message, entries);
    }

    @Override
    public void received(NodeId from, SnapshotMessage message) {
      switch (message) {
        case SnapshotMessage.Question question -> replica.snapshotter().asked(from, question);
        case SnapshotMessage.Answer answer -> replica.snapshotter().answered(from, answer);
      }
    }

    @Override
    public void received(NodeId from, StateReport report) {
      replica.receive(from, report);
    }

    @Override
    public void received(TracedEntry entry) {
      replica.receive(entry);
    }

    @Override
    public void received(NodeId from, Beat beat) {
      monitor.received(from, beat);
    }

    @Override
    public void supports(NodeId peer, int level) {
      replica.supports(peer, level);
    }

    @Override
    public void connected(NodeId peer, long run) {
      replica.connected(peer, run);
    }

    @Override
    public void calledByOtherCluster(String address, boolean isCertified) {
      otherClusters.accept(address, isCertified);
    }

    @Override
    public void gone(NodeId peer) {
      replica.peerGone(peer);
    }
  }
}
