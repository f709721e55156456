package dev.palisade.kv.edge.call;

import dev.palisade.kv.edge.admission.Admission;
import dev.palisade.kv.edge.admission.AdmissionQueue;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.WorkClass;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.wire.WireCommands;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.Shares;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes operations from their arrival to their end: it admits, defers or refuses them, queues them
 * for the replica, and ends those whose deadline passes. Thread-safe, unless a method says
 * otherwise.
 */
public final class Calls {
  /** What a deferred operation takes beside its request. */
  private static final int DEFERRED_OVERHEAD_BYTES = 512;

  private static final Error LATE_IN_BATCH =
      WireErrors.deadline(
          "the deadline passed while the operation waited for earlier ones of its batch",
          Error.Outcome.REFUSED);

  /**
   * Those that the replica got or that were deferred, in that order. The next round removes those
   * that have ended.
   */
  private final ConcurrentLinkedQueue<InFlight> operations = new ConcurrentLinkedQueue<>();

  /** Those of them that begin again once a leader is known. They keep their room meanwhile. */
  private final ConcurrentLinkedQueue<InFlight> postponed = new ConcurrentLinkedQueue<>();

  /** The requests of deferred operations, by connection. */
  private final Shares<Integer> deferredBytes;

  private final Admission admission;
  private final Admission renewals;
  private final AdmissionQueue queue;
  private final Answers answers;
  private final Routing routing;
  private final RequestSizes sizes;
  private final TimeSource time;
  private volatile Runnable whenOneBegins = () -> {};
  private volatile BiConsumer<Operation, Arrival> dispatch = (_, _) -> {};
  private volatile boolean isStopping;

  /**
   * Starts with nothing in flight.
   *
   * @param renewals the room for operations that are {@linkplain WorkClass#isUrgent urgent}
   * @param admission the room for all others
   */
  public Calls(
      Admission admission,
      Admission renewals,
      AdmissionQueue queue,
      Answers answers,
      Routing routing,
      RequestSizes sizes,
      TimeSource time) {
    this.admission = admission;
    this.renewals = renewals;
    this.queue = queue;
    this.answers = answers;
    this.routing = routing;
    this.sizes = sizes;
    this.time = time;
    deferredBytes = new Shares<>(2 * admission.bytesShare().limit());
  }

  /** Sets who decodes an operation and passes it to its subject. Call it before any arrives. */
  public void dispatchWith(BiConsumer<Operation, Arrival> now) {
    dispatch = now;
  }

  /** Takes an operation that has arrived before: one that has waited, or was forwarded. */
  public void take(Operation operation, Arrival arrival) {
    dispatch.accept(operation, arrival);
  }

  public RequestSizes sizes() {
    return sizes;
  }

  public Routing routing() {
    return routing;
  }

  /** These operations of this caller arrive now. {@link #advance} follows once all are taken. */
  public Arrival arrive(List<Operation> arriving, Reply reply) {
    for (Operation each : arriving) {
      answers.countsOf(reply).arrived(each.getRequestCase());
    }
    long now = nowNanos();
    return new Arrival(now, now, reply, new ArrayList<>(arriving.size()));
  }

  /** Answers an operation that is not admitted, or defers it if its caller waits. */
  public void refuse(Operation operation, Error error, Reply reply) {
    if (!defer(operation, error, reply)) {
      answers.refuse(operation, withoutWait(error, reply), reply);
    }
  }

  /** Lets an operation wait until a leader is known, or refuses it if its caller does not wait. */
  public void awaitLeader(Operation operation, Arrival arrival) {
    Reply reply = arrival.reply();
    Error noLeader = routing.leadership().refusal(arrival.nowNanos());
    if (!reply.patience().waits()
        && routing.servesAnywhere(reply)
        && deferred(operation, noLeader, reply, arrival.firstNanos())
            instanceof DeferredOperation held) {
      held.end(noLeader); // It postpones itself.
    } else {
      refuse(operation, noLeader, reply);
    }
  }

