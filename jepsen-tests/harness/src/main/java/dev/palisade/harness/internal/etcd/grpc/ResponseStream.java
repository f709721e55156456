package dev.palisade.harness.internal.etcd.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A streaming call whose responses are polled. For one thread at a time. */
final class ResponseStream<Q, R> implements AutoCloseable {
  private final ClientCall<Q, R> call;

  /** An empty element marks the end. */
  private final BlockingQueue<Optional<R>> responses = new LinkedBlockingQueue<>();

  private boolean hasEnded;

  ResponseStream(Channel node, MethodDescriptor<Q, R> method, Q request) {
    call = node.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R response) {
            responses.add(Optional.of(response));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            responses.add(Optional.empty());
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    call.sendMessage(request);
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
  }

  void send(Q request) {
    call.sendMessage(request);
  }

  /** The next response; null if none comes in time, or the stream has ended. */
  @Nullable R poll(Duration wait) throws InterruptedException {
    Optional<R> next =
        hasEnded ? Optional.empty() : responses.poll(wait.toNanos(), TimeUnit.NANOSECONDS);
    if (next == null) {
      return null;
    }
    hasEnded = next.isEmpty();
    return next.orElse(null);
  }

  boolean hasEnded() {
    return hasEnded;
  }

  @Override
  public void close() {
    call.cancel("the client has left", null);
  }
}
