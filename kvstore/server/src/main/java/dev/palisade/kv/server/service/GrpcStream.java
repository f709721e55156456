package dev.palisade.kv.server.service;

import dev.palisade.kv.edge.ClientStream;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.ResultStream;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.ResultBatch;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** A stream of operations over gRPC. It runs on the thread that serves clients. */
final class GrpcStream implements StreamObserver<OperationBatch>, ResultStream {
  private final ServerCallStreamObserver<ResultBatch> client;
  private final ClientStream stream;

  /** Must be created before the call's method returns. */
  GrpcStream(StreamObserver<ResultBatch> client, Edge edge) {
    this.client = (ServerCallStreamObserver<ResultBatch>) client;
    this.client.disableAutoRequest();
    stream = edge.open(ClientConnection.current(), AccessGuard.shown(), this);
    this.client.setOnReadyHandler(stream::ready);
    this.client.setOnCancelHandler(stream::end);
    this.client.setOnCloseHandler(stream::end);
  }

  @Override
  public void onNext(OperationBatch batch) {
    stream.take(batch);
  }

  @Override
  public void onError(Throwable error) {
    // The client disconnected; its operations continue, but get no answer.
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
  public void send(ResultBatch results) {
    client.onNext(results);
  }

  @Override
  public void request(int batches) {
    client.request(batches);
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