  /**
   * Defers a new operation that would overtake deferred ones; returns false if it may be admitted.
   * Without a leader those may not move, and a stale read must not wait for them. Only in a turn
   * that serves clients.
   */
  public boolean defersBehindOthers(Operation operation, Reply reply) {
    if (!reply.patience().waits()
        || !queue.hasDeferred(reply.connection(), operation)
        || !routing.leadership().isKnown()) {
      return false;
    }
    DeferredOperation deferred =
        deferred(operation, errorOf(Refusal.OVERLOADED), reply, reply.patience().sinceNanos());
    if (deferred != null) {
      queue.deferLast(deferred);
    }
    return deferred != null;
  }

  /**
   * Defers a new mutation that could overtake earlier ones of its batch, or refuses it if it cannot
   * wait; returns false if it may be admitted. Only in a turn that serves clients.
   */
  public boolean defersInBatch(Operation operation, Arrival arrival) {
    Reply reply = arrival.reply();
    BatchOrder.Place place = reply.place();
    if (place == null || place.joinGroup()) {
      return false;
    }
    DeferredOperation deferred = deferred(operation, LATE_IN_BATCH, reply, arrival.firstNanos());
    if (deferred != null) {
      place.awaitGroup(deferred);
    } else {
      refuse(operation, isStopping ? WireErrors.stopping() : errorOf(Refusal.OVERLOADED), reply);
    }
    return true;
  }

  /** Lets an operation wait instead of getting this error; returns false if it must get it. */
  boolean defer(Operation operation, Error error, Reply reply) {
    if (!reply.patience().waits() || !reply.patience().outlasts(error, nowNanos())) {
      return false;
    }
    DeferredOperation deferred = deferred(operation, error, reply, reply.patience().sinceNanos());
    if (deferred != null) {
      queue.defer(deferred, error.getOverloaded().getRetryAfterMillis());
    }
    return deferred != null;
  }

  /**
   * The error for an operation that was not deferred. If only the stop keeps its caller from
   * waiting, the caller must use another node, and not send fewer calls.
   */
  Error withoutWait(Error error, Reply reply) {
    return isStopping
            && error.getCode() == ErrorCode.OVERLOADED
            && reply.patience().outlasts(error, nowNanos())
        ? WireErrors.stopping()
        : error;
  }

  /** Null if it cannot wait. A renewal can use its own room when others have filled the budget. */
  private @Nullable DeferredOperation deferred(
      Operation operation, Error refusal, Reply reply, long sinceNanos) {
    if (isStopping || reply.isOver()) {
      return null;
    }
    Connection connection = reply.connection();
    long bytes = operation.getSerializedSize() + DEFERRED_OVERHEAD_BYTES;
    Runnable release;
    if (deferredBytes.take(connection.hashCode(), bytes)) {
      release = () -> deferredBytes.giveBack(connection.hashCode(), bytes);
    } else if (WorkClass.of(operation).isUrgent() && renewals.admit(connection, bytes)) {
      release = () -> renewals.release(connection, bytes);
    } else {
      return null;
    }
    Arrival arrival = new Arrival(nowNanos(), sinceNanos, reply, List.of());
    DeferredOperation deferred = new DeferredOperation(operation, refusal, arrival, this, release);
    deferred.admitted(operation, arrival.nowNanos());
    began(deferred);
    return deferred;
  }

  /** A caller that waits has taken its answer, so all room of that operation is free again. */
  public void delivered(Connection connection, WorkClass kind) {
    queue.freed(connection, kind);
  }

  /**
   * Takes room for an operation; if there is none, refuses it and returns false. Only in a turn
   * that serves clients.
   */
  public boolean admit(Operation operation, long bytes, Reply reply) {
    Connection connection = reply.connection();
    WorkClass kind = WorkClass.of(operation);
    Admission room = admission(kind);
    // Otherwise, a party with enough connections would leave the others no room to wait in.
    boolean mustYield = room.isNearlyFull() && queue.isCrowdedBy(answers.partyOf(reply), kind);
    boolean readsBesideLate = room.hasLate() && !WireCommands.isMutation(operation);
    if (!mustYield
        && (readsBesideLate ? room.admitRead(connection, bytes) : room.admit(connection, bytes))) {
      return true;
    }
    if (room.hasLate()) {
      routing.replica().applier().sweepSoon();
    }
    queue.refused();
    long retryMillis = queue.retryMillis();
    refuse(operation, WireErrors.overloaded(room.refusal(connection), retryMillis), reply);
    return false;
  }

