package dev.palisade.kv.etcd.cluster;

import dev.palisade.kv.edge.wire.WireMembers;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.forward.OperatorAnswer;
import dev.palisade.proto.forward.OperatorRequest;
import dev.palisade.proto.kv.ChangeMembershipResponse;
import dev.palisade.proto.kv.ChangeRefusedDetail.Reason;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.WhoRequest;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.Replica;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call about one member that the leader carries out. Create it before the method of the service
 * returns.
 *
 * @param <R> its answer
 */
final class LeaderAction<R> {
  private static final long PAUSE_MILLIS = 50;

  /** Together they take less than the 2 s that kubeadm waits for a call. */
  private static final int MOST_PAUSES = 30;

  private final EtcdNode node;
  private final Replica<?> replica;
  private final EtcdCall<R> call;
  private Runnable attempt = () -> {};
  private int pauses;

  LeaderAction(EtcdNode node, Replica<?> replica, StreamObserver<R> observer) {
    this.node = node;
    this.replica = replica;
    call = new EtcdCall<>(node, observer);
  }

  /** The member with this id of etcd; null if there is none. */
  @Nullable NodeId memberOf(Membership membership, long id) {
    return membership.members().stream()
        .filter(each -> MemberIds.of(node.clusterId(), each, membership) == id)
        .findAny()
        .orElse(null);
  }

  /**
   * Continues with the committed members, so that a follower does not refuse by old ones, and no
   * answer rests on a change that may be undone. After any linearizable read, this node has them.
   */
  void withMembers(Consumer<Membership> then) {
    attempt = () -> call.run(read(), _ -> then.accept(node.members().get()));
    attempt.run();
  }

  void run(OperatorRequest.Builder request, Function<OperatorAnswer, R> answerOf) {
    node.edge()
        .adminRequests()
        .run(
            request.build(),
            call.caller().proof(),
            call.caller().timeoutMillis(),
            done -> {
              if (done.hasError()) {
                failed(request, done.getError());
              } else {
                succeeded(done, () -> call.answer(answerOf.apply(done)));
              }
            });
  }

  void answer(R answer) {
    call.answer(answer);
  }

  /** Ends the call with one of etcd's errors. */
  void refuse(Status status, String text) {
    call.fail(EtcdErrors.known(status, text));
  }

  /**
   * Begins again at {@link #withMembers} after a pause; if that has not helped, ends with this
   * error.
   */
  void retry(StatusRuntimeException error) {
    if (pauses++ < MOST_PAUSES) {
      node.clients().schedule(attempt, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      call.fail(error);
    }
  }

  /** Clients of etcd 3.4 list the members without a linearizable read, and expect their change. */
  private void succeeded(OperatorAnswer done, Runnable answer) {
    ChangeMembershipResponse change = done.getChange();
    if (!done.hasChange()
        || change.getRetiredList().contains(replica.self().value())
        || change.getMembersList().equals(WireMembers.of(replica.membership()))) {
      answer.run();
    } else {
      call.outlastElections();
      call.attempt(read(), _ -> answer.run());
    }
  }

  /**
   * The leader makes one change at a time, also its own, and none just after its election. Scripts
   * for etcd do not expect such refusals, but they repeat a promotion that comes too early.
   */
  private void failed(OperatorRequest.Builder request, Error error) {
    boolean isRefused =
        error.getCode() == ErrorCode.CHANGE_REFUSED || error.getCode() == ErrorCode.NOT_LEADER;
    Reason reason = error.getChangeRefused().getReason();
    if (!isRefused || error.getOutcome() == Error.Outcome.UNKNOWN) {
      call.fail(EtcdErrors.of(error));
    } else if (request.getChange().getPromoteCount() > 0 && reason == Reason.LEARNER_BEHIND) {
      refuse(
          Status.FAILED_PRECONDITION,
          "can only promote a learner member which is in sync with leader");
    } else if (reason == Reason.NO_MAJORITY
        && replica.membership().profileOf(replica.self()) != null) {
      // Other members keep the text that names the missing voters.
      retry(EtcdErrors.known(Status.UNAVAILABLE, "unhealthy cluster"));
    } else {
      retry(EtcdErrors.of(error));
    }
  }

  private static Operation.Builder read() {
    return Operation.newBuilder().setWho(WhoRequest.getDefaultInstance());
  }
}
