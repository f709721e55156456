package dev.palisade.kv.etcd.call;

import dev.palisade.kv.edge.ClientCall;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client. It runs operations one after the other, with the caller's rights and
 * deadline. Only for the thread that serves clients.
 *
 * @param <R> its answer
 */
public final class EtcdCall<R> {
  private final EtcdNode node;
  private final EtcdCaller caller = EtcdCaller.current();
  private final @Nullable Deadline deadline = Context.current().getDeadline();
  private final ServerCallStreamObserver<R> client;
  private @Nullable ClientCall running;
  private Runnable whenOver = () -> {};
  private boolean isOver;

  /** Create it before the method of the service returns. */
  public EtcdCall(EtcdNode node, StreamObserver<R> observer) {
    this.node = node;
    client = (ServerCallStreamObserver<R>) observer;
    client.setOnCancelHandler(this::over);
    client.setOnCloseHandler(this::over);
  }

  public EtcdCaller caller() {
    return caller;
  }

  /** Runs an operation. An error ends the call; any other result goes to {@code then}. */
  public void run(Operation.Builder operation, Consumer<Result> then) {
    attempt(
        operation,
        result -> {
          if (result.hasError()) {
            fail(EtcdErrors.of(result.getError()));
          } else {
            then.accept(result);
          }
        });
  }

  /** Runs an operation; {@code then} gets its result or its error, unless the call is over. */
  public void attempt(Operation.Builder operation, Consumer<Result> then) {
    if (isOver) {
      return;
    }
    release();
    ClientCall call = node.edge().call(caller.connection(), caller.proof(), then);
    running = call;
    call.run(operation.setTimeoutMillis(remainingMillis()).build());
  }

  /** Ends the call with this answer. */
  public void answer(R answer) {
    client.onNext(answer);
    client.onCompleted();
  }

  /** Ends the call with this error. */
  public void fail(StatusRuntimeException error) {
    client.onError(error);
  }

  /** Runs this once the call has ended, or its client has gone. It replaces the one before. */
  public void whenOver(Runnable action) {
    whenOver = action;
  }

  private void over() {
    if (!isOver) {
      isOver = true;
      release();
      whenOver.run();
    }
  }

  private void release() {
    if (running != null) {
      running.over();
      running = null;
    }
  }

  /** The caller's deadline; 0 if it gave none, which means the default. */
  private int remainingMillis() {
    return deadline == null
        ? 0
        : Math.clamp(deadline.timeRemaining(TimeUnit.MILLISECONDS), 1, Integer.MAX_VALUE);
  }
}
