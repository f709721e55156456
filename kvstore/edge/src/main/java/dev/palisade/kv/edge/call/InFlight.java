package dev.palisade.kv.edge.call;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Admission;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.Pipeline;
import dev.palisade.kv.edge.admission.QueuedOperation;
import dev.palisade.kv.edge.admission.WorkClass;
import dev.palisade.kv.edge.audit.AuditedOperation;
import dev.palisade.kv.edge.observe.CallTimes;
import dev.palisade.kv.edge.observe.OperationCounts;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireOutcomes;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GrantLeaseResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An operation from its admission to its end. Either the replica or its deadline ends it; whichever
 * is first sends the answer.
 *
 * <p>O1: it is answered once, by the thread that claimed it. O2: the room that it took at its
 * admission is released once it is answered, and neither the replica nor a reader keeps it.
 *
 * <p>If its caller wants no redirect, an operation that certainly changed nothing is postponed
 * instead of refused when the leader changes. Once a leader is known, a new {@code InFlight} takes
 * its place and its duty to answer. If its caller has {@link Patience}, a {@link DeferredOperation}
 * likewise takes the place of one that finds no room.
 */
public abstract class InFlight implements QueuedOperation {
  private static final int WAITING = 0;
  private static final int CLAIMED = 1;
  private static final int ANSWERED = 2;

  private static final CallTimes NOT_ADMITTED =
      new CallTimes(Operation.getDefaultInstance(), "", 0);

  private final long id;
  private final long deadlineNanos;
  private final long bytes;
  private final Reply reply;
  private final WorkClass workClass;
  private final Calls calls;

  /** From its arrival to the begin of this attempt. */
  private final long postponedNanos;

  /**
   * Kept for another attempt; null if the caller makes that itself. The thread that claims the
   * operation takes it.
   */
  private @Nullable Operation repeatable;

  private final boolean isServedAnywhere;

  private volatile boolean isPostponed;

  private final AtomicInteger stage = new AtomicInteger(WAITING);

  /**
   * Set by the replica before it passes this to the applier; 0 before that, and for stale reads.
   */
  private long term;

  /** The leader of that term; null for this node. */
  private @Nullable NodeId leader;

  /** For observers. Set at its admission, before anything else happens. */
  private CallTimes times = NOT_ADMITTED;

  private @Nullable AuditedOperation audited;

  private @Nullable LongConsumer whenEnded;

  private boolean isInPipeline;

  // Guarded by this.
  private boolean isKept;

  /** Where it still has room after its answer; null if it has none. */
  private @Nullable Admission lateIn;

  /**
   * One of the operations that arrived together.
   *
   * @param bytes how much room it takes
   */
  protected InFlight(Operation operation, long bytes, Arrival arrival, Calls calls) {
    id = operation.getId();
    deadlineNanos = arrival.deadlineNanos(operation);
    workClass = WorkClass.of(operation);
    reply = arrival.reply();
    this.bytes = bytes;
    this.calls = calls;
    postponedNanos = arrival.nowNanos() - arrival.firstNanos();
    isServedAnywhere = calls.routing().servesAnywhere(reply);
    repeatable = isServedAnywhere || reply.patience().waits() || isInBatch() ? operation : null;
  }

  /** It arrived at this time, and was admitted now. Call it before anything else. */
  public final void admitted(Operation operation, long arrivedAtNanos) {
    audited = calls.answers().auditedPartOf(operation);
    times = calls.answers().timesOf(operation, reply, arrivedAtNanos - postponedNanos);
    entered();
  }

  /** It was admitted, so it will end. It may still have to wait before it {@link #start}s. */
  protected void entered() {}

  /** Tells this the time of its end. Call it before the operation is submitted. */
  public final void whenEnded(LongConsumer listener) {
    whenEnded = listener;
  }

  @Override
  public final WorkClass workClass() {
    return workClass;
  }

  @Override
  public final long cost() {
    return Pipeline.costOf(bytes);
  }

  @Override
  public final long arrivedNanos() {
    return times.arrivedNanos + postponedNanos;
  }

  @Override
  public final void begin(List<PendingProposal<Outcome>> proposals) {
    long now = nowNanos();
    isInPipeline = true;
    keep();
    times.begun(now);
    calls.began(this);
    counts().untilAdmitted().record(now - times.arrivedNanos);
    start(proposals);
  }

  /** Passes it to the replica, or adds it to the proposals. */
  protected abstract void start(List<PendingProposal<Outcome>> proposals);

