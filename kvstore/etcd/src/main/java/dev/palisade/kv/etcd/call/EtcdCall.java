package dev.palisade.kv.etcd.call;

import dev.palisade.kv.edge.ClientCall;
import dev.palisade.kv.edge.read.LongAnswer;
import dev.palisade.kv.state.keys.Deferral;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client. It runs operations one after the other, with the caller's rights and
 * deadline. An operation that finds no room or no leader waits for them. Only for the thread that
 * serves clients.
 *
 * @param <R> its answer
 */
public final class EtcdCall<R> {
  /** How long etcd keeps a stream open that needs a leader and has none. */
  private static final long NANOS_FOR_AN_ELECTION = TimeUnit.SECONDS.toNanos(3);

  private final EtcdNode node;

  private final ServerCallStreamObserver<R> client;
  private final EtcdCaller caller = EtcdCaller.current();
  private final Context context = Context.current();
  private @Nullable ClientCall running;
  private Runnable whenOver = () -> {};
  private int inlineBytes = Deferral.NEVER;
  private boolean outlastsElections;
  private boolean isRepeatable;
  private boolean hasEnded;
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
            fail(result.getError());
          } else {
            then.accept(result);
          }
        });
  }

  /**
   * Runs an operation; {@code then} gets its result or its error, unless the call is over. If the
   * caller needs a leader and there is none, the call ends at once.
   */
  public void attempt(Operation.Builder operation, Consumer<Result> then) {
    if (caller.needsLeader() && !outlastsElections && !node.leadership().isKnown()) {
      fail(EtcdErrors.noLeader());
    } else {
      send(operation, then);
    }
  }

  /** From now on its operations wait for an election, even if the caller needs a leader. */
  public void outlastElections() {
    outlastsElections = true;
  }

  /** From now on, a result with more bytes of pairs leaves them to its {@link #longAnswer}. */
  public void deferBeyond(int bytes) {
    inlineBytes = bytes;
  }

  /** What the last result has left out, until it is released; null if it is complete. */
  public @Nullable LongAnswer longAnswer() {
    return running == null ? null : running.longAnswer();
  }

  /** Ends the call with this answer. */
  public void answer(R answer) {
    if (end()) {
      client.onNext(answer);
      client.onCompleted();
    }
  }

  /** Ends the call with an answer that is produced as the client reads it, and closes that. */
  public void answerInPieces(LongMessage answer) {
    if (hasEnded) {
      answer.close();
    } else {
      context.run(() -> LongMessageCall.current().send(answer, this::complete));
    }
  }

  /** Ends a stream after its last answer. */
  public void complete() {
    if (end()) {
      client.onCompleted();
    }
  }

  /** Ends the call with this error. */
  public void fail(StatusRuntimeException error) {
    if (end()) {
      client.onError(error);
    }
  }

  /** Ends the call with the error of its last operation. */
  public void fail(Error error) {
    fail(isRepeatable ? EtcdErrors.ofRead(error) : EtcdErrors.of(error));
  }

  /** Runs this once the call has ended, or its client has gone. It replaces the one before. */
  public void whenOver(Runnable action) {
    whenOver = action;
  }

  /**
   * Frees the last result. Otherwise it counts as an unread answer until the next operation, or
   * until the call is over.
   */
  public void release() {
    if (running != null) {
      running.over();
      running = null;
    }
  }

  private void send(Operation.Builder next, Consumer<Result> then) {
    if (hasEnded) {
      return;
    }
    release();
    Operation operation = next.setTimeoutMillis(caller.timeoutMillis()).build();
    isRepeatable = ReadKinds.isRepeatable(operation);
    running =
        node.edge()
            .call(caller.connection(), caller.proof(), result -> received(operation, result, then));
    if (inlineBytes != Deferral.NEVER) {
      running.acceptPieces(node.edge().longAnswers(), inlineBytes);
    }
    running.runWaiting(
        operation, Math.max(caller.quorumNanos(), outlastsElections ? NANOS_FOR_AN_ELECTION : 0));
  }

  private void received(Operation operation, Result result, Consumer<Result> then) {
    if (isDenial(result) && ReadKinds.isStale(operation)) {
      // This node may not have applied the caller's rights yet.
      send(ReadKinds.linearizable(operation), then);
    } else {
      deliver(result, then);
    }
  }

  private static boolean isDenial(Result result) {
    ErrorCode code = result.getError().getCode();
    return code == ErrorCode.NOT_ALLOWED || code == ErrorCode.UNKNOWN_CALLER;
  }

  /** Whoever catches a failure logs it, but would leave the client waiting. */
  private void deliver(Result result, Consumer<Result> then) {
    boolean isDelivered = false;
    try {
      then.accept(result);
      isDelivered = true;
    } finally {
      if (!isDelivered) {
        fail(EtcdErrors.own(Status.INTERNAL, "the call failed on this node; its log says why"));
      }
    }
  }

  /** Returns whether the call was still open. */
  private boolean end() {
    boolean wasOpen = !hasEnded;
    hasEnded = true;
    return wasOpen;
  }

  private void over() {
    if (!isOver) {
      isOver = true;
      hasEnded = true;
      release();
      whenOver.run();
    }
  }
}
