package dev.palisade.kv.edge;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.edge.forward.Peers;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.edge.observe.CallObserver;
import dev.palisade.kv.edge.observe.EndedCall;
import dev.palisade.kv.edge.read.RangeReader;
import dev.palisade.kv.server.StoreWithoutSnapshots;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.Progress;
import dev.palisade.kv.state.RestorableStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.session.SessionView;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.log.FaultDisk;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.WalOptions;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.ReplicaFigures;
import dev.palisade.raft.replica.ReplicaParts;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import dev.palisade.raft.replica.spi.ReplicaListener;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of one node with its edge, in one thread and with a manual clock. The replica, its log
 * in memory, its state and its clients run turns when a test says so.
 */
public final class OneNode implements TimeSource, ClientTurns, RangeReader, ReplicaListener {
  static final NodeId SELF = new NodeId(1);
  public static final EdgeSettings SETTINGS = settings(20_000, 20_000);

  /** How long a long read pauses for others. */
  private static final long PAUSE_MILLIS = 10;

  public final Connections connections = new Connections(this);
  public final Edge edge;

  public final Leadership leadership;
  public final Replica<Outcome> replica;
  private final RestorableStateMachine state =
      new RestorableStateMachine(new StoreWithoutSnapshots(new MemoryStore()));
  private final ArrayDeque<Runnable> forClients = new ArrayDeque<>();
  private final ArrayDeque<Runnable> reads = new ArrayDeque<>();
  private long wallOriginMillis = 1_000_000;
  private long lookMillis;
  private @Nullable List<Runnable> heldGets;
  private long nowNanos = 1_000_000_000;

  /** Whether the log is written when time passes. */
  public boolean syncs = true;

  /** The calls that observers got. */
  public final List<EndedCall> ended = new ArrayList<>();

  /** The defaults, apart from how many operations may be in flight, and how many may wait. */
  public static EdgeSettings settings(long inFlight, long waiting) {
    return new EdgeSettings(
        new EdgeSettings.Most(inFlight, 16 << 20),
        new EdgeSettings.Most(waiting, 4 << 20),
        32 << 20,
        500,
        0,
        0,
        false,
        ClientLimits.STANDARD);
  }

  /** A node that does not know a leader yet. */
  public OneNode(EdgeSettings settings) throws IOException {
    this(settings, FeatureLevel.BASELINE);
  }

  public OneNode(EdgeSettings settings, int featureLevel) throws IOException {
    leadership =
        new Leadership(
            Map.of(SELF, new MemberAddress("peer:1", "client:1")), 1_000_000_000, nowNanos);
    Wal wal =
        Wal.open(new FaultDisk(), new WalOptions(new LogIdentity(7, SELF), 8 << 20, 4 << 20, 1));
    Runnable nothing = () -> {};
    replica =
        new Replica<>(
            new ReplicaParts<>(
                CoreConfig.ofDefaults(SELF, Replica.NO_OP_STORED_BYTES),
                Membership.ofVoters(List.of(SELF)),
                wal,
                state,
                new NoSnapshots(),
                SnapshotOptions.DEFAULT,
                Long.MAX_VALUE,
                featureLevel,
                (_, _) -> {},
                this,
                new Replica.Signals(nothing, nothing, nothing, nothing),
                this,
                settings.maxClockOffsetMillis(),
                1));
    replica.start();
    edge =
        new Edge(
            replica,
            state::machine,
            leadership,
            new Ports(
                this, connections, this, this, AuditTrail.NONE, new Observer(), new NoPeers()),
            settings);
  }

  /** A node that leads. */
  public static OneNode leading() throws IOException {
    return leading(SETTINGS);
  }

  public static OneNode leading(EdgeSettings settings) throws IOException {
    return elected(new OneNode(settings));
  }

  /** A node that leads, and has raised the feature level to this one. */
  public static OneNode leadingAt(int featureLevel) throws IOException {
    OneNode node = elected(new OneNode(SETTINGS, featureLevel));
    node.pass(500);
    return node;
  }

  private static OneNode elected(OneNode node) throws IOException {
    for (int i = 0; i < 100 && !node.leadership.isHere(); i++) {
      node.pass(100);
    }
    return node;
  }

  /** A node that leads, and has raised the feature level to the newest. */
  static OneNode atTheNewestLevel() throws IOException {
    return atTheNewestLevel(SETTINGS);
  }

  public static OneNode atTheNewestLevel(EdgeSettings settings) throws IOException {
    OneNode node = new OneNode(settings, FeatureLevel.newest());
    for (int i = 0; i < 100 && node.state.machine().featureLevel() < FeatureLevel.newest(); i++) {
      node.pass(100);
    }
    return node;
  }

  /** Time passes, and every part runs a turn every 10 ms. */
  public void pass(long millis) throws IOException {
    for (long passed = 0; passed < millis; passed += 10) {
      nowNanos += 10_000_000;
      edge.tick();
      settle();
    }
  }

