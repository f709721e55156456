package dev.palisade.system.differential;

import com.google.protobuf.Message;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** A node, called over gRPC. */
final class GrpcEndpoint implements Endpoint {
  private final ManagedChannel channel;

  GrpcEndpoint(String address) {
    channel =
        NettyChannelBuilder.forTarget(address)
            .usePlaintext()
            .proxyDetector(_ -> null)
            .directExecutor()
            .disableRetry()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  @Override
  @SuppressWarnings("unchecked")
  public Answer call(Message request) {
    var method = (MethodDescriptor<Message, Message>) Rpc.of(request).method();
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE);
    try {
      return new Answer.Response(ClientCalls.blockingUnaryCall(channel, method, options, request));
    } catch (StatusRuntimeException e) {
      return failure(e.getStatus());
    }
  }

  private static Answer failure(Status status) {
    return new Answer.Failure(status.getCode() + ": " + status.getDescription());
  }

  @Override
  public Sender watch(Consumer<Answer> receiver) {
    StreamObserver<WatchRequest> requests =
        WatchGrpc.newStub(channel)
            .watch(
                new StreamObserver<>() {
                  @Override
                  public void onNext(WatchResponse response) {
                    receiver.accept(new Answer.Response(response));
                  }

                  @Override
                  public void onError(Throwable error) {
                    receiver.accept(failure(Status.fromThrowable(error)));
                  }

                  @Override
                  public void onCompleted() {
                    receiver.accept(new Answer.Failure("the stream ended"));
                  }
                });
    return new Sender() {
      @Override
      public void send(WatchRequest request) {
        requests.onNext(request);
      }

      @Override
      public void close() {
        requests.onError(Status.CANCELLED.asException());
      }
    };
  }

  @Override
  public boolean isDuplex() {
    return true;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
