package dev.palisade.kv.etcd.lock;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdCaller;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchStart;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call that waits for changes of keys as long as its client stays. It outlasts changes of leader,
 * compactions and overload, so each of its operations must be safe to repeat. Only for the thread
 * that serves clients.
 *
 * @param <R> its answers
 */
final class WaitingCall<R> {
  private static final long PAUSE_MILLIS = 200;

  private final EtcdNode node;
  private final EtcdCaller caller = EtcdCaller.current();
  private final ServerCallStreamObserver<R> client;
  private final EtcdCall<R> call;
  private @Nullable KeyWatch watch;
  private Runnable whenAbandoned = () -> {};
  private boolean isRunning;
  private boolean isInDoubt;
  private boolean isOver;

  /** Create it before the method of the service returns. */
  WaitingCall(EtcdNode node, StreamObserver<R> observer) {
    this.node = node;
    client = (ServerCallStreamObserver<R>) observer;
    call = new EtcdCall<>(node, observer);
    call.whenOver(this::abandon);
  }

  EtcdCaller caller() {
    return caller;
  }

  /** Whether one of its writes had an unknown outcome. */
  boolean isInDoubt() {
    return isInDoubt;
  }

  /** Runs this if the call fails or its client goes, once its last operation has ended. */
  void whenAbandoned(Runnable action) {
    whenAbandoned = action;
  }

  /**
   * Runs an operation until it has a result, or an error that ends the call. {@code then} gets the
   * result even if the client has gone meanwhile.
   */
  void run(Operation operation, Consumer<Result> then) {
    stopWatching();
    if (isOver) {
      return;
    }
    isRunning = true;
    attempt(
        KeyQueue.withTokens(operation, caller).build(),
        caller.proof(),
        result -> {
          boolean wasAbandoned = isOver;
          isRunning = false;
          isInDoubt |=
              result.getError().getOutcome() == Error.Outcome.UNKNOWN
                  && !operation.getTxn().hasRead();
          if (!result.hasError()) {
            then.accept(result);
          } else if (outlasts(result.getError())) {
            afterPause(() -> run(operation, then));
          } else {
            fail(result.getError());
          }
          if (wasAbandoned) {
            whenAbandoned.run();
          }
        });
  }

  /**
   * Runs an operation once, also if the call is over. It begins after the current task. It waits
   * for room, but not for a quorum: by then its client may have gone, and it would take a lock for
   * nobody.
   */
  void attempt(Operation operation, Proof proof, Consumer<Result> then) {
    EtcdCaller impatient = new EtcdCaller(caller.connection(), proof, true, List.of(), null);
    node.clients().execute(() -> node.runDetached(impatient, operation.toBuilder(), then));
  }

  /**
   * Watches these keys until the next {@link #run} or {@code watch}.
   *
   * @param readAgain runs if changes may have been missed
   */
  void watch(
      List<WatchStart.Builder> keys,
      long afterRevision,
      Consumer<WatchEvent> changed,
      Runnable readAgain) {
    stopWatching();
    if (!isOver) {
      var listener =
          new KeyWatch.Listener(client::isReady, changed, why -> watchEnded(why, readAgain));
      KeyWatch next = new KeyWatch(node, caller, listener);
      watch = next;
      next.start(keys, afterRevision);
    }
  }

  void afterPause(Runnable action) {
    var _ = node.clients().schedule(action, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Sends one of many answers. */
  void send(R answer) {
    if (!isOver) {
      client.onNext(answer);
    }
  }

  /** Ends the call with this answer. */
  void answer(R answer) {
    isOver = true;
    stopWatching();
    call.answer(answer);
  }

  void fail(StatusRuntimeException error) {
    abandon();
    call.fail(error);
  }

  private void fail(Error error) {
    abandon();
    LockErrors.fail(call, error);
  }

  /** Whether the same operation can succeed at this node a moment later. */
  static boolean isTemporary(Error error) {
    return switch (error.getCode()) {
      case NOT_LEADER, NO_QUORUM, DEADLINE, SESSION_EXPIRED -> true;
      case OVERLOADED -> !WireErrors.isOutOfSpace(error) && !error.getOverloaded().getFinal();
      case FENCED -> error.getFenced().getReason() == FencedDetail.Reason.HELD; // A native lock.
      case NODE_FAILED -> false;
      default -> error.getOutcome() == Error.Outcome.UNKNOWN;
    };
  }

  private boolean outlasts(Error error) {
    return isTemporary(error) && (node.leadership().isKnown() || !caller.needsLeader());
  }

  private void abandon() {
    if (!isOver) {
      isOver = true;
      stopWatching();
      if (!isRunning) {
        whenAbandoned.run();
      }
    }
  }

  private void stopWatching() {
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }

  /** At the limit of watches the call fails: reading again and again would be polling. */
  private void watchEnded(Error why, Runnable readAgain) {
    if (why.getCode() == ErrorCode.COMPACTED) {
      readAgain.run();
    } else if (why.getCode() != ErrorCode.OVERLOADED && outlasts(why)) {
      afterPause(readAgain);

    } else {
      fail(why);
    }
  }
}
