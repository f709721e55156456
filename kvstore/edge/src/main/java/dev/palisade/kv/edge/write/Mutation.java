package dev.palisade.kv.edge.write;

import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.BatchOrder;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.call.InFlight;
import dev.palisade.kv.edge.call.Reply;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireOutcomes;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Origin;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.AwaitedEntry;
import dev.palisade.raft.replica.PendingProposal;
import dev.palisade.raft.replica.ProposalStages;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operation that changes the state: its payload goes into the log.
 *
 * <p>The thread that submits it owns it until it is proposed. Then the replica and its applier do,
 * one after the other.
 *
 * <p>If this node steps down and the caller wants no redirect, the mutation waits until the log of
 * the next leader shows its outcome.
 */
final class Mutation extends InFlight implements PendingProposal<Outcome> {
  /** Replaces a payload that the replica no longer needs. */
  private static final ByteBuffer TAKEN = ByteBuffer.allocate(0);

  private final Mutations mutations;
  private final long readBytes;

  /** Has no keys unless this asks for a lock, and for values with it. */
  private final AcquireRequest acquire;

  /** Null unless it is a compaction that names how many revisions stay. */
  private final @Nullable Keeping keeping;

  private final Request.@Nullable Once once;

  /** Null unless a follower has forwarded it; that one reserves the room for its answer. */
  private final Reply.@Nullable OfFollower ofFollower;

  /** The mark of its command in the log; null if nobody will look for it there. */
  private final @Nullable Origin origin;

  private long proposedTerm;

  /** Whether it waits for the log of the next leader. */
  private volatile boolean isInDoubt;

  private ByteBuffer payload;

  /**
   * What to propose if the answer is not short; null if the first proposal already allows a long
   * one.
   */
  private @Nullable Request whole;

  /** Room for a long answer, until it is known. */
  private long reservedBytes;

  Mutation(
      Operation operation, ProposalPlan plan, Arrival arrival, Calls calls, Mutations mutations) {
    super(operation, plan.countedBytes(), arrival, calls);
    this.mutations = mutations;
    readBytes = plan.readBytes();
    acquire = operation.getAcquire();
    long keep = operation.getCompact().getKeep();
    keeping = keep == 0 ? null : new Keeping(plan.request(), keep);
    once = plan.request().once();
    ofFollower = arrival.reply().ofFollower();
    if (ofFollower == null) {
      origin = calls.routing().mayForward(arrival.reply()) ? mutations.newOrigin() : null;
      whole = plan.beginsShort() ? plan.request() : null;
      payload = RequestCodec.encode(plan.first());
    } else {
      origin = ofFollower.origin();
      Request request = plan.request();
      payload = RequestCodec.encode(ofFollower.allowsLongAnswer() ? request : request.shortly());
    }
  }

  @Override
  public @Nullable Origin origin() {
    return origin;
  }

  @Override
  public @Nullable NodeId forwardedBy() {
    return ofFollower == null ? null : ofFollower.node();
  }

  @Override
  public long onlyInTerm() {
    return ofFollower == null ? 0 : ofFollower.term();
  }

  @Override
  protected void start(List<PendingProposal<Outcome>> proposals) {
    if (!takeRoute(BatchOrder.OWN_LOG)) {
      refused(Refusal.NOT_LEADER);
    } else if (keeping != null) {
      mutations.read(deadlineNanos(), keeping::propose, this::expired);
    } else {
      proposals.add(this);
    }
  }

  private void proposeAs(Request request) {
    payload = RequestCodec.encode(request);
    mutations.propose(this);
  }

  @Override
  protected boolean mayHaveChangedState(Error error) {
    return mutations.hidesAnswer(error, once);
  }

  /**
   * Reserves room for the longest answer; if there is none, ends this operation without proposing
   * it.
   */
  boolean reserve() {
    Invariant.check(
        reservedBytes == 0,
        "O3: an operation reserves room for one answer: reserved %d, needed %d",
        reservedBytes,
        readBytes);
    if (!mutations.reserve(connection(), inPieces(), readBytes)) {
      end(WireErrors.answersWait());
      return false;
    }
    reservedBytes = readBytes;
    return true;
  }

