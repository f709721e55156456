package dev.palisade.kv.edge;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.StageTime;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An operation from its admission to its end. Either the replica or its deadline ends it; whichever
 * is first sends the answer.
 *
 * <p>O1: it is answered once, by the thread that claimed it. O2: the room that it took at its
 * admission is released with its answer.
 */
abstract class InFlight {
  private static final int WAITING = 0;
  private static final int CLAIMED = 1;
  private static final int ANSWERED = 2;

  private static final CallTimes NOT_ADMITTED =
      new CallTimes(Operation.getDefaultInstance(), "", 0);

  private final long id;
  private final long deadlineNanos;
  private final long bytes;
  private final Reply reply;
  private final EdgeParts parts;
  private final AtomicInteger stage = new AtomicInteger(WAITING);

  /**
   * Set by the replica before it passes this to the applier; 0 before that, and for stale reads.
   */
  private long term;

  /** For observers. Set at its admission, before anything else happens. */
  private CallTimes times = NOT_ADMITTED;

  private @Nullable AuditedOperation audited;

  private WorkClass workClass = WorkClass.WRITE;

  /** When it entered the {@link Pipeline}. */
  private long begunNanos;

  private boolean isInPipeline;

  InFlight(long id, long deadlineNanos, long bytes, Reply reply, EdgeParts parts) {
    this.id = id;
    this.deadlineNanos = deadlineNanos;
    this.bytes = bytes;
    this.reply = reply;
    this.parts = parts;
  }

  /** It arrived at this time, and was admitted now. Call it before anything else. */
  final void admitted(Operation operation, long arrivedAtNanos) {
    workClass = WorkClass.of(operation);
    if (parts.ports().audit().wants(AuditedAction.Kind.REFUSAL)) {
      audited = AuditedOperation.of(operation);
    }
    String span = reply.isTraffic() ? parts.ports().calls().begin(operation.getTraceParent()) : "";
    times = new CallTimes(operation, span, arrivedAtNanos);
  }

  final WorkClass workClass() {
    return workClass;
  }

  /** What it costs the replica, compared to the smallest operation. */
  final long cost() {
    return Pipeline.costOf(bytes);
  }

  final long arrivedNanos() {
    return times.arrivedNanos;
  }

  /**
   * The replica gets it now. Its deadline counts from its arrival.
   *
   * @param proposals collects what the caller must propose
   */
  final void begin(List<PendingProposal<Outcome>> proposals) {
    begunNanos = parts.nowNanos();
    isInPipeline = true;
    parts.inFlight().add(this);
    times.begun(begunNanos);
    counts().admitted(begunNanos - times.arrivedNanos);
    start(proposals);
  }

  /** Passes it to the replica, or adds it to the proposals. */
  abstract void start(List<PendingProposal<Outcome>> proposals);

  /**
   * The replica has done its part. Only the thread that currently handles the operation calls it;
   * further calls do nothing.
   */
  final void leavePipeline() {
    if (isInPipeline) {
      isInPipeline = false;
      parts.queue().left(this, parts.nowNanos() - begunNanos);
    }
  }

  /** Where the times of its stages are recorded. */
  final CallTimes times() {
    return times;
  }

  /** Where it is counted. */
  final OperationCounts counts() {
    return parts.countsOf(reply);
  }

  /** How long ago it arrived. */
  final long ageNanos() {
    return parts.nowNanos() - times.arrivedNanos;
  }

  /** The time after which nobody waits for it, in monotonic nanoseconds. */
  public final long deadlineNanos() {
    return deadlineNanos;
  }

  /** The replica refused it. */
  public void refused(Refusal reason) {
    leavePipeline();
    end(errorOf(reason));
  }

  /** Its deadline passed before it was in the log, or before the read began. */
  public void expired() {
    leavePipeline();
    end(
        WireErrors.deadline(
            "the deadline passed before the operation began", Error.Outcome.REFUSED));
  }

  /** The error to report once its deadline has passed. */
  abstract Error late();

  final EdgeParts parts() {
    return parts;
  }

  /** Whether its caller has gone, so that nobody waits for it. */
  final boolean isAbandoned() {
    return reply.isOver();
  }

