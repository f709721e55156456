package dev.palisade.kv.server.service;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.ClientStream;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.ResultStream;
import dev.palisade.kv.edge.watch.WatchSink;
import dev.palisade.kv.edge.watch.WatchStream;
import dev.palisade.kv.etcd.call.JoinedFragments;
import dev.palisade.kv.etcd.call.LongMessage;
import dev.palisade.kv.etcd.call.LongMessageCall;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.CallGuard;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchRevision;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * A stream of the edge over gRPC. Create it before the call's method returns. It runs on the thread
 * that serves clients.
 */
abstract class GrpcStream<Q, R> implements StreamObserver<Q> {
  private final ServerCallStreamObserver<R> client;

  private GrpcStream(StreamObserver<R> observer) {
    client = (ServerCallStreamObserver<R>) observer;
    client.disableAutoRequest();
  }

  final void listen(Runnable ready, Runnable end) {
    client.setOnReadyHandler(ready);
    client.setOnCancelHandler(end);
    client.setOnCloseHandler(end);
  }

  @Override
  public void onError(Throwable cancelled) {
    // The handler for that has ended the stream.
  }

  public boolean isReady() {
    return client.isReady();
  }

  public void send(R message) {
    client.onNext(message);
  }

  public void request(int messages) {
    client.request(messages);
  }

  public void complete() {
    client.onCompleted();
  }

  public void refuse(String why) {
    client.onError(Status.INVALID_ARGUMENT.withDescription(why).asRuntimeException());
  }

  final void fail(Status status) {
    client.onError(status.asRuntimeException());
  }

  static final class OfOperations extends GrpcStream<OperationBatch, ResultBatch>
      implements ResultStream {
    private final ClientStream stream;
    private final boolean isOfJavaClient = CallGuard.isStreamOfJavaClient();

    OfOperations(StreamObserver<ResultBatch> client, Edge edge) {
      super(client);
      stream = edge.open(ClientConnection.current(), AccessGuard.shown(), this);
      listen(stream::ready, stream::end);
    }

    /** The Java client batches unrelated calls, which must not wait for each other. */
    @Override
    public boolean needsOrder() {
      return !isOfJavaClient;
    }

    @Override
    public void onNext(OperationBatch request) {
      stream.take(request);
    }

    @Override
    public void onCompleted() {
      stream.clientDone();
    }
  }

  static final class OfWatches extends GrpcStream<WatchRequest, WatchResponse>
      implements WatchSink {
    private final LongMessageCall<?, ?> call = LongMessageCall.current();
    private final WatchStream stream;
    private long joinedBytes;
    private @Nullable JoinedFragments joined;

    OfWatches(StreamObserver<WatchResponse> client, Edge edge) {
      super(client);
      stream = edge.watch(ClientConnection.current(), AccessGuard.shown(), this);
      listen(stream::ready, stream::end);
    }

    @Override
    public boolean isReady() {
      return joined == null ? super.isReady() : joined.isReady();
    }

    @Override
    public void joinFragments(long eventBytes) {
      joinedBytes = eventBytes;
    }

    @Override
    public void send(WatchResponse response) {
      if (joinedBytes > 0) {
        joined =
            new JoinedFragments(headOf(response, (int) joinedBytes), joinedBytes, stream::ready);
        joinedBytes = 0;
        call.send(joined, () -> {});
      }
      WatchItem item = response.getItems(0);
      if (joined == null) {
        super.send(response);
      } else if (item.hasEnded()) {
        stream.end();
        fail(Status.UNAVAILABLE.withDescription(item.getEnded().getMessage()));
      } else {
        joined.add(
            WatchRevision.newBuilder()
                .addAllEvents(item.getRevision().getEventsList())
                .build()
                .toByteString());
        joined = item.getRevision().getFragment() ? joined : null;
      }
    }

    /** All that precedes the events in a response with the whole revision. */
    private static ByteString headOf(WatchResponse first, int eventBytes) {
      WatchItem item = first.getItems(0);
      ByteString ofRevision =
          item.getRevision().toBuilder().clearEvents().clearFragment().build().toByteString();
      ByteString ofItem =
          item.toBuilder()
              .clearRevision()
              .build()
              .toByteString()
              .concat(
                  LongMessage.fieldHead(
                      WatchItem.REVISION_FIELD_NUMBER, ofRevision.size() + eventBytes))
              .concat(ofRevision);
      return first.toBuilder()
          .clearItems()
          .build()
          .toByteString()
          .concat(
              LongMessage.fieldHead(WatchResponse.ITEMS_FIELD_NUMBER, ofItem.size() + eventBytes))
          .concat(ofItem);
    }

    @Override
    public void onNext(WatchRequest request) {
      stream.take(request);
    }

    @Override
    public void onCompleted() {
      stream.clientDone();
    }
  }
}
