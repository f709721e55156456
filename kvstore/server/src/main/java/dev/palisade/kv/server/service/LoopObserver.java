package dev.palisade.kv.server.service;

import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.proto.kv.Error;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/**
 * Sends the answer of a call. Any thread may give the answer; the thread that serves clients sends
 * it, so that an error of the call disturbs nothing else. Thread-safe.
 */
final class LoopObserver<T> {
  private final ServerCallStreamObserver<T> caller;
  private final ClientLoop loop;

  /** Must be created before the call's method returns. */
  LoopObserver(StreamObserver<T> caller, ClientLoop loop) {
    this.caller = (ServerCallStreamObserver<T>) caller;
    this.loop = loop;
    this.caller.setOnCancelHandler(
        () -> {}); // It is not an error if the caller has disconnected by then.
  }

  boolean isCancelled() {
    return caller.isCancelled();
  }

  void refuse(Error error) {
    loop.run(() -> caller.onError(ErrorStatus.of(error)));
  }

  /** The only response. */
  void answer(T response) {
    loop.run(
        () -> {
          caller.onNext(response);
          caller.onCompleted();
        });
  }
}
