package dev.palisade.kv.server.service;

import dev.palisade.kv.server.port.ClientLoop;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/**
 * Sends the answer of a call. Any thread may give the answer; the thread that serves clients sends
 * it, so that an error of the call disturbs nothing else. Thread-safe.
 */
final class LoopObserver<T> implements StreamObserver<T> {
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

  @Override
  public void onNext(T response) {
    loop.run(() -> caller.onNext(response));
  }

  @Override
  public void onError(Throwable error) {
    loop.run(() -> caller.onError(error));
  }

  @Override
  public void onCompleted() {
    loop.run(caller::onCompleted);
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
