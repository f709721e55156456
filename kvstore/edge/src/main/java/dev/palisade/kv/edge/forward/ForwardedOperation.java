package dev.palisade.kv.edge.forward;

import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.call.InFlight;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.forward.ForwardedAnswer;
import dev.palisade.proto.forward.ForwardedCall;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.Origin;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * An operation of a follower's client that only the leader can run. It is admitted, counted and
 * audited here like any other. Whenever an attempt has certainly changed nothing, the operation is
 * postponed, and begins again with the leader of that moment, which may be this node.
 */
public abstract class ForwardedOperation extends InFlight {
  /** The deadline and the departure happen on two threads; whichever is first decides. */
  private enum Place {
    HERE,
    AWAY,
    WITHDRAWN
  }

  private final Operation operation;
  private final Forwarder forwarder;
  private final AtomicReference<Place> place = new AtomicReference<>(Place.HERE);

  protected ForwardedOperation(
      Operation operation, long bytes, Arrival arrival, Calls calls, Forwarder forwarder) {
    super(operation, bytes, arrival, calls);
    this.operation = operation;
    this.forwarder = forwarder;
  }

  /** An attempt leaves now; this may complete its call. */
  protected abstract void departs(Attempt attempt, ForwardedCall.Builder call);

  /** This node no longer follows the leader that got this attempt. */
  protected abstract void leaderLost(Attempt attempt);

  /** The leader has answered with this result. */
  protected abstract void answered(Result result);

  @Override
  protected final void start(List<PendingProposal<Outcome>> proposals) {
    leavePipeline(); // The leader's queue decides whose turn it is.
    if (forwarder.isRepairing()) {
      end(errorOf(Refusal.REPAIRING));
    } else {
      forwarder.add(new Attempt(true));
    }
  }

  /** The last attempt has changed nothing; makes another at once. Any thread. */
  protected final void forwardAgain() {
    place.compareAndSet(Place.AWAY, Place.HERE);
    forwarder.soon(() -> forwarder.add(new Attempt(false)));
  }

  /** Makes sure that no further attempt leaves; returns false if one is under way. */
  protected final boolean withdraw() {
    return place.compareAndExchange(Place.HERE, Place.WITHDRAWN) != Place.AWAY;
  }

  @Override
  protected Error late() {
    return WireErrors.deadline(
        "the deadline passed before the leader answered", Error.Outcome.REFUSED);
  }

  /** One attempt. */
  protected final class Attempt implements LeaderRequest {
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile @Nullable Departure departure;

    /** A further attempt follows an entry in the log, so it cannot overtake its batch. */
    private final boolean isFirst;

    private Attempt(boolean isFirst) {
      this.isFirst = isFirst;
    }

    /** The mark of its command in the log. */
    public Origin origin() {
      return departure().origin();
    }

    /** The term of the leader that got it. */
    public long term() {
      return departure().term();
    }

    /** Ends the attempt; returns false if something else has ended it. Any thread. */
    public boolean finish() {
      return isOver.compareAndSet(false, true);
    }

    /** Its command was applied: the result names the leader that appended it. */
    public void confirm() {
      ledBy(departure().leader(), term());
    }

    private Departure departure() {
      return Objects.requireNonNull(departure, "the attempt has not left");
    }

    @Override
    public boolean depart(Departure now, ForwardedCall.Builder call) {
      if (isFirst && !isOver() && !takeRoute(now.frame())) {
        notRun();
      }
      if (isOver() || !place.compareAndSet(Place.HERE, Place.AWAY)) {
        return false;
      }
      departure = now;
      long leftMillis = (deadlineNanos() - nowNanos()) / 1_000_000;
      call.setOperation(operation)
          .setConnection(forwarder.numberOf(connection()))
          .setNetwork(connection().network())
          .setProof(WireProofs.of(proof()))
          .setTimeoutMillis(Math.clamp(leftMillis, 1, Integer.MAX_VALUE));
      departs(this, call);
      return true;
    }

    @Override
    public void answered(ForwardedAnswer answer) {
      if (answer.hasResult() && finish()) {
        ForwardedOperation.this.answered(answer.getResult());
      }
    }

    /** Any thread. */
    @Override
    public void notRun() {
      if (finish()) {
        repeatOrEnd(errorOf(Refusal.NOT_LEADER));
      }
    }

    @Override
    public void leaderLost() {
      ForwardedOperation.this.leaderLost(this);
    }

    @Override
    public boolean isOver() {
      if (!hasEnded() && isAbandoned() && place.get() == Place.HERE) {
        endLate();
      }
      return isOver.get() || hasEnded();
    }
  }
}
