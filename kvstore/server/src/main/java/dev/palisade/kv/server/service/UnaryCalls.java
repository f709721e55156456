package dev.palisade.kv.server.service;

import dev.palisade.kv.edge.ClientCall;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.server.port.ClusterHeader;
import dev.palisade.kv.server.port.ConsoleHeader;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.kv.server.port.OnceHeader;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Handles unary calls like the operations of a stream. */
public final class UnaryCalls {
  private final Edge edge;

  public UnaryCalls(Edge edge) {
    this.edge = edge;
  }

  /**
   * Runs one operation and answers the call with its result, or with its error as a status.
   *
   * @param response extracts the call's message from the result
   */
  <T> void run(
      Operation.Builder operation, StreamObserver<T> observer, Function<Result, T> response) {
    ServerCallStreamObserver<T> caller = (ServerCallStreamObserver<T>) observer;
    ClientCall call =
        edge.call(
            ClientConnection.current(),
            AccessGuard.shown(),
            result -> answer(caller, result, response));
    caller.setOnCancelHandler(call::over);
    caller.setOnCloseHandler(call::over);
    OnceHeader.copyTo(operation);
    ClusterHeader.copyTo(operation);
    Operation complete = operation.setTimeoutMillis(remainingMillis()).build();
    if (ConsoleHeader.marks(complete)) {
      call.runUncounted(complete);
    } else {
      call.run(complete);
    }
  }

  private static <T> void answer(
      ServerCallStreamObserver<T> caller, Result result, Function<Result, T> response) {
    if (result.hasError()) {
      caller.onError(ErrorStatus.of(result.getError()));
    } else {
      caller.onNext(response.apply(result));
      caller.onCompleted();
    }
  }

  /** The caller's deadline; 0 if it gave none, which means the default. */
  static int remainingMillis() {
    Deadline deadline = Context.current().getDeadline();
    if (deadline == null) {
      return 0;
    }
    long millis = deadline.timeRemaining(TimeUnit.MILLISECONDS);
    return (int) Math.clamp(millis, 1, Integer.MAX_VALUE);
  }
}
