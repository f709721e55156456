package dev.palisade.kv.server.service;

import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.watch.WatchSink;
import dev.palisade.kv.edge.watch.WatchStream;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchesGrpc;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** Streams of watches over gRPC. They run on the thread that serves clients. */
public final class WatchService extends WatchesGrpc.WatchesImplBase {
  private final Edge edge;

  public WatchService(Edge edge) {
    this.edge = edge;
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
    return new GrpcWatches((ServerCallStreamObserver<WatchResponse>) responses, edge);
  }

  private static final class GrpcWatches implements StreamObserver<WatchRequest>, WatchSink {
    private final ServerCallStreamObserver<WatchResponse> client;
    private final WatchStream stream;

    /** Must be created before the call's method returns. */
    GrpcWatches(ServerCallStreamObserver<WatchResponse> client, Edge edge) {
      this.client = client;
      client.disableAutoRequest();
      stream = edge.watch(ClientConnection.current(), AccessGuard.shown(), this);
      client.setOnReadyHandler(stream::ready);
      client.setOnCancelHandler(stream::end);
      client.setOnCloseHandler(stream::end);
    }

    @Override
    public void onNext(WatchRequest request) {
      stream.take(request);
    }

    @Override
    public void onError(Throwable error) {
      stream.end();
    }

    @Override
    public void onCompleted() {
      stream.clientDone();
    }

    @Override
    public boolean isReady() {
      return client.isReady();
    }

    @Override
    public void send(WatchResponse response) {
      client.onNext(response);
    }

    @Override
    public void request(int messages) {
      client.request(messages);
    }

    @Override
    public void complete() {
      client.onCompleted();
    }

    @Override
    public void refuse(String why) {
      client.onError(Status.INVALID_ARGUMENT.withDescription(why).asRuntimeException());
    }
  }
}
