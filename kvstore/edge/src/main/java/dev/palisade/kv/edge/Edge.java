package dev.palisade.kv.edge;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.OpenWatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.replica.Replica;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The edge of a node: it serves the streams and calls of clients. It has no thread. Its caller
 * calls {@link #tick} every few milliseconds, and runs the {@link ClientTurns} after each turn of
 * the replica or of the applier. Any thread may call the methods other than {@code tick}.
 */
public final class Edge {
  private final EdgeParts parts;
  private final Operations operations;
  private final AnswerDelivery answering;
  private final Maintenance maintenance;
  private final Watches watches;
  private final OwnershipRounds ownership;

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
    EdgeSettings.Most inFlight = settings.inFlight();
    parts =
        new EdgeParts(
            replica,
            state,
            leadership,
            new Admission(inFlight.operations(), inFlight.bytes(), Connection::use),
            new Admission(
                Math.max(8, inFlight.operations() / 8),
                inFlight.bytes() / 16,
                Connection::renewalUse),
            new AdmissionQueue(replica, ports),
            new InFlightOperations(),
            new Space(),
            new AnswerMemory(settings.maxAnswerBytes(), ports.connections()),
            new SessionExpiry(),
            new OperationCounts(),
            new OperationCounts(),
            new LeaseClock(),
            new LongPolls(settings.waiting()),
            new NotableCalls(),
            new RefusedReads(),
            ports,
            settings.maxClockOffsetMillis());
    operations = new Operations(parts);
    answering = new AnswerDelivery(ports.turns(), parts.answers(), leadership, parts::lineage);
    maintenance = new Maintenance(parts, new HistoryCompaction(settings.keepRevisions()));
    watches = new Watches(parts);
    ownership = new OwnershipRounds(parts);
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
    return new ClientCall(connection, proof, caller, operations, answering);
  }

  /** A client opened a stream of watches, in a turn that serves clients. */
  public WatchStream watch(Connection connection, Proof proof, WatchSink client) {
    return new WatchStream(connection, proof, client, watches, answering);
  }

  /**
   * Does periodic work: ends operations whose deadline has passed, and on the leader ends leases
   * that were not renewed, expires silent sessions and compacts old versions. One thread at a time
   * must call it every few milliseconds; deadlines are as precise as these calls.
   */
  public void tick() {
    long now = parts.nowNanos();
    parts.inFlight().endLate(now);
    parts.queue().tick(now);
    maintenance.tick(now);
    watches.tick();
    ownership.tick(now);
    answering.turns().run();
  }

  /** Refuses all new operations from now on, and ends all watches. */
  public void stop() {
    operations.stop();
    watches.stop();
  }

  /** How many operations are in flight. */
  public long inFlight() {
    return parts.admission().operations()
        + parts.renewals().operations()
        + parts.held().room().operations();
  }

  /** Whether there is room for more data; its caller measures the disk. */
  public Space space() {
    return parts.space();
  }

  /** The operations so far, by kind and end. */
  public OperationCounts counts() {
    return parts.counts();
  }

  /** What is in flight, and the limits. */
  public EdgeFigures figures() {
    Admission admission = parts.admission();
    return new EdgeFigures(
        admission.operationsShare(),
        admission.bytesShare(),
        parts.held().room().operationsShare(),
        parts.answers().share(),
        parts.queue().pipelineShare(),
        parts.queue().waiting(),
        watches.figures());
  }

  /**
   * Up to this many open watches; first those that lack the most revisions. Call it in a turn that
   * serves clients.
   */
  public List<OpenWatch> openWatches(int most) {
    return watches.some(most);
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
    parts.queue().refuseAll();
    parts.inFlight().endAll();
    parts.admission().requireNone();
    parts.renewals().requireNone();
    parts.held().room().requireNone();
  }
}
