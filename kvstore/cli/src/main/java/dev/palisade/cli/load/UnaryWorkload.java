package dev.palisade.cli.load;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.bench.Workload;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.PutRequest;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * One plain unary call for each operation, to the node that leads when the run begins. This is the
 * performance of any gRPC client that does not batch.
 */
public final class UnaryWorkload implements Workload {
  private final ManagedChannel channel;
  private final KvGrpc.KvFutureStub stub;
  private final long timeoutMillis;

  /**
   * Finds the leader and calls that node from then on, without TLS.
   *
   * @param timeout of each operation
   * @throws CommandFailed if there is no leader
   */
  public UnaryWorkload(List<String> endpoints, Duration timeout) {
    this(
        PlainChannel.to(
            leader(Connection.builder(endpoints, timeout, Optional.empty()), endpoints),
            Optional.empty(),
            Optional.empty()),
        timeout);
  }

  /**
   * Finds the leader and calls that node from then on, with the user's timeout and identity.
   *
   * @throws CommandFailed if there is no leader
   */
  UnaryWorkload(GlobalOptions options, List<String> endpoints) {
    this(
        PlainChannel.to(
            leader(Connection.builder(options, endpoints), endpoints),
            options.tls(),
            Connection.login(options, endpoints)),
        options.timeout());
  }

  private UnaryWorkload(ManagedChannelBuilder<?> toLeader, Duration timeout) {
    timeoutMillis = timeout.toMillis();
    channel =
        toLeader
            .executor(MoreExecutors.directExecutor()) // Completions only start the next call.
            .build();
    stub = KvGrpc.newFutureStub(channel);
  }

  private static String leader(PalisadeClientBuilder builder, List<String> endpoints) {
    try (PalisadeClient client = builder.build()) {
      return NodeView.leader(NodeView.ask(client, endpoints))
          .map(NodeView::endpoint)
          .orElseThrow(() -> new CommandFailed(ExitCode.NO_QUORUM, "no leader found"));
    }
  }

  @Override
  public CompletionStage<?> put(byte[] key, byte[] value) {
    return completable(
        stub.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
            .put(
                PutRequest.newBuilder()
                    .setKey(UnsafeByteOperations.unsafeWrap(key))
                    .setValue(UnsafeByteOperations.unsafeWrap(value))
                    .build()));
  }

  @Override
  public CompletionStage<?> get(byte[] key) {
    return completable(
        stub.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
            .get(GetRequest.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(key)).build()));
  }

  private static <T> CompletionStage<T> completable(ListenableFuture<T> call) {
    CompletableFuture<T> completable = new CompletableFuture<>();
    Futures.addCallback(
        call,
        new FutureCallback<T>() {
          @Override
          public void onSuccess(T result) {
            completable.complete(result);
          }

          @Override
          public void onFailure(Throwable failure) {
            completable.completeExceptionally(failure);
          }
        },
        MoreExecutors.directExecutor());
    return completable;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
