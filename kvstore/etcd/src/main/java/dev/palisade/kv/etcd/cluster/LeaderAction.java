package dev.palisade.kv.etcd.cluster;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.forward.OperatorAnswer;
import dev.palisade.proto.forward.OperatorRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.WhoRequest;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.Replica;
import io.grpc.Deadline;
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
  private final EtcdNode node;
  private final Replica<?> replica;
  private final EtcdCall<R> call;

  LeaderAction(EtcdNode node, Replica<?> replica, StreamObserver<R> observer) {
    this.node = node;
    this.replica = replica;
    call = new EtcdCall<>(node, observer);
  }

  /** The member with this id of etcd; null if there is none. */
  static @Nullable NodeId memberOf(Membership membership, long id) {
    return membership.members().stream().filter(each -> each.value() == id).findAny().orElse(null);
  }

  /**
   * Continues with the current members, so that a follower does not refuse by old ones. After any
   * linearizable read, this node has them.
   */
  void withMembers(Consumer<Membership> then) {
    call.run(
        Operation.newBuilder().setWho(WhoRequest.getDefaultInstance()),
        _ -> then.accept(replica.membership()));
  }

  void run(OperatorRequest.Builder request, Function<OperatorAnswer, R> answerOf) {
    Deadline deadline = call.caller().deadline();
    long millis = deadline == null ? 0 : Math.max(1, deadline.timeRemaining(TimeUnit.MILLISECONDS));
    node.edge()
        .adminRequests()
        .run(
            request.build(),
            call.caller().proof(),
            Math.min(millis, Integer.MAX_VALUE),
            done -> {
              if (done.hasError()) {
                call.fail(errorOf(request, done.getError()));
              } else {
                call.answer(answerOf.apply(done));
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

  /** Programs that add members repeat a promotion for as long as they get this text. */
  private static StatusRuntimeException errorOf(OperatorRequest.Builder request, Error error) {
    boolean isTooEarly =
        request.getChange().getPromoteCount() > 0
            && error.getCode() == ErrorCode.CHANGE_REFUSED
            && error.getMessage().contains(" behind");
    return isTooEarly
        ? EtcdErrors.known(
            Status.FAILED_PRECONDITION,
            "can only promote a learner member which is in sync with leader")
        : EtcdErrors.of(error);
  }
}
