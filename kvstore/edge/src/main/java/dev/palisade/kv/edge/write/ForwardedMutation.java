package dev.palisade.kv.edge.write;

import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.forward.ForwardedOperation;
import dev.palisade.kv.edge.forward.Forwarder;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireOutcomes;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.proto.forward.ForwardedCall;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.replica.AwaitedEntry;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A mutation at a follower. The leader appends its command with this node's mark, or sends a
 * refusal. This node takes the result from its own state machine, so it answers only what it has
 * applied, and no answer crosses the network. If the leader changes, the log shows whether the
 * command is in it; only if it is not does the mutation go to the next leader.
 */
final class ForwardedMutation extends ForwardedOperation {
  private static final long NO_COMPACTION = -1;

  private final Mutations mutations;
  private final long readBytes;

  /** Has no keys unless this asks for a lock, and for values with it. */
  private final AcquireRequest acquire;

  private final int inlineBytes;
  private final Request.@Nullable Once once;

  /** The compacted revision when a compaction arrived; its steps are entries without a mark. */
  private final long compactedBefore;

  /** Room for a long answer, until it is known. */
  private final AtomicLong reservedBytes = new AtomicLong();

  ForwardedMutation(
      Operation operation,
      ProposalPlan plan,
      Arrival arrival,
      Calls calls,
      Forwarder forwarder,
      Mutations mutations) {
    super(operation, plan.countedBytes(), arrival, calls, forwarder);
    this.mutations = mutations;
    readBytes = plan.readBytes();
    acquire = operation.getAcquire();
    inlineBytes = plan.request().room().inlineBytes();
    once = plan.request().once();
    compactedBefore = operation.hasCompact() ? mutations.compactedRevision() : NO_COMPACTION;
  }

  /** Reserves room for the longest answer; if there is none, ends this operation. */
  boolean reserve() {
    if (!mutations.reserve(connection(), inPieces(), readBytes)) {
      end(WireErrors.answersWait());
      return false;
    }
    reservedBytes.addAndGet(readBytes);
    if (hasEnded()) {
      unreserve(); // Its deadline has passed meanwhile.
    }
    return true;
  }

  private void unreserve() {
    mutations.unreserve(connection(), reservedBytes.getAndSet(0));
  }

  @Override
  protected void releaseRoom() {
    unreserve();
    super.releaseRoom();
  }

  @Override
  protected void departs(Attempt attempt, ForwardedCall.Builder call) {
    call.setAllowsLongAnswer(readBytes == 0 || reservedBytes.get() > 0);
    call.setInlineBytes(inlineBytes);
    mutations.await(attempt.origin(), attempt.term(), new InLog(attempt));
  }

  /** It may be in the log, so it must not be sent again before the log has shown that. */
  @Override
  protected void leaderLost(Attempt attempt) {}

  @Override
  protected void answered(Result refusal) {
    end(refusal.getError());
  }

  @Override
  protected boolean mayHaveChangedState(Error error) {
    return compactedBefore != NO_COMPACTION && compactedBefore != mutations.compactedRevision();
  }

  @Override
  protected Error late() {
    return withdraw()
        ? WireErrors.deadline(
            "the deadline passed before the leader could be reached", Error.Outcome.REFUSED)
        : WireErrors.deadline(
            "the deadline passed after the operation was sent to the leader: it may or may not be"
                + " applied",
            Error.Outcome.UNKNOWN);
  }

  @Override
  protected Error withoutQuorum(Error refusal) {
    return withdraw() ? refusal : inDoubt(refusal);
  }

  /** The error for a mutation that may be in the log of a cluster without a leader. */
  static Error inDoubt(Error noQuorum) {
    return WireErrors.noQuorum(
        noQuorum.getMessage() + "; the operation may or may not be applied", Error.Outcome.UNKNOWN);
  }

  /** Looks for the command of one attempt. */
  private final class InLog implements AwaitedEntry<Outcome> {
    private final Attempt attempt;

    InLog(Attempt attempt) {
      this.attempt = attempt;
    }

    @Override
    public void applied(Outcome outcome) {
      if (!attempt.finish()) {
        return;
      }
      if (outcome instanceof Outcome.AnswerNotShort) {
        if (!hasEnded() && reserve()) {
          forwardAgain();
        }
        return;
      }
      times().applied(nowNanos());
      if (outcome instanceof Outcome.Compacted(var revision)) {
        mutations.sweep().answer(revision, nowNanos(), deadlineNanos(), () -> send(outcome));
      } else {
        send(outcome);
      }
      mutations.answerLockWaiters();
    }

    private void send(Outcome outcome) {
      if (claim()) {
        Result.Builder result = Result.newBuilder();
        WireOutcomes.write(outcome, result);
        mutations.attachPairs(outcome, inPieces());
        if (acquire.getReadKeysCount() > 0 && hasRoom(false)) {
          mutations.addReads(acquire, proof(), result);
        }
        if (result.hasError() && mutations.hidesAnswer(result.getError(), once)) {
          result.getErrorBuilder().setOutcome(Error.Outcome.UNKNOWN);
        }
        attempt.confirm();
        acknowledge(result);
      }
    }

    @Override
    public void lost() {
      attempt.notRun();
    }

    @Override
    public void untraceable() {
      if (attempt.finish()) {
        end(
            WireErrors.noQuorum(
                "this node is stopping or fell behind, and cannot see the outcome: the operation"
                    + " may or may not be applied",
                Error.Outcome.UNKNOWN));
      }
    }
  }
}