  private void unreserve() {
    mutations.unreserve(connection(), reservedBytes);
    reservedBytes = 0;
  }

  @Override
  public ByteBuffer payload() {
    return payload.duplicate();
  }

  @Override
  public String traceParent() {
    return times().span;
  }

  @Override
  public void proposed(long term, ProposalStages stages) {
    payload = TAKEN; // One copy in memory is enough.
    times().proposed(stages);
    proposedTerm = term;
    ledIn(term);
    counts().untilProposed().record(stages.proposedNanos() - arrivedNanos());
  }

  @Override
  public void done(Outcome outcome) {
    Request again = whole;
    whole = null;
    if (again != null && outcome instanceof Outcome.AnswerNotShort) {
      proposeWhole(again);
      return;
    }
    unreserve();
    leavePipeline();
    long now = nowNanos();
    times().applied(now);
    mutations.took(now - times().begunNanos(), now);
    if (outcome instanceof Outcome.Compacted(var revision)) {
      mutations.sweep().answer(revision, now, deadlineNanos(), () -> send(outcome));
    } else {
      send(outcome);
    }
    if (outcome instanceof Outcome.LeaseGranted
        || (outcome instanceof Outcome.SpareAcquired spare && spare.granted() != null)) {
      mutations.leaseGranted(nowNanos());
    }
    mutations.answerLockWaiters();
  }

  private void send(Outcome outcome) {
    if (claim()) {
      Result.Builder result = Result.newBuilder();
      WireOutcomes.write(outcome, result);
      mutations.attachPairs(outcome, inPieces());
      if (acquire.getReadKeysCount() > 0 && ofFollower == null && hasRoom(false)) {
        mutations.addReads(acquire, proof(), result);
      }
      acknowledge(result);
    }
  }

  /** The first proposal changed nothing; this one allows an answer of any length. */
  private void proposeWhole(Request request) {
    if (!hasEnded() && reserve()) {
      proposeAs(request);
    } else {
      leavePipeline();
    }
  }

  @Override
  public void refused(Refusal reason) {
    payload = TAKEN;
    unreserve();
    super.refused(reason);
  }

  @Override
  public void expired() {
    payload = TAKEN;
    unreserve();
    super.expired();
  }

  @Override
  public void unknown() {
    leavePipeline();
    if (origin != null && ofFollower == null) {
      isInDoubt = true;
      mutations.await(origin, proposedTerm, new InLog());
    } else {
      endUnknown();
    }
  }

  @Override
  protected @Nullable Error withoutQuorum(Error refusal) {
    return isInDoubt ? ForwardedMutation.inDoubt(refusal) : null;
  }

  private void endUnknown() {
    unreserve();
    end(
        WireErrors.noQuorum(
            "this node lost leadership before a majority confirmed the operation: it may or may not"
                + " be applied",
            Error.Outcome.UNKNOWN));
  }

  @Override
  protected Error late() {
    return WireErrors.deadline(
        "the deadline passed while the operation was being replicated: it may or may not be"
            + " applied",
        Error.Outcome.UNKNOWN);
  }

  /** Finds the revision of a compaction that keeps the newest revisions. */
  private final class Keeping {
    private final Request request;
    private final long keep;

    Keeping(Request request, long keep) {
      this.request = request;
      this.keep = keep;
    }

    /** Revisions that a gap has skipped do not count. */
    void propose(KvStateMachine state) {
      long revision = state.revisionOf(Math.max(1, state.ordinalOf(state.revision()) - keep + 1));
      proposeAs(new Request(request.once(), new Command.Compact(revision)).by(request.caller()));
    }
  }

  /** Looks for its command after this node has stepped down. */
  private final class InLog implements AwaitedEntry<Outcome> {
    @Override
    public void applied(Outcome outcome) {
      done(outcome);
    }

    @Override
    public void lost() {
      refused(Refusal.NOT_LEADER);
    }

    @Override
    public void untraceable() {
      endUnknown();
    }
  }
}