  /** The next entry begins an epoch, as the first one after a restore does. */
  public void restore() {
    state.machine().continueIn(Continuation.NEW_EPOCH);
  }

  public KvStateMachine machine() {
    return state.machine();
  }

  public List<SessionView> sessions() {
    return state.machine().sessions();
  }

  long compactedRevision() {
    return state.machine().compactedRevision();
  }

  public Progress progress() {
    return state.machine().progress();
  }

  public void observe(ObserverRead read) {
    replica.readForObserver(read);
  }

  public Ownership ownership() {
    return state.machine().ownership();
  }

  public StateView view() {
    return state.machine().view();
  }

  public byte[] stateHash() {
    return state.machine().stateHash();
  }

  /** The wall clock jumps. */
  public void stepClock(long millis) {
    wallOriginMillis += millis;
  }

  /** Time passes, but no part runs a turn. */
  public void sleep(long millis) {
    nowNanos += millis * 1_000_000;
  }

  /** Every part runs turns until there is nothing left to do. */
  public void settle() throws IOException {
    for (int i = 0; i < 8; i++) {
      replicaTurn();
      if (syncs) {
        replica.logWriter().runOnce();
      }
      replica.applier().runOnce();
      readerTurn();
      clientsTurn();
    }
  }

  /** Whether work waits for the reader or for the turns that serve clients. */
  public boolean hasWork() {
    return !reads.isEmpty() || !forClients.isEmpty();
  }

  /** Waiting operations are proposed, but do not become durable. */
  public void replicaTurn() throws IOException {
    replica.runOnce();
  }

  /** What was proposed becomes durable and is applied. */
  public void finishWrites() throws IOException {
    replica.logWriter().runOnce();
    replica.runOnce();
    replica.applier().runOnce();
  }

  /** Waiting operations are committed, and reads confirmed, but the applier does not run. */
  public void commitButDoNotApply() throws IOException {
    replica.runOnce();
    replica.logWriter().runOnce();
    replica.runOnce();
  }

  /** Runs a turn of the applier in which each look at the clock takes this long. */
  public void applySlowly(long millis) throws IOException {
    lookMillis = millis;
    replica.applier().runOnce();
    lookMillis = 0;
  }

  /** The applier runs reads and decides what to propose. Nothing is proposed. */
  public void decideButDoNotWrite() throws IOException {
    replica.applier().runOnce();
  }

  /** Reads are confirmed and run; what they propose does not become durable. */
  public void confirmAndPropose() throws IOException {
    replica.runOnce();
    replica.applier().runOnce();
    replica.runOnce();
  }

  public void readerTurn() {
    for (Runnable read = reads.poll(); read != null; read = reads.poll()) {
      read.run();
    }
  }

  public void clientsTurn() {
    for (Runnable work = forClients.poll(); work != null; work = forClients.poll()) {
      work.run();
    }
  }

  @Override
  public void add(Runnable work) {
    forClients.add(work);
  }

  /** Requests a turn, which runs when the test says so. */
  @Override
  public void run() {}

  @Override
  public void run(Connection connection, StateView view, LongRead read) {
    reads.add(
        () -> {
          read.run(view, () -> sleep(PAUSE_MILLIS));
          view.close();
        });
  }

  /** From now on, gets wait in this list, as they do for a slow disk. */
  public void holdGetsIn(List<Runnable> list) {
    heldGets = list;
  }

  @Override
  public boolean tryGet(Runnable here) {
    return heldGets == null && RangeReader.super.tryGet(here);
  }

  @Override
  public void runGet(Runnable here, Supplier<StateView> views, LongRead aside) {
    if (heldGets == null) {
      here.run();
      return;
    }
    StateView view = views.get();
    heldGets.add(
        () -> {
          try (view) {
            aside.run(view, () -> {});
          }
        });
  }

  @Override
  public void roleChanged(Effect.RoleChanged change) {
    leadership.changed(change, nowNanos);
  }

  @Override
  public long wallMillis() {
    return wallOriginMillis + nowNanos / 1_000_000;
  }

  @Override
  public long monotonicNanos() {
    sleep(lookMillis);
    return nowNanos;
  }

  private final class NoPeers implements Peers {
    @Override
    public boolean isReady(NodeId to) {
      return false;
    }

    @Override
    public void send(NodeId to, ForwardFrame frame) {}

    @Override
    public void soon(Runnable work) {
      add(work);
    }
  }

  /** Traces the calls that name a span. */
  private final class Observer implements CallObserver {
    @Override
    public String begin(String traceParent) {
      return traceParent;
    }

    @Override
    public void ended(EndedCall call) {
      ended.add(call);
    }
  }

  public ReplicaFigures replicaFigures() {
    return replica.figures();
  }
}
