package dev.palisade.client.internal.transport;

import dev.palisade.client.internal.engine.ChangeStream;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchesGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** A stream of watches over gRPC. The windows of the watches limit how much is in flight. */
final class GrpcChangeStream implements ChangeStream {
  private final Channels channels;
  private final Loop loop;
  private final SilentNodes silent;
  private final ManagedChannel channel;
  private final ClientCall<WatchRequest, WatchResponse> call;

  GrpcChangeStream(Channels channels, String endpoint, Loop loop, SilentNodes silent) {
    this.channels = channels;
    this.loop = loop;
    this.silent = silent;
    channel = channels.to(endpoint);
    call = channel.newCall(WatchesGrpc.getWatchMethod(), CallOptions.DEFAULT);
  }

  @Override
  public void start(Listener listener) {
    SilentNodes.Stream signs = silent.watch(channel, () -> cancel("the node does not answer"));
    new LoopListener<>(
            call,
            loop,
            listener::ready,
            (WatchResponse response) -> {
              listener.received(response);
              signs.heard();
            },
            (status, trailers) -> {
              signs.end();
              end(listener, status, trailers);
            })
        .start();
  }

  private void end(Listener listener, Status status, @Nullable Metadata trailers) {
    String rejection = channels.rejectionIn(status, trailers);
    if (rejection == null) {
      listener.ended(StatusText.of(status));
    } else {
      listener.rejected(rejection);
    }
  }

  @Override
  public void send(WatchRequest request) {
    call.sendMessage(request);
  }

  @Override
  public void cancel(String reason) {
    call.cancel(reason, null);
  }
}
