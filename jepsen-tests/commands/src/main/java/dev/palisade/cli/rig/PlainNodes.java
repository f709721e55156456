package dev.palisade.cli.rig;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Plain gRPC connections to all nodes. Calls go to one node until one fails there for another
 * reason than overload; then they go to the next. Thread-safe.
 */
public final class PlainNodes implements AutoCloseable {
  private static final long PAUSE_MILLIS = 50;

  /** Five attempts within the deadline; gRPC also obeys the pause that a server asks for. */
  private static final Map<String, ?> RETRY_POLICY =
      Map.of(
          "maxAttempts",
          5.0,
          "initialBackoff",
          "0.02s",
          "maxBackoff",
          "0.5s",
          "backoffMultiplier",
          2.0,
          "retryableStatusCodes",
          List.of("UNAVAILABLE", "RESOURCE_EXHAUSTED"));

  private final List<ManagedChannel> channels;
  private final AtomicInteger current = new AtomicInteger();
  private volatile boolean isClosed;

  /**
   * @param hasRetryPolicy whether gRPC itself repeats calls that failed
   */
  public PlainNodes(List<String> endpoints, boolean hasRetryPolicy) {
    channels = endpoints.stream().map(endpoint -> connect(endpoint, hasRetryPolicy)).toList();
  }

  private static ManagedChannel connect(String endpoint, boolean hasRetryPolicy) {
    ManagedChannelBuilder<?> channel =
        Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create()).directExecutor();
    if (hasRetryPolicy) {
      Map<String, ?> ofAllMethods = Map.of("name", List.of(Map.of()), "retryPolicy", RETRY_POLICY);
      channel.defaultServiceConfig(Map.of("methodConfig", List.of(ofAllMethods))).enableRetry();
    }
    return channel.build();
  }

  /** Makes a call once. */
  public <T> CompletableFuture<T> call(PlainCall<T> call, long timeoutNanos) {
    int node = current.get();
    return call.start(channels.get(node), within(timeoutNanos))
        .whenComplete(
            (_, failure) -> {
              if (failure != null
                  && Status.fromThrowable(failure).getCode() != Status.Code.RESOURCE_EXHAUSTED) {
                current.compareAndSet(node, (node + 1) % channels.size());
              }
            });
  }

  /** Makes a call once, at the node after that of the last call, whatever became of that. */
  public <T> CompletableFuture<T> callInTurn(PlainCall<T> call, long timeoutNanos) {
    int node = current.updateAndGet(last -> (last + 1) % channels.size());
    return call.start(channels.get(node), within(timeoutNanos));
  }

  private static CallOptions within(long timeoutNanos) {
    return CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
  }

  /** Repeats a call 50 ms after each failure, until it succeeds or this is closed. */
  public <T> CompletableFuture<T> untilItSucceeds(PlainCall<T> call, long timeoutNanos) {
    CompletableFuture<T> result = new CompletableFuture<>();
    repeat(call, timeoutNanos, result);
    return result;
  }

  private <T> void repeat(PlainCall<T> call, long timeoutNanos, CompletableFuture<T> result) {
    var unused =
        call(call, timeoutNanos)
            .whenComplete(
                (answer, failure) -> {
                  if (failure == null) {
                    result.complete(answer);
                  } else if (isClosed) {
                    result.completeExceptionally(failure);
                  } else {
                    CompletableFuture.delayedExecutor(
                            PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> repeat(call, timeoutNanos, result));
                  }
                });
  }

  @Override
  public void close() {
    isClosed = true;
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
