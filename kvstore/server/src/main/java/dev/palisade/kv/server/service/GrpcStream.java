package dev.palisade.kv.server.service;

import dev.palisade.kv.edge.ClientStream;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.ResultStream;
import dev.palisade.kv.edge.watch.WatchSink;
import dev.palisade.kv.edge.watch.WatchStream;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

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

  static final class OfOperations extends GrpcStream<OperationBatch, ResultBatch>
      implements ResultStream {
    private final ClientStream stream;

    OfOperations(StreamObserver<ResultBatch> client, Edge edge) {
      super(client);
      stream = edge.open(ClientConnection.current(), AccessGuard.shown(), this);
      listen(stream::ready, stream::end);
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
    private final WatchStream stream;

    OfWatches(StreamObserver<WatchResponse> client, Edge edge) {
      super(client);
      stream = edge.watch(ClientConnection.current(), AccessGuard.shown(), this);
      listen(stream::ready, stream::end);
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
