package dev.palisade.client.internal.transport;

import dev.palisade.client.internal.engine.OperationStream;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.ResultBatch;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;

/** An {@code Execute} stream over gRPC. */
final class GrpcStream implements OperationStream {
  /** How many bytes may wait in the transport while the stream is ready: about one large batch. */
  private static final int READY_THRESHOLD_BYTES = 256 << 10;

  private final Loop loop;
  private final ClientCall<OperationBatch, ResultBatch> call;

  GrpcStream(ManagedChannel channel, Loop loop) {
    this.loop = loop;
    call =
        channel.newCall(
            KvGrpc.getExecuteMethod(),
            CallOptions.DEFAULT.withOnReadyThreshold(READY_THRESHOLD_BYTES));
  }

  @Override
  public void start(Listener listener) {
    new LoopListener<>(
            call,
            loop,
            listener::ready,
            listener::received,
            (status, trailers) -> listener.ended(StatusText.of(status)))
        .start();
  }

  @Override
  public boolean isReady() {
    return call.isReady();
  }

  @Override
  public void send(OperationBatch batch) {
    call.sendMessage(batch);
  }

  @Override
  public void halfClose() {
    call.halfClose();
  }

  @Override
  public void cancel(String reason) {
    call.cancel(reason, null);
  }
}
