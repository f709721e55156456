package dev.palisade.cli.rig;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One unary call of a system under test.
 *
 * @param <T> what the measurement needs of the answer
 */
@FunctionalInterface
public interface PlainCall<T> {
  CompletableFuture<T> start(Channel channel, CallOptions options);

  /** The call of a method, and how to read its answer. */
  static <Q, R, T> PlainCall<T> of(MethodDescriptor<Q, R> method, Q request, Function<R, T> read) {
    return (channel, options) -> {
      CompletableFuture<T> answer = new CompletableFuture<>();
      ClientCalls.asyncUnaryCall(
          channel.newCall(method, options),
          request,
          new StreamObserver<R>() {
            @Override
            public void onNext(R value) {
              answer.complete(read.apply(value));
            }

            @Override
            public void onError(Throwable failure) {
              answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
              if (!answer.isDone()) {
                answer.completeExceptionally(Status.UNAVAILABLE.asRuntimeException());
              }
            }
          });
      return answer;
    };
  }
}
