package dev.palisade.kv.server;

import static dev.palisade.kv.server.Damage.repeatAndHeed;
import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.admin.EventCounts;
import dev.palisade.kv.admin.Health;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.admin.Scrapes;
import dev.palisade.kv.audit.AuditLog;
import dev.palisade.kv.backup.rollback.RollbackCheck;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.Ports;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.gateway.Probes;
import dev.palisade.kv.server.backup.ContinuousBackup;
import dev.palisade.kv.server.backup.Rehearsals;
import dev.palisade.kv.server.bootstrap.MemberUpkeep;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.NodeConfigs;
import dev.palisade.kv.server.config.NodeTls;
import dev.palisade.kv.server.config.PortUrl;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.disk.Chores;
import dev.palisade.kv.server.disk.FullDisk;
import dev.palisade.kv.server.disk.SpaceWatch;
import dev.palisade.kv.server.etcd.EtcdPort;
import dev.palisade.kv.server.etcd.EtcdProbes;
import dev.palisade.kv.server.etcd.EtcdServices;
import dev.palisade.kv.server.etcd.HealthReads;
import dev.palisade.kv.server.etcd.Practice;
import dev.palisade.kv.server.etcd.StartGate;
import dev.palisade.kv.server.eviction.EvictionHook;
import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.server.observe.AnomalyWatch;
import dev.palisade.kv.server.observe.CallEvents;
import dev.palisade.kv.server.observe.Canary;
import dev.palisade.kv.server.observe.CertificateWatch;
import dev.palisade.kv.server.observe.Diagnostics;
import dev.palisade.kv.server.observe.HeadroomWatch;
import dev.palisade.kv.server.observe.KeyTotal;
import dev.palisade.kv.server.observe.NodeEvents;
import dev.palisade.kv.server.observe.RecentEvents;
import dev.palisade.kv.server.observe.ServerFigures;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientCapacity;
import dev.palisade.kv.server.port.ClientConnections;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.server.port.ClientPort;
import dev.palisade.kv.server.port.ClientScheduler;
import dev.palisade.kv.server.port.ClientSecurity;
import dev.palisade.kv.server.port.EdgeTimer;
import dev.palisade.kv.server.port.HandshakeQueue;
import dev.palisade.kv.server.port.NativeAccess;
import dev.palisade.kv.server.port.Passwords;
import dev.palisade.kv.server.port.PeerCalls;
import dev.palisade.kv.server.service.ActivityCalls;
import dev.palisade.kv.server.service.DiagnosticsService;
import dev.palisade.kv.server.service.LeaderActions;
import dev.palisade.kv.server.service.LongReads;
import dev.palisade.kv.server.service.NodeService;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.server.service.OperationServices;
import dev.palisade.kv.server.service.PrefixesCall;
import dev.palisade.kv.server.service.SnapshotService;
import dev.palisade.kv.server.service.WireFigures;
import dev.palisade.kv.state.RestorableStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.kv.trace.Tracing;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.jobs.Halt;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.LoopProbe;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.roster.IdHasRunException;
import dev.palisade.raft.runtime.RaftNode;
import dev.palisade.raft.runtime.SystemTime;
import io.grpc.BindableService;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One complete node: the replica, its state machine, and the services for clients. Peers and
 * clients have separate threads, so that neither can starve the other. Thread-safe.
 */