  final void endLate() {
    end(late());
  }

  final void end(Error error) {
    if (claim()) {
      answer(Result.newBuilder().setError(error));
    }
  }

  /** The connection of the caller. */
  final Connection connection() {
    return reply.connection();
  }

  /** What the caller has shown to prove who it is. */
  final Proof proof() {
    return reply.proof();
  }

  /** Whether a result for the caller may be created now. */
  final boolean hasRoom(boolean isSmall) {
    return reply.hasRoom(isSmall);
  }

  /** Claims the operation; returns whether the caller must {@link #answer} it. */
  final boolean claim() {
    return stage.compareAndSet(WAITING, CLAIMED);
  }

  final boolean hasEnded() {
    return stage.get() != WAITING;
  }

  /** This node leads in this term, and a majority must confirm the operation. */
  final void ledIn(long leaderTerm) {
    Invariant.check(
        leaderTerm >= term, "O4: the leader's term never falls: %d after %d", leaderTerm, term);
    term = leaderTerm;
  }

  /** Sends the result, with the term and the leader. */
  final void acknowledge(Result.Builder result) {
    if (term > 0) {
      result.setNode(parts.replica().self().value()).setTerm(term);
    }
    answer(result);
  }

  /** Keeps O1 and O2. */
  final void answer(Result.Builder result) {
    int before = stage.getPlain(); // Only the thread that claimed it gets here.
    Invariant.check(
        before == CLAIMED,
        "O1: an operation must be claimed, and answered once: id, stage (0 waiting, 2 answered)",
        id,
        before);
    stage.setPlain(ANSWERED);
    if (result.hasError() && mayHaveChangedState(result.getError())) {
      result.getErrorBuilder().setOutcome(Error.Outcome.UNKNOWN);
    }
    releaseRoom();
    if (audited != null) {
      audited.ended(result, reply, parts);
    }
    tellObservers(result);
    if (result.hasError()) {
      result.setError(WireErrors.namingCaller(result.getError(), reply.proof()));
    }
    VisibleResult.restrict(result, parts.policy(), reply.proof());
    reply.add(result.setId(id).setCluster(parts.lineage().identity()).build());
  }

  /** Whether the operation may have had an effect, although this error refuses it. */
  boolean mayHaveChangedState(Error error) {
    return false;
  }

  /** Gives back the room that it took at its admission. Keeps O2. */
  void releaseRoom() {
    parts.admission(workClass).release(reply.connection(), bytes);
  }

  /** How much room it takes. */
  final long bytes() {
    return bytes;
  }

  private void tellObservers(Result.Builder result) {
    long now = parts.nowNanos();
    long took = now - times.arrivedNanos;
    counts().ended(times.kind, result, took);
    times.answered(counts(), now);
    boolean isNotable =
        reply.isTraffic() && parts.notable().isNotable(times.kind, result, now, took);
    boolean isObserved = isNotable || !times.span.isEmpty();
    if (!isObserved && !times.isExplained) {
      return;
    }
    List<StageTime> stages = times.stages(parts.replica().self(), now);
    if (times.isExplained) {
      result.addAllStages(stages);
    }
    if (isObserved) {
      parts
          .ports()
          .calls()
          .ended(
              new EndedCall(
                  times.kind,
                  times.subject,
                  times.clientSpan,
                  times.span,
                  isNotable,
                  times.arrivedNanos,
                  took,
                  stages,
                  times.proposal(),
                  result.hasError() ? result.getError() : null));
    }
  }

  private Error errorOf(Refusal reason) {
    return switch (reason) {
      case NOT_LEADER -> parts.leadership().refusal(parts.nowNanos());
      case TRANSFERRING -> WireErrors.overloaded("leadership is being transferred");
      case OVERLOADED ->
          WireErrors.overloaded(
              "more operations arrive than this node can finish in time",
              parts.queue().retryMillis());
      case REPAIRING -> WireErrors.repairing();
      case NO_QUORUM ->
          WireErrors.noQuorum(
              "no majority answered within the election timeout", Error.Outcome.REFUSED);
    };
  }
}
