package dev.palisade.kv.server.service;

import dev.palisade.proto.kv.StatusResponse;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;

/**
 * Calls that wait for this node's status. They all get the same one, so that the applying thread
 * builds one status between two batches, however many calls there are. Thread-safe.
 */
final class StatusCalls implements StreamObserver<StatusResponse> {
  private List<LoopObserver<StatusResponse>> waiting = new ArrayList<>();

  /** Adds a call; returns true if it is the first one, which must ask for the status. */
  synchronized boolean add(LoopObserver<StatusResponse> call) {
    waiting.add(call);
    return waiting.size() == 1;
  }

  private synchronized List<LoopObserver<StatusResponse>> take() {
    List<LoopObserver<StatusResponse>> calls = waiting;
    waiting = new ArrayList<>();
    return calls;
  }

  @Override
  public void onNext(StatusResponse status) {
    take().forEach(call -> call.answer(status));
  }

  @Override
  public void onError(Throwable why) {
    take().forEach(call -> call.onError(why));
  }

  @Override
  public void onCompleted() {
    // Each call ends with its answer.
  }
}
