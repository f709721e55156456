package dev.palisade.kv.edge.forward;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.call.Reply;
import dev.palisade.kv.edge.call.Routing;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.proto.forward.Attempt;
import dev.palisade.proto.forward.ForwardedAnswer;
import dev.palisade.proto.forward.ForwardedCall;
import dev.palisade.proto.forward.OperatorAnswer;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Result;

/**
 * At the leader, the caller of one forwarded call. It passes on what the follower cannot learn from
 * its own log. Thread-safe.
 */
final class FollowerReply implements Reply {
  private final FollowerRun follower;
  private final ClientTurns turns;
  private final Connection connection;
  private final OfFollower wanted;
  private final Attempt attempt;
  private final Proof proof;
  private final boolean isMutation;

  FollowerReply(
      ForwardedCall call,
      OfFollower wanted,
      Connection connection,
      FollowerRun follower,
      ClientTurns turns) {
    this.follower = follower;
    this.turns = turns;
    this.connection = connection;
    this.wanted = wanted;
    attempt = call.getAttempt();
    proof = WireProofs.of(call.getProof());
    isMutation = !Routing.readsAtLeader(call.getOperation());
  }

  @Override
  public void add(Result result) {
    Error error = result.getError();
    boolean isUnknown = error.getOutcome() == Error.Outcome.UNKNOWN;
    boolean isInDoubt =
        isUnknown
            && (error.getCode() == ErrorCode.DEADLINE || error.getCode() == ErrorCode.NO_QUORUM);
    if (isMutation && (result.getTerm() != 0 || isInDoubt)) {
      return; // The log tells the follower.
    }
    boolean isForAnotherLeader =
        switch (error.getCode()) {
          case NOT_LEADER, NO_QUORUM, NODE_FAILED -> !isUnknown;
          default -> false;
        };
    ForwardedAnswer.Builder answer = ForwardedAnswer.newBuilder();
    if (!isUnknown) {
      turns.add(() -> follower.slots().mayBeRepeated(attempt));
    }
    send(isForAnotherLeader ? answer : answer.setResult(result));
  }

  /** Answers the action of an operator; that is never repeated. */
  void add(OperatorAnswer answer) {
    send(ForwardedAnswer.newBuilder().setOperator(answer));
    turns.run();
  }

  private void send(ForwardedAnswer.Builder answer) {
    ForwardedAnswer built = answer.setNumber(attempt.getNumber()).build();
    if (follower.reserve(built)) {
      turns.add(() -> follower.send(built));
    }
  }

  @Override
  public boolean hasRoom(boolean isSmall) {
    return isSmall || follower.hasRoom();
  }

  @Override
  public Connection connection() {
    return connection;
  }

  @Override
  public Proof proof() {
    return proof;
  }

  /** The follower counts it. */
  @Override
  public boolean isTraffic() {
    return false;
  }

  @Override
  public boolean wantsRedirect() {
    return true;
  }

  @Override
  public OfFollower ofFollower() {
    return wanted;
  }

  @Override
  public boolean isOver() {
    return false;
  }
}
