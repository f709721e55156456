package dev.palisade.kv.edge;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Admission;
import dev.palisade.kv.edge.admission.AdmissionQueue;
import dev.palisade.kv.edge.admission.AnswerMemory;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.call.AnswerDelivery;
import dev.palisade.kv.edge.call.Answers;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.call.RequestSizes;
import dev.palisade.kv.edge.call.Routing;
import dev.palisade.kv.edge.forward.AdminRequests;
import dev.palisade.kv.edge.forward.Forwarding;
import dev.palisade.kv.edge.forward.PeerSpace;
import dev.palisade.kv.edge.lease.Leases;
import dev.palisade.kv.edge.lock.GrantReads;
import dev.palisade.kv.edge.lock.LeaseAndLockRounds;
import dev.palisade.kv.edge.lock.LockWaiters;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.observe.CallReporter;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.edge.observe.OperationCounts;
import dev.palisade.kv.edge.read.LongAnswers;
import dev.palisade.kv.edge.read.Lookups;
import dev.palisade.kv.edge.read.RefusedReads;
import dev.palisade.kv.edge.session.SessionExpiry;
import dev.palisade.kv.edge.watch.WatchSink;
import dev.palisade.kv.edge.watch.WatchStream;
import dev.palisade.kv.edge.watch.Watches;
import dev.palisade.kv.edge.write.HistoryCompaction;
import dev.palisade.kv.edge.write.Mutations;
import dev.palisade.kv.edge.write.SweepSteps;
import dev.palisade.kv.edge.write.Writes;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.proto.kv.ClientsResponse;
import dev.palisade.proto.kv.LoadResponse;
import dev.palisade.proto.kv.OpenWatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.replica.Replica;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The edge of a node: it serves the streams and calls of clients. It has no thread. Its caller
 * calls {@link #tick} every few milliseconds, and runs the {@link ClientTurns} after each turn of
 * the replica or of the applier. Any thread may call the methods other than {@code tick}.
 */
public final class Edge {
  private final TimeSource time;
  private final ClientLimits limits;
  private final Connections connections;
  private final Space space;
  private final PeerSpace peerSpace;
  private final Admission admission;
  private final Admission renewals;
  private final AdmissionQueue queue;
  private final CallReporter reporter;
  private final Calls calls;
  private final Forwarding forwarding;
  private final AtomicBoolean isResumeDue = new AtomicBoolean();
  private final LockWaiters lockWaiters;
  private final Operations operations;
  private final AnswerDelivery answering;
  private final LongAnswers longAnswers;
  private final HistoryCompaction history;
  private final SweepSteps sweep;
  private final Maintenance maintenance;
  private final Watches watches;
  private final LeaseAndLockRounds leasesAndLocks;

  /**
   * Serves clients of this replica.
   *
   * @param state the current state machine, which a snapshot may replace
   * @param leadership must follow the replica from its start
   */
  public Edge(
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      Leadership leadership,
      Ports ports,
      EdgeSettings settings) {
    time = ports.time();
    limits = settings.limits();
    connections = ports.connections();
    ClientTurns turns = ports.turns();
    replica.stateHas(state.get().featureLevel());
    leadership.foundingWhile(
        () -> !replica.servesAt(state.get().featureLevel()) && !replica.isRepairing());
    space = new Space(time);
    peerSpace = new PeerSpace(replica, space, ports.peers());

    // What every call passes.
    EdgeSettings.Most most = settings.inFlight();
    admission = new Admission(most.operations(), most.bytes(), Connection::use);
    renewals =
        new Admission(
            Math.max(8, most.operations() / 8), most.bytes() / 16, Connection::renewalUse);
    queue = new AdmissionQueue(replica, turns, ports.peers()::soon, time);
    AnswerMemory memory = new AnswerMemory(settings.maxAnswerBytes(), connections);
    reporter = new CallReporter(replica.self(), ports.calls(), time);
    answering =
        new AnswerDelivery(turns, memory, leadership, () -> state.get().lineage(), reporter.load());
    longAnswers = new LongAnswers(limits.longAnswers(), memory, ports.reader(), turns);
    Answers answers = new Answers(replica.self(), state, leadership, ports.audit(), reporter);
    RequestSizes sizes = new RequestSizes(limits.requests(), leadership);
    calls =
        new Calls(
            admission, renewals, queue, answers, new Routing(replica, leadership), sizes, time);
    forwarding =
        new Forwarding(calls, () -> state.get().policy(), ports.peers(), turns, connections, time);
    Reads reads = new Reads(calls, state);

    // The subjects.
    SessionExpiry sessions = new SessionExpiry();
    Leases leases = new Leases(reads, replica, state, leadership);
    lockWaiters =
        new LockWaiters(
            settings.waiting().operations(),
            settings.waiting().bytes(),
            new GrantReads(state, ports.reader()::tryGet));
    RefusedReads refusedReads = new RefusedReads(leadership);
    Lookups lookups =
        new Lookups(
            calls, reads, ports.reader(), turns, refusedReads, settings.maxClockOffsetMillis());
    sweep = new SweepSteps(replica, state, leadership);
    Mutations mutations = new Mutations(replica, state, memory, leases, lockWaiters, sweep);
    Writes writes =
        new Writes(calls, reads, mutations, state, space, sessions, forwarding.forwarder());
    watches =
        new Watches(replica, state, answering, ports.reader(), refusedReads, space, time, limits);

    // What clients and the clock set off.
    history =
        new HistoryCompaction(
            settings.keepRevisions(), settings.keepSeconds(), settings.keepsSum(), space, time);
    operations =
        new Operations(
            calls, writes, lookups, reads, sessions, leases, lockWaiters, forwarding, turns);
    calls.dispatchWith(operations::resume);
    maintenance =
        new Maintenance(
            replica, state, leadership, sessions, refusedReads, history, time.monotonicNanos());
    leasesAndLocks = new LeaseAndLockRounds(replica, state, leadership, leases, lockWaiters, time);
    replica.applier().watchedWhile(() -> watches.isInUse() || !lockWaiters.isEmpty());
  }

  /** A client opened a stream; requests its first batch. */
  public ClientStream open(Connection connection, Proof proof, ResultStream results) {
    return new ClientStream(connection, proof, results, operations, answering);
  }

  /**
   * A client made a unary call with one operation.
   *
   * @param caller gets the result, in a turn that serves clients
   */
  public ClientCall call(Connection connection, Proof proof, Consumer<Result> caller) {
    return new ClientCall(connection, proof, caller, calls, operations, answering);
  }

  /** A client opened a stream of watches, in a turn that serves clients. */
  public WatchStream watch(Connection connection, Proof proof, WatchSink client) {
    return new WatchStream(connection, proof, client, watches, answering);
  }

  /** What clients may make this node hold. */
  public ClientLimits limits() {
    return limits;
  }

  /** Where answers count until their clients have read them. */
  public AnswerMemory answerMemory() {
    return answering.memory();
  }

  public LongAnswers longAnswers() {
    return longAnswers;
  }

  /** A frame of another node arrived. Call it in a turn that serves clients. */
  public void received(NodeId from, ForwardFrame frame) {
    if (!peerSpace.takes(from, frame)) {
      forwarding.received(from, frame);
    }
    answering.turns().run();
  }

  /** A link to another node accepts frames again. Call it in a turn that serves clients. */
  public void peersReady() {
    forwarding.ready();
  }

  /** Takes membership changes and leadership transfers to the leader. */
  public AdminRequests adminRequests() {
    return forwarding.adminRequests();
  }

  /**
   * Does periodic work: ends operations whose deadline has passed, and on the leader ends leases
   * that were not renewed, expires silent sessions and compacts old versions. One thread at a time
   * must call it every few milliseconds; deadlines are as precise as these calls.
   */
  public void tick() {
    long now = time.monotonicNanos();
    calls.endLate(now);
    if (calls.mayResume() && isResumeDue.compareAndSet(false, true)) {
      answering.turns().add(this::resume);
    }
    space.tick(now);
    forwarding.tick(now);
    queue.tick(now);
    connections.tick(now, answering.turns());
    maintenance.tick(now);
    sweep.tick(now);
    watches.tick();
    leasesAndLocks.tick(now);
    answering.turns().run();
  }

  /**
   * Whether the next {@link #tick} can wait this long: no call is in flight, no entry was applied
   * since the last question, and no lease or wait ends meanwhile. Only the thread that ticks asks.
   */
  public boolean mayRest(long nanos) {
    return maintenance.isQuiet()
        && sweep.isIdle()
        && admission.operations() + renewals.operations() + queue.deferred() == 0
        && !leasesAndLocks.isDueBy(time.monotonicNanos() + nanos);
  }

  /**
   * Tells this of each call, so that it can end a {@linkplain #mayRest rest}; it must not block.
   */
  public void whenCallBegins(Runnable listener) {
    calls.whenOneBegins(listener);
  }

  private void resume() {
    isResumeDue.set(false);
    calls.resume();
  }

  /** Refuses all new operations from now on, and ends all watches. */
  public void stop() {
    calls.stop();

    watches.stop();
  }

  /** See {@link Leadership#isFounding}. */
  public boolean isFounding() {
    return answering.leadership().isFounding();
  }

  /** How many operations are in flight. */
  public long inFlight() {
    return admission.operations()
        + renewals.operations()
        + queue.deferred()
        + lockWaiters.room().operations();
  }

  /** Whether there is room for more data; its caller measures the disk. */
  public Space space() {
    return space;
  }

  public PeerSpace peerSpace() {
    return peerSpace;
  }

  /** Whether this node has lately dropped young revisions for lack of room. */
  public boolean isHistoryCutShort() {
    return history.isCutShort();
  }

  /** The operations so far, by kind and end. */
  public OperationCounts counts() {
    return reporter.counts();
  }

  /** What is in flight, and the limits. */
  public EdgeFigures figures() {
    return new EdgeFigures(
        admission.operationsShare(),
        admission.bytesShare(),
        lockWaiters.room().operationsShare(),
        answering.memory().share(),
        queue.pipelineShare(),
        queue.waiting(),
        watches.figures(),
        forwarding.sent(),
        forwarding.received());
  }

  /**
   * Up to this many open watches; first those that lack the most revisions. Call it in a turn that
   * serves clients.
   */
  public List<OpenWatch> openWatches(int most) {
    return watches.some(most);
  }

  /** What this node's clients have asked for lately. Call it in a turn that serves clients. */
  public LoadResponse load() {
    return reporter.load().report(time.monotonicNanos()).addAllLagging(watches.lagging()).build();
  }

  /** Which of this node's clients renew these leases, and which were refused. */
  public ClientsResponse clients(List<Long> leases) {
    return reporter.trail().report(leases, time.monotonicNanos());
  }

  /** How many silent sessions this node has proposed to expire. */
  public long silentSessions() {
    return maintenance.silentSessions();
  }

  /**
   * Ends the operations that are still in flight; their outcome is unknown. Call it after {@link
   * #stop}, once nothing else runs. Afterwards every admitted operation has ended.
   */
  public void close() {
    calls.stop();
    queue.refuseAll();
    calls.endAll();
    admission.requireNone();
    renewals.requireNone();
    lockWaiters.room().requireNone();
  }
}
