package dev.palisade.kv.edge.call;

import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.edge.audit.AuditedAction;
import dev.palisade.kv.edge.audit.AuditedOperation;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.observe.CallReporter;
import dev.palisade.kv.edge.observe.CallTimes;
import dev.palisade.kv.edge.observe.OperationCounts;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.Refusal;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The last step of every operation, whether it was admitted or not: its result is audited, counted,
 * and given to its caller. Thread-safe; never blocks.
 */
public final class Answers {
  private final NodeId self;
  private final Supplier<KvStateMachine> state;
  private final Leadership leadership;
  private final AuditTrail audit;
  private final CallReporter reporter;

  public Answers(
      NodeId self,
      Supplier<KvStateMachine> state,
      Leadership leadership,
      AuditTrail audit,
      CallReporter reporter) {
    this.self = self;
    this.state = state;
    this.leadership = leadership;
    this.audit = audit;
    this.reporter = reporter;
  }

  /** Where the operations of this caller are counted. */
  OperationCounts countsOf(Reply reply) {
    return reporter.countsOf(reply.isTraffic());
  }

  /** What the audit log will need to know of an operation; null if there is no such log. */
  @Nullable AuditedOperation auditedPartOf(Operation operation) {
    return audit.wants(AuditedAction.Kind.REFUSAL) ? AuditedOperation.of(operation) : null;
  }

  /** Begins to record the stages of an operation that was admitted. */
  CallTimes timesOf(Operation operation, Reply reply, long arrivedNanos) {
    return reporter.admitted(operation, arrivedNanos, reply.isTraffic());
  }

  /** Answers an operation that was not admitted. */
  void refuse(Operation operation, Error error, Reply reply) {
    countsOf(reply).refused(operation.getRequestCase(), error.getCode());
    Result.Builder result = Result.newBuilder().setId(operation.getId()).setError(error);
    audit(auditedPartOf(operation), result, reply);
    if (reply.isTraffic()) {
      reporter.chargeRefused(operation, () -> nameOf(reply));
    }
    reply.add(result.setCluster(state.get().lineage().identity()).build());
  }

  /**
   * Says in a result which leader has confirmed it, and in which term.
   *
   * @param leader null for this node
   */
  void nameLeader(Result.Builder result, @Nullable NodeId leader, long term) {
    result.setNode((leader == null ? self : leader).value()).setTerm(term);
  }

  /** Answers an operation that was admitted, with what its caller may see of the result. */
  void send(
      Result.Builder result, Reply reply, @Nullable AuditedOperation audited, CallTimes times) {
    audit(audited, result, reply);
    reporter.ended(times, result, reply.isTraffic(), () -> nameOf(reply));
    if (result.hasError() && reply.ofFollower() == null) {
      result.setError(WireErrors.namingCaller(result.getError(), reply.proof()));
    }
    VisibleResult.restrict(result, state.get().policy(), reply.proof());
    Result answer = result.setCluster(state.get().lineage().identity()).build();
    if (reply.isTraffic()) {
      charge(answer, reply, times);
    }
    reply.add(answer);
  }

  /** The pieces of a long answer read the same rows again, so those count once. */
  private void charge(Result answer, Reply reply, CallTimes times) {
    long bytes = answer.getSerializedSize();
    long rows = times.rowsOf(answer);
    reply.afterPieces(
        (pieceBytes, pieceRows) ->
            reporter.charge(
                times, bytes + pieceBytes, Math.max(rows, pieceRows), () -> nameOf(reply)));
  }

  private ClientName nameOf(Reply reply) {
    return reply.connection().nameOf(reply.proof(), state.get().policy());
  }

  /**
   * The error for an operation that the queue or the replica refused.
   *
   * @param retryMillis how long the client should wait if the node is overloaded
   */
  Error errorOf(Refusal reason, long retryMillis, long nowNanos) {
    return switch (reason) {
      case NOT_LEADER -> leadership.refusal(nowNanos);
      case TRANSFERRING -> WireErrors.overloaded("leadership is being transferred");
      case OVERLOADED ->
          WireErrors.overloaded(
              "more operations arrive than this node can finish in time", retryMillis);
      case REPAIRING -> WireErrors.repairing();
      case NO_QUORUM ->
          WireErrors.noQuorum(
              "no majority answered within the election timeout", Error.Outcome.REFUSED);
    };
  }

  /** A forwarded operation is recorded by its follower, which knows the client and the outcome. */
  private void audit(@Nullable AuditedOperation audited, Result.Builder result, Reply reply) {
    if (audited != null && reply.ofFollower() == null) {
      audited.ended(result, reply.connection(), reply.proof(), state.get().policy(), audit);
    }
  }

  /** The caller's principal, or else its network, which never has a space. */
  String partyOf(Reply reply) {
    String principal = state.get().policy().callerOf(reply.proof()).owner();
    return principal.isEmpty() ? reply.connection().network() : "principal " + principal;
  }
}
