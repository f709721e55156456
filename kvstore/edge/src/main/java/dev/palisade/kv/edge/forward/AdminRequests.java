package dev.palisade.kv.edge.forward;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.edge.call.Routing;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.auth.Authorizer;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.forward.ForwardedAnswer;
import dev.palisade.proto.forward.ForwardedCall;
import dev.palisade.proto.forward.OperatorAnswer;
import dev.palisade.proto.forward.OperatorRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.raft.clock.TimeSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes membership changes and leadership transfers to the leader's {@link AdminHandler}. They are
 * sent at most once: if the answer is lost, the outcome is unknown.
 */
public final class AdminRequests {
  private static final int MOST_UNDER_WAY = 16;
  private static final long DEFAULT_TIMEOUT_MILLIS = 60_000;

  /** A leader answers a transfer after it has stepped down, and many a change too. */
  private static final long AFTER_LEADER_NANOS = 3_000_000_000L;

  private final Routing routing;
  private final Forwarder forwarder;
  private final Supplier<Policy> policy;
  private final ClientTurns turns;
  private final TimeSource time;
  private volatile AdminHandler handler = (_, _, then) -> then.accept(of(WireErrors.stopping()));
  private int underWay;

  AdminRequests(
      Routing routing,
      Forwarder forwarder,
      Supplier<Policy> policy,
      ClientTurns turns,
      TimeSource time) {
    this.routing = routing;
    this.forwarder = forwarder;
    this.policy = policy;
    this.turns = turns;
    this.time = time;
  }

  /** Sets who takes the actions on this node. Call it before clients can connect. */
  public void servedBy(AdminHandler now) {
    handler = now;
  }

  /**
   * Has the leader take an action. Only in a turn that serves clients.
   *
   * @param proof of a caller that has the right to it, as far as this node knows
   * @param timeoutMillis how long to wait for another node; 0 for a minute
   * @param then gets the answer, in a turn that serves clients
   */
  public void run(
      OperatorRequest request, Proof proof, long timeoutMillis, Consumer<OperatorAnswer> then) {
    if (routing.leadership().isHere() || !routing.mayForward(proof)) {
      handler.run(request, proof, answer -> tell(then, answer));
    } else if (underWay == MOST_UNDER_WAY) {
      tell(then, of(WireErrors.overloaded(underWay + " actions of operators wait for the leader")));
    } else {
      long millis = timeoutMillis == 0 ? DEFAULT_TIMEOUT_MILLIS : timeoutMillis;
      underWay++;
      forwarder.add(new Action(request, proof, time.monotonicNanos() + millis * 1_000_000, then));
    }
  }

  /** The roles of the follower may be old, so the leader judges the caller again. */
  void runForFollower(OperatorRequest request, FollowerReply reply) {
    Policy now = policy.get();
    Outcome.Denied denied =
        Authorizer.judge(
            now, now.callerOf(reply.proof()), List.of(new Need.OfCluster(Verb.MEMBER)));
    if (denied == null) {
      handler.run(request, reply.proof(), reply::add);
    } else {
      reply.add(of(WireErrors.of(denied)));
    }
  }

  private void tell(Consumer<OperatorAnswer> then, OperatorAnswer answer) {
    turns.add(() -> then.accept(answer));
    turns.run();
  }

  private static OperatorAnswer of(Error error) {
    return OperatorAnswer.newBuilder().setError(error).build();
  }

  /** An action on its way to the leader. */
  private final class Action implements LeaderRequest {
    private final OperatorRequest request;
    private final Proof proof;
    private final Consumer<OperatorAnswer> then;
    private long deadlineNanos;
    private boolean hasLeft;
    private boolean isOver;

    Action(
        OperatorRequest request, Proof proof, long deadlineNanos, Consumer<OperatorAnswer> then) {
      this.request = request;
      this.proof = proof;
      this.deadlineNanos = deadlineNanos;
      this.then = then;
    }

    @Override
    public boolean depart(Departure departure, ForwardedCall.Builder call) {
      hasLeft = !isOver();
      call.setOperator(request).setProof(WireProofs.of(proof));
      return hasLeft;
    }

    @Override
    public void answered(ForwardedAnswer answer) {
      end(answer.getOperator());
    }

    @Override
    public void notRun() {
      end(of(routing.leadership().refusal(time.monotonicNanos())));
    }

    @Override
    public void leaderLost() {
      long soon = time.monotonicNanos() + AFTER_LEADER_NANOS;
      deadlineNanos = soon - deadlineNanos < 0 ? soon : deadlineNanos;
    }

    @Override
    public boolean isOver() {
      if (!isOver && deadlineNanos - time.monotonicNanos() < 0) {
        end(
            of(
                hasLeft
                    ? WireErrors.deadline(
                        "the leader did not answer in time, and may or may not have acted; check"
                            + " the members",
                        Error.Outcome.UNKNOWN)
                    : WireErrors.deadline(
                        "the leader could not be reached in time", Error.Outcome.REFUSED)));
      }
      return isOver;
    }

    private void end(OperatorAnswer answer) {
      if (!isOver) {
        isOver = true;
        underWay--;
        turns.add(() -> then.accept(answer));
      }
    }
  }
}
