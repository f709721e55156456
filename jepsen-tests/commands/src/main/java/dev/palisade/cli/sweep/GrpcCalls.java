package dev.palisade.cli.sweep;

import com.google.protobuf.Message;
import dev.palisade.cli.sweep.EtcdApiStore.Answers;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** etcd's API as gRPC, with one connection to each node. */
final class GrpcCalls implements EtcdApiStore.Calls {
  private final List<ManagedChannel> channels;
  private final AtomicInteger turn = new AtomicInteger();

  GrpcCalls(List<String> endpoints) {
    channels = endpoints.stream().map(GrpcCalls::connect).toList();
  }

  private static ManagedChannel connect(String endpoint) {
    return Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create())
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  @Override
  public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
    return ClientCalls.blockingUnaryCall(next(), method, CallOptions.DEFAULT, request);
  }

  @Override
  public <Q extends Message, R extends Message> Answers<R> open(
      MethodDescriptor<Q, R> method, Q request) throws InterruptedException, StatusException {
    BlockingClientCall<Q, R> call = start(method, request);
    return new Answers<>() {
      @Override
      public Optional<R> next() throws InterruptedException, StatusException {
        return Optional.ofNullable(call.read());
      }

      @Override
      public void close() {
        call.cancel("the step has ended", null);
      }
    };
  }

  private <Q, R> BlockingClientCall<Q, R> start(MethodDescriptor<Q, R> method, Q request)
      throws InterruptedException, StatusException {
    if (method.getType().clientSendsOneMessage()) {
      return ClientCalls.blockingV2ServerStreamingCall(
          next(), method, CallOptions.DEFAULT, request);
    }
    BlockingClientCall<Q, R> call =
        ClientCalls.blockingBidiStreamingCall(next(), method, CallOptions.DEFAULT);
    call.write(request);
    call.halfClose();
    return call;
  }

  private ManagedChannel next() {
    return channels.get(Math.floorMod(turn.getAndIncrement(), channels.size()));
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