  /**
   * The replica has done its part. Only the thread that currently handles the operation calls it;
   * further calls do nothing.
   */
  protected final void leavePipeline() {
    waitOutsidePipeline();
    letGo();
  }

  /** The replica keeps it until {@link #leavePipeline}, but has no work with it meanwhile. */
  protected final void waitOutsidePipeline() {
    if (isInPipeline) {
      isInPipeline = false;
      calls.left(this, times.begunNanos());
    }
  }

  /** It enters a queue from which its deadline does not remove it; {@link #letGo} follows. */
  protected final synchronized void keep() {
    isKept = true;
  }

  /** It has left that queue. Further calls do nothing. Keeps O2. */
  protected final void letGo() {
    Admission room;
    synchronized (this) {
      isKept = false;
      room = lateIn;
      lateIn = null;
    }
    if (room != null) {
      room.releaseLate(connection(), bytes);
      calls.delivered(connection(), workClass);
    }
  }

  /** Where the times of its stages are recorded. */
  protected final CallTimes times() {
    return times;
  }

  /** Where it is counted. */
  protected final OperationCounts counts() {
    return calls.answers().countsOf(reply);
  }

  /** How long ago it arrived. */
  final long ageNanos() {
    return nowNanos() - times.arrivedNanos;
  }

  @Override
  public final long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public void refused(Refusal reason) {
    leavePipeline();
    switch (reason) {
      case NOT_LEADER, TRANSFERRING, NO_QUORUM -> repeatOrEnd(errorOf(reason));
      case OVERLOADED, REPAIRING -> end(errorOf(reason));
    }
  }

  /**
   * It has certainly changed nothing, and may succeed in a moment. It begins again, here or at the
   * follower that forwarded it; a caller that repeats operations itself gets this error.
   */
  protected final void repeatOrEnd(Error error) {
    if (reply.ofFollower() != null) {
      end(errorOf(Refusal.NOT_LEADER));
    } else if (!postpone(error)) {
      endNow(error);
    }
  }

  private boolean postpone(Error error) {
    if (!isServedAnywhere || hasEnded() || mayHaveChangedState(error)) {
      return false;
    }
    isPostponed = true;
    return calls.postpone(this);
  }

  /** It was postponed, and a leader is known. */
  final void resume(long nowNanos, List<PendingProposal<Outcome>> proposals) {
    BatchOrder.Place place = reply.place();
    if (place == null) {
      beginAgain(nowNanos, proposals);
    } else {
      place.awaitGroup(this);
    }
  }

  final boolean isInBatch() {
    return reply.place() != null;
  }

  /** Returns false if this route could take it out of its {@link BatchOrder}. */
  protected final boolean takeRoute(long route) {
    BatchOrder.Place place = reply.place();
    return place == null || place.takeRoute(route);
  }

  /** Keeps O1 and O2. */
  @Override
  public final void beginAgain(long nowNanos, List<PendingProposal<Outcome>> proposals) {
    if (isAbandoned() || deadlineNanos - nowNanos < 0) {
      endLate();
    } else if (repeatable instanceof Operation again && claim()) {
      stage.setPlain(ANSWERED);
      repeatable = null;
      releaseRoom();
      calls.take(again, new Arrival(nowNanos, times.arrivedNanos, reply, proposals));
    }
  }

  /** Whether its caller wants the answer from this node, whichever leads. */
  public final boolean isServedAnywhere() {
    return isServedAnywhere;
  }

  @Override
  public void expired() {
    leavePipeline();
    end(
        WireErrors.deadline(
            "the deadline passed before the operation began", Error.Outcome.REFUSED));
  }

  /** The error to report once its deadline has passed. */
  protected abstract Error late();

  /** In monotonic nanoseconds. */
  protected final long nowNanos() {
    return calls.nowNanos();
  }

  /** Whether its caller has gone, so that nobody waits for it. */
  public final boolean isAbandoned() {
    return reply.isOver();
  }

  @Override
  public final boolean waitsForRoom(long nowNanos) {
    return reply.patience().waitsForRoom(nowNanos) && !isAbandoned();
  }

  /** Whether it must {@link #endLate}. */
  boolean isLate(long nowNanos) {
    return deadlineNanos - nowNanos < 0 || (isPostponed && isAbandoned());
  }

  public final void endLate() {
    endNow(
        isPostponed
            ? WireErrors.deadline(
                "the deadline passed while the operation waited for a leader",
                Error.Outcome.REFUSED)
            : late());
  }