public final class PalisadeServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private static final long DRAIN_POLL_MILLIS = 10;
  private static final long HAND_OVER_MILLIS = 2_000;
  private static final long DRAIN_MILLIS = 1_000;
  private static final long CURRENT_ENTRIES = 100;
  private static final Job HEALTH = Job.periodic("health", 1_000, REPORT).on(EdgeTimer.THREAD);
  private static final Job SUSPICIONS =
      Job.periodic("suspicions", 250, REPORT).on(EdgeTimer.THREAD);

  private final ServerConfig config;
  private final NodeTls tls;
  private final Halt halt;
  private final Leadership leadership;
  private final StateStorage storage;
  private final RestorableStateMachine state;
  private final RaftNode<Outcome> node;
  private final TimeSource time = new SystemTime();

  /** These use the replica, and stop before it. */
  private final Jobs upkeep;

  /** These stop after the replica, so that its last answers reach their clients. */
  private final Jobs jobs;

  private final Worker clientThread;
  private final Worker timer;
  private final Connections connections = new Connections(time);
  private final ClientLoop clients;
  private final LongReads longReads;
  private final Passwords passwords;
  private final HandshakeQueue handshakes;
  private final Edge edge;
  private final SpaceWatch space;
  private final SnapshotService snapshots;
  private final ClientCapacity capacity;
  private final ClientPort port;

  private final EtcdProbes probes;
  private final @Nullable EtcdPort etcd;
  private final ServerFigures figures;
  private final Canary canary;
  private final @Nullable ContinuousBackup backup;
  private final EvictionHook evictions;
  private final MemberUpkeep members;
  private final CompletableFuture<@Nullable Void> removed = new CompletableFuture<>();
  private final CompletableFuture<Damage> damaged = new CompletableFuture<>();
  private final CompletableFuture<String> full = new CompletableFuture<>();
  private final CompletableFuture<IdHasRunException> refused = new CompletableFuture<>();
  private volatile @Nullable Scrapes scrapes;
  private boolean closed;

  private PalisadeServer(
      ServerConfig config, NodeStorage nodeStorage, Jobs ofProcess, Diagnostics diagnostics)
      throws IOException {
    this.config = config;
    halt = ofProcess::halt;
    upkeep = ofProcess.group(this::halted);
    jobs = ofProcess.group(this::halted);
    tls = NodeTls.open(config);
    tls.all().forEach(each -> jobs.atStop(each::close));
    storage = nodeStorage.storage();
    state = new RestorableStateMachine(storage, config.memory().stateSizes());
    backup = openBackup();
    AuditLog audit = config.security().audit().open(jobs, config.data());
    clientThread = jobs.start(ClientScheduler.JOB);
    clients = new ClientLoop(clientThread.loop(), e -> halted("clients", e));
    handshakes = new HandshakeQueue(jobs.start(HandshakeQueue.JOB));
    passwords = new Passwords(jobs, this::policy, clients::run, config.etcd().bcryptCost());
    leadership =
        new Leadership(
            config.cluster().initialMembership().addresses(),
            3 * config.timeouts().electionNanos(),
            time.monotonicNanos());
    EventCounts events = new EventCounts();
    double share = config.traces().percent() / 100.0;
    Tracing tracing =
        new Tracing(jobs, config.self(), config.traces().collector(), share, events::tracesDropped);
    timer = jobs.start(EdgeTimer.CALL_TIMERS);
    longReads = new LongReads(jobs);
    node = startReplica(nodeStorage, events, diagnostics.events(), tracing);
    node.answerNewcomers(config.cluster().charter(), () -> state.machine().membership());
    Replica<Outcome> replica = node.replica();
    leadership.moved(replica.membership().addresses());
    members = new MemberUpkeep(config, node, audit);
    long forwardedBytes = config.memory().get(Budget.FORWARDED_BYTES);
    PeerCalls peers = new PeerCalls(node.calls(), clientThread.loop(), clients, forwardedBytes);
    edge = openEdge(new CallEvents(diagnostics.events(), tracing), peers, audit);
    Rehearsals.removeScratch(config.data()); // The log is locked, so no other process uses it.
    space = measureSpace();
    peers.serve(edge);
    canary = new Canary(edge, clients, events.canaries());
    evictions =
        new EvictionHook(
            node,
            config.failures(),
            leadership,
            () -> state.machine().revision(),
            config.isNativeApiEncrypted() ? tls.clients() : null);
    capacity = ClientCapacity.of(edge.limits());
    ClientConnections accepted = new ClientConnections(capacity, connections);
    figures =
        new ServerFigures(
            node,
            state,
            new KeyTotal(longReads::inspect),
            edge,
            events,
            List.of(new LoopProbe("clients", clientThread), new LoopProbe(EdgeTimer.THREAD, timer)),
            jobs,
            capacity::traffic);
    snapshots = new SnapshotService(config, replica, nodeStorage, leadership, clients, jobs);
    AccessGuard access = new AccessGuard(this::policy, audit);
    port = clientPort(access, accepted, diagnostics);
    ServerConfig.Etcd ofEtcd = config.listen().etcd();
    probes = etcdProbes(new StartGate(ofEtcd == null || !ofEtcd.awaitsFirstLeader()));
    etcd = ofEtcd == null ? null : etcdPort(ofEtcd, access, accepted);
  }

  private @Nullable ContinuousBackup openBackup() throws IOException {
    return config.backup() == null
        ? null
        : new ContinuousBackup(upkeep, config, config.backup(), state.machine());
  }

  private RaftNode<Outcome> startReplica(
      NodeStorage nodeStorage, EventCounts events, RecentEvents recent, Tracing tracing)
      throws IOException {
    try {
      return RaftNode.start(
          NodeConfigs.of(config, tls),
          new RaftNode.Parts<>(
              state,
              nodeStorage.snapshots(),
              config.storage().snapshots(),
              new NodeEvents(
                  leadership, clients, events, recent, tracing, () -> removed.complete(null)),
              jobs),
          backup == null ? Event.Restrained.NOT : RollbackCheck.AT_START);
    } catch (IOException | RuntimeException e) {
      upkeep.close();
      jobs.close();
      throw e;
    }
  }

  private ClientPort clientPort(
      AccessGuard access, ClientConnections accepted, Diagnostics diagnostics) {
    return new ClientPort(
        config.listen().clients(),
        ClientSecurity.of(tls.clients(), config, handshakes),
        new ClientScheduler(clientThread),
        accepted,
        new ClientPort.Served(
            services(node.replica(), diagnostics),
            new NativeAccess(access, passwords, this::isCurrent)),
        edge.limits(),
        jobs);
  }

  private EtcdProbes etcdProbes(StartGate gate) {
    EtcdNode served =
        new EtcdNode(
            config.clusterId(),
            members::memberId,
            () -> members.appliedIn(state.machine()),
            edge,
            state::machine,
            leadership,
            new ClientScheduler(clientThread),
            config.etcd().isStrict());
    return new EtcdProbes(served, node.replica(), figures, gate, new HealthReads(served));
  }

  private EtcdPort etcdPort(
      ServerConfig.Etcd settings, AccessGuard access, ClientConnections ofNativeApi) {
    return new EtcdPort(
        settings.bySocket().stream()
            .map(
                urls ->
                    new EtcdPort.Listener(
                        urls.getFirst().socket(),
                        ClientSecurity.of(urls, tls.clients(), config, handshakes)))
            .toList(),
        port,
        config.listen().clients() == null
            ? ofNativeApi
            : new ClientConnections(ofNativeApi.capacity(), connections),
        new EtcdServices(config, node, space::reclaimNow, snapshots, access, passwords, clients)
            .on(probes.node()),
        settings.hasAllPages() ? probes() : probes.basic(),
        probes.gate(),
        edge.limits(),
        jobs);
  }

  private Edge openEdge(CallEvents calls, PeerCalls peers, AuditLog audit) {
    node.gatherCallsOf(clientThread.loop());
    Ports ports = new Ports(time, connections, clients, longReads, audit, calls, peers);
    return new Edge(node.replica(), state::machine, leadership, ports, config.edge());
  }

  /** The edge knows no limit until this has run, so no client or peer may reach it before. */
  private SpaceWatch measureSpace() {
    SpaceWatch watch = new SpaceWatch(config, storage, state::machine, edge, node);
    watch.look();
    return watch;
  }

  /** The roles as of the last applied entry. */
  Policy policy() {
    return state.machine().policy();
  }

  /** A node that has just started, or is cut off, may not know the newest principals. */
  private boolean isCurrent() {
    long committed = node.figures().clusterCommitIndex();
    return node.replica().status().leader() != null
        && committed > 0
        && committed - node.replica().applier().appliedIndex() <= CURRENT_ENTRIES;
  }

  private List<BindableService> services(Replica<Outcome> replica, Diagnostics diagnostics) {
    edge.adminRequests().servedBy(new LeaderActions(replica, leadership, evictions.evictions()));
    List<BindableService> services = new ArrayList<>(new OperationServices(edge).all());
    services.add(
        new NodeService(
            config,
            replica,
            state,
            leadership,
            new NodeService.Helpers(
                timer, clients, longReads, figures, edge.adminRequests(), evictions.evictions())));
    services.add(snapshots);
    services.add(
        new DiagnosticsService(
            config.self().value(),
            diagnostics,
            figures,
            jobs,
            clients,
            new ActivityCalls(edge, replica, state::machine, longReads, clients),
            new PrefixesCall(
                config.self().value(), replica, () -> state.machine().view(), longReads, clients)));
    return services;
  }

  /**
   * Starts a node on this state. The caller closes the state, after the server.
   *
   * @param halt is called when the node can no longer be trusted, except for repairable damage;
   *     must not return in production
   * @throws NodeFailedException if other machines could reach it without TLS; see {@link Exposure}
   * @throws IOException if the disk or a port cannot be used, or the log is damaged; the message
   *     says which
   */
  public static PalisadeServer start(ServerConfig config, NodeStorage state, Halt halt)
      throws IOException {
    Jobs jobs = new Jobs(halt);
    return start(config, state, jobs, Diagnostics.of(config, jobs));
  }

  /** The same, with what the process remembers for operators. */
  static PalisadeServer start(
      ServerConfig config, NodeStorage state, Jobs jobs, Diagnostics diagnostics)
      throws IOException {
    Exposure.check(config);
    PalisadeServer started = new PalisadeServer(config, state, jobs, diagnostics);
    try {
      started.startBackup(state);
      started.serve(diagnostics);
    } catch (IOException e) {
      started.close();
      throw e;
    }
    return started;
  }

  /** Completes when this node has learned that it is no longer a member; then close it. */
  public CompletableFuture<@Nullable Void> removed() {
    return removed;
  }

  /**
   * Completes when this node has found damage in its log or its state. It then serves nothing;
   * {@link #abandon} it and start it again without the damaged part.
   */
  public CompletableFuture<Damage> damaged() {
    return damaged;
  }

  /**
   * Completes with the system's words when a write has found no space; then {@link #abandon} it.
   */
  CompletableFuture<String> full() {
    return full;
  }

  /**
   * Completes when this node has learned that its id has run on another folder. It then takes no
   * part in its cluster; close it.
   */
  public CompletableFuture<IdHasRunException> refused() {
    return refused;
  }

  /**
   * Damage, a full disk and a used id end this node cleanly; every other failure ends the process.
   */
  private void halted(String actor, Throwable cause) {
    if (cause instanceof IdHasRunException hasRun) {
      refused.complete(hasRun);
      return;
    }
    Damage damage = Damage.of(cause);
    if (damage == null && FullDisk.reasonOf(cause) instanceof String reason) {
      full.complete(reason);
      return;
    }
    if (damage == null) {
      halt.halt(actor, cause);
      return;
    }
    if (damage.isOfState()) {
      try {
        storage.condemn(damage.message());
      } catch (StoreException e) {
        halt.halt(
            actor, e); // After a restart, it could serve from a state that is known to be wrong.
        return;
      }
    }
    damaged.complete(damage);
  }

  /** All methods that clients can call. */
  List<String> methods() {
    return port.methods();
  }

  boolean servesEtcdClients() {
    return probes.gate().isOpen();
  }

  Edge edge() {
    return edge;
  }

  ClientLoop clients() {
    return clients;
  }

  ServerFigures figures() {
    return figures;
  }

  /** How full the queues are that limit the number of their elements. */
  List<QueueUse> queues() {
    List<QueueUse> all = new ArrayList<>(jobs.queues());
    EdgeFigures.Share inPieces = edge.longAnswers().share();
    all.add(new QueueUse("long_answers", inPieces.used(), inPieces.limit()));
    return all;
  }

  /** Checks the path that clients take. */
  Canary canary() {
    return canary;
  }

  /** The last moment at which this node's certificate is valid; empty without TLS. */
  Optional<Instant> certificateExpiresAt() {
    return tls.expiresAt();
  }

  /** The health checks as etcd has them. */
  Probes probes() {
    return probes.all(() -> scrapes);
  }

  /** Gives the etcd port its page of metrics. */
  void scrapedBy(Scrapes source) {
    scrapes = source;
  }

  /** Whether this node has applied its own name and client URLs, if it has any. */
  public boolean isPublished() {
    return members.isPublishedIn(state.machine());
  }

  /** The replica, for observers. */
  public RaftNode<Outcome> node() {
    return node;
  }

  /**
   * Stops gracefully: refuses new calls, transfers leadership, lets calls in flight end, and closes
   * the log.
   */
  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    LOG.info("stopping");
    port.stopping();
    edge.stop();
    handOver();
    end();
    LOG.info("stopped");
  }

  /**
   * Stops at once and closes the log. It does not transfer leadership, and waiting clients get no
   * answer.
   */
  public synchronized void abandon() throws IOException {
    if (!closed) {
      closed = true;
      port.stopping();
      edge.stop();
      end();
    }
  }

  private void handOver() {
    try {
      if (!node.handOver(HAND_OVER_MILLIS)) {
        LOG.info("no other node took over in {} ms", HAND_OVER_MILLIS);
      }
      drain();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void end() throws IOException {
    upkeep.close();
    try {
      node.close();
    } finally {
      clients.run();
      jobs.close();
    }
    if (longReads.hasEnded()) {
      edge.close();
    }
  }

  private void serve(Diagnostics diagnostics) throws IOException {
    if (!tls.all().isEmpty()) {
      tls.all().forEach(Tls::watch);
      CertificateWatch certificate =
          new CertificateWatch(
              tls,
              () -> !node.replica().membership().members().equals(List.of(config.self())),
              figures::certificateChecked);
      certificate.look();
      repeatAndHeed(jobs, CertificateWatch.JOB, certificate::look);
    }
    port.start();
    if (etcd != null) {
      etcd.start();
      probes.gate().openWhenCurrent(probes.node(), this::isPublished);
      if (!config.own().isNamed()) {
        node.announcements().announce(EtcdServices.urlOf(config));
      }
      LOG.info("serves etcd's API at {}", EtcdServices.urlOf(config));
      if (config.listen().etcdUrls().stream().anyMatch(PortUrl::hasAnyPort)) {
        LOG.info(
            "listens for etcd's clients on {}",
            etcd.addresses().stream().map(PortUrl::show).toList());
      }
    }
    startJobs(diagnostics);
    LOG.atInfo()
        .addKeyValue("node", config.self().value())
        .addKeyValue("cluster", config.clusterId())
        .log(
            "{} of cluster {} serves clients at {}, peers at {}",
            config.self(),
            config.clusterId(),
            reachedAt(
                config.own().clients(),
                config.listen().clients() instanceof InetSocketAddress own
                    ? List.of(own)
                    : config.listen().etcdUrls().stream().map(PortUrl::socket).distinct().toList()),
            reachedAt(config.own().peers(), config.listen().peers()));
  }

  private void startJobs(Diagnostics diagnostics) {
    new EdgeTimer().start(jobs, edge, connections, leadership, port, clients);
    figures.membersChecked(members.checks());
    repeatAndHeed(
        jobs,
        MemberUpkeep.JOB,
        () -> {
          members.look();
          figures.membersChecked(members.checks());
        });
    repeatAndHeed(
        jobs,
        HEALTH,
        () -> {
          var readings = figures.readings();
          port.says(readings);
          node.monitor().ready(Health.ready(readings).stream().allMatch(HealthCheck::passed));
          diagnostics.figures().add(WireFigures.of(readings));
        });
    repeatAndHeed(jobs, SUSPICIONS, () -> leadership.suspected(node.monitor().health().mayLag()));
    repeatAndHeed(jobs, SpaceWatch.JOB, space::look);
    repeatAndHeed(
        jobs, AnomalyWatch.JOB, new AnomalyWatch(figures::readings, diagnostics.events())::look);
    repeatAndHeed(jobs, HeadroomWatch.JOB, new HeadroomWatch(figures, edge.space())::look);
    evictions.start(upkeep);
    repeatAndHeed(upkeep, Chores.JOB, new Chores(node.replica(), storage)::look);
    if (config.failures().canarySeconds() > 0) {
      repeatAndHeed(
          upkeep,
          Canary.JOB.every(1_000 * config.failures().canarySeconds()),
          () -> port.saysDeep(canary.checkFor(node.monitor()), figures.readings()));
      Worker practice = upkeep.start(Practice.JOB);
      if (config.listen().etcd() instanceof ServerConfig.Etcd ofEtcd
          && ofEtcd.awaitsFirstLeader()) {
        practiseOn(practice);
      }
    }
  }

  private void practiseOn(Worker thread) {
    SslContext context =
        tls.clients() instanceof Tls own ? own.acceptingAnonymousClients(config.clusterId()) : null;
    thread.execute(
        new Practice(
            context,
            probes.gate()::isOpen,
            () -> capacity.traffic().receivedBytes(),
            () -> !node.monitor().writesSlowly() && canary.practise()));
  }

  private void startBackup(NodeStorage nodeStorage) {
    if (backup != null) {
      backup.start(node.replica(), nodeStorage, state::machine, edge.space());
      figures.backedUp(backup::state);
    }
  }

  private static String reachedAt(InetSocketAddress told, List<? extends SocketAddress> listen) {
    if (listen.isEmpty()) {
      return "no port";
    }
    return listen.equals(List.of(told))
        ? MemberEndpoints.show(told)
        : "%s (listening on %s)"
            .formatted(
                MemberEndpoints.show(told),
                listen.stream().map(PortUrl::show).collect(Collectors.joining(", ")));
  }

  private void drain() throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DRAIN_MILLIS);
    // The answer to its own removal may still have to pass through this node.
    while ((edge.inFlight() > 0 || removed.isDone()) && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(DRAIN_POLL_MILLIS);
    }
  }
}
