package dev.palisade.client.transport;

import dev.palisade.client.engine.ChangeStream;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchesGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** A stream of watches over gRPC. The windows of the watches limit how much is in flight. */
final class GrpcChangeStream implements ChangeStream {
  private static final int WINDOW_MESSAGES = 64;

  private final Channels channels;
  private final Loop loop;
  private final ClientCall<WatchRequest, WatchResponse> call;
  private int consumed;

  GrpcChangeStream(Channels channels, String endpoint, Loop loop) {
    this.channels = channels;
    this.loop = loop;
    call = channels.to(endpoint).newCall(WatchesGrpc.getWatchMethod(), CallOptions.DEFAULT);
  }

  @Override
  public void start(Listener listener) {
    call.start(new Events(listener), new Metadata());
    call.request(WINDOW_MESSAGES);
  }

  @Override
  public void send(WatchRequest request) {
    call.sendMessage(request);
  }

  @Override
  public void cancel(String reason) {
    call.cancel(reason, null);
  }

  private final class Events extends ClientCall.Listener<WatchResponse> {
    private final Listener listener;

    Events(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void onReady() {
      loop.run(listener::ready);
    }

    @Override
    public void onMessage(WatchResponse response) {
      loop.run(
          () -> {
            listener.received(response);
            if (++consumed == WINDOW_MESSAGES / 2) {
              call.request(consumed);
              consumed = 0;
            }
          });
    }

    @Override
    public void onClose(Status status, @Nullable Metadata trailers) {
      String rejection = channels.rejectionIn(status, trailers);
      loop.run(
          rejection == null
              ? () -> listener.ended(StatusText.of(status))
              : () -> listener.rejected(rejection));
    }
  }
}