  /** This node reports no quorum; that ends a wait for a leader, unless the caller waits longer. */
  final void endWithoutQuorum(Error refusal, long nowNanos) {
    if (reply.patience().waitsForQuorum(nowNanos)) {
      return;
    }
    Error error = isPostponed ? refusal : withoutQuorum(refusal);
    if (error != null) {
      endNow(error);
    }
  }

  /** The error to report once this node reports no quorum; null if the operation goes on. */
  protected @Nullable Error withoutQuorum(Error refusal) {
    return null;
  }

  /** Answers with this error, unless it is a redirect that the caller does not want. */
  public final void end(Error error) {
    boolean isRedirect =
        error.getCode() == ErrorCode.NOT_LEADER && error.getOutcome() == Error.Outcome.REFUSED;
    if (!isRedirect || !postpone(error)) {
      endNow(error);
    }
  }

  private void endNow(Error error) {
    if (claim()) {
      answer(Result.newBuilder().setError(error));
    }
  }

  @Override
  public final Connection connection() {
    return reply.connection();
  }

  @Override
  public final String party() {
    return calls.answers().partyOf(reply);
  }

  /** What the caller has shown to prove who it is. */
  protected final Proof proof() {
    return reply.proof();
  }

  /** Whether a result for the caller may be created now. */
  protected final boolean hasRoom(boolean isSmall) {
    return reply.hasRoom(workClass, isSmall);
  }

  /** Null if the caller needs its answer in one result. */
  protected final Reply.@Nullable InPieces inPieces() {
    return reply.inPieces();
  }

  /** Claims the operation; returns whether the caller must {@link #answer} it. */
  protected final boolean claim() {
    return stage.compareAndSet(WAITING, CLAIMED);
  }

  @Override
  public final boolean hasEnded() {
    return stage.get() != WAITING;
  }

  /** This node leads in this term, and a majority must confirm the operation. */
  protected final void ledIn(long leaderTerm) {
    Invariant.check(
        leaderTerm >= term, "O4: the leader's term never falls: %d after %d", leaderTerm, term);
    term = leaderTerm;
  }

  /** The same for this leader, which may be another node. */
  protected final void ledBy(NodeId node, long leaderTerm) {
    ledIn(leaderTerm);
    leader = node;
  }

  /** Sends the result, with the term and the leader. */
  protected final void acknowledge(Result.Builder result) {
    if (term > 0) {
      calls.answers().nameLeader(result, leader, term);
    }
    answer(result);
  }

  /** Keeps O1 and O2. */
  protected final void answer(Result.Builder result) {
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
    Operation again = repeatable;
    repeatable = null; // The log may keep this object for long.
    if (result.hasError()) {
      if (again != null && calls.defer(again, result.getError(), reply)) {
        return;
      }
      result.setError(calls.withoutWait(result.getError(), reply));
    }
    noteLeases(result);
    calls.answers().send(result.setId(id), reply, audited, times);
  }

  /** A connection is silent between two renewals, and must not count as idle then. */
  private void noteLeases(Result.Builder result) {
    if (WireOutcomes.grantedLease(result) instanceof GrantLeaseResponse granted) {
      connection().leased(nowNanos(), granted.getTtlMillis());
    } else if (result.getRenewLeases().getTtlMillisCount() > 0) {
      connection().leased(nowNanos(), Collections.max(result.getRenewLeases().getTtlMillisList()));
    } else if (result.hasRenewLeases()) {
      connection().leased(nowNanos());
    }
  }

  /** Whether the operation may have had an effect, although this error refuses it. */
  protected boolean mayHaveChangedState(Error error) {
    return false;
  }

  /** Gives back the room that it took at its admission. Keeps O2. */
  protected void releaseRoom() {
    release(admission());
    if (whenEnded != null) {
      whenEnded.accept(nowNanos());
    }
  }

  /** Gives back its room now, or when it is no longer kept. */
  protected final synchronized void release(Admission room) {
    if (isKept) {
      room.keepLate(bytes);
      lateIn = room;
    } else {
      room.release(reply.connection(), bytes);
    }
  }

  /** Where it took room at its admission. */
  protected final Admission admission() {
    return calls.admission(workClass);
  }

  /** How much room it takes. */
  protected final long bytes() {
    return bytes;
  }

  /** The error for the caller if the queue or the replica refuses it. */
  protected final Error errorOf(Refusal reason) {
    return calls.errorOf(reason);
  }
}