  /** Both steps for an operation that takes only the room of its request. */
  public void admitAndSubmit(Operation operation, InFlight created, Arrival arrival) {
    if (admit(operation, created.bytes(), arrival.reply())) {
      created.admitted(operation, arrival.nowNanos());
      submit(created, arrival);
    }
  }

  /** Queues an admitted operation for the replica. Only in a turn that serves clients. */
  public void submit(InFlight operation, Arrival arrival) {
    queue.submit(operation, arrival.proposals());
  }

  /** Proposes what has arrived, and what else may begin. Only in a turn that serves clients. */
  public void advance(Arrival arrival) {
    advance(arrival.proposals(), arrival.nowNanos());
  }

  void advance(List<PendingProposal<Outcome>> proposals, long nowNanos) {
    queue.advance(proposals, nowNanos);
  }

  /**
   * Ends the operations whose deadline has passed, and those that wait for a leader once this node
   * reports no quorum. One caller at a time.
   */
  public void endLate(long nowNanos) {
    Leadership leadership = routing.leadership();
    Error noQuorum =
        !operations.isEmpty() && leadership.lacksQuorum(nowNanos)
            ? leadership.refusal(nowNanos)
            : Error.getDefaultInstance();
    for (Iterator<InFlight> each = operations.iterator(); each.hasNext(); ) {
      InFlight operation = each.next();
      if (!operation.hasEnded() && operation.isLate(nowNanos)) {
        operation.endLate();
      }
      if (isStopping && operation instanceof DeferredOperation) {
        operation.end(WireErrors.stopping());
      }
      if (!operation.hasEnded() && noQuorum.getCode() == ErrorCode.NO_QUORUM) {
        operation.endWithoutQuorum(noQuorum, nowNanos);
      }
      if (operation.hasEnded()) {
        each.remove();
      }
    }
    postponed.removeIf(InFlight::hasEnded);
  }

  /** Whether {@link #resume} has something to do. */
  public boolean mayResume() {
    return !postponed.isEmpty() && routing.leadership().isKnown();
  }

  /**
   * Lets the postponed operations begin again, in their order. Only in a turn that serves clients.
   */
  public void resume() {
    long now = nowNanos();
    List<InFlight> due = new ArrayList<>();
    for (InFlight next = postponed.poll(); next != null; next = postponed.poll()) {
      due.add(next);
    }
    List<PendingProposal<Outcome>> proposals = new ArrayList<>();
    due.forEach(operation -> operation.resume(now, proposals));
    queue.advance(proposals, now);
  }

  public void whenOneBegins(Runnable listener) {
    whenOneBegins = listener;
  }

  public boolean isStopping() {
    return isStopping;
  }

  /** From now on, no operation is admitted, and none waits for another leader or for room. */
  public void stop() {
    isStopping = true;
  }

  /** Ends all operations. No other thread may run. */
  public void endAll() {
    operations.forEach(InFlight::endLate);
    operations.clear();
    postponed.clear();
  }

  // For the operations themselves.

  /** The room for operations of this class. */
  Admission admission(WorkClass kind) {
    return kind.isUrgent() ? renewals : admission;
  }

  /** From now on the deadline of this operation is checked. */
  void began(InFlight operation) {
    operations.add(operation);
    whenOneBegins.run();
  }

  /** Keeps an operation for {@link #resume}; returns false if this node is stopping. */
  boolean postpone(InFlight operation) {
    return !isStopping && postponed.add(operation);
  }

  /** The replica has done its part of an operation that it got at this time. */
  void left(InFlight operation, long begunNanos) {
    queue.left(operation, nowNanos() - begunNanos);
  }

  Error errorOf(Refusal reason) {
    return answers.errorOf(reason, queue.retryMillis(), nowNanos());
  }

  Answers answers() {
    return answers;
  }

  public long nowNanos() {
    return time.monotonicNanos();
  }
}
