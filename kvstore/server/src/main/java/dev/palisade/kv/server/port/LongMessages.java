package dev.palisade.kv.server.port;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.LongMessageCall;
import dev.palisade.kv.etcd.call.PieceSink;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.kv.etcd.gateway.Http2Output;
import dev.palisade.kv.internals.GrpcPieceSink;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.util.List;

/** Makes each call of a service a {@link LongMessageCall}, whether it comes as gRPC or as JSON. */
public record LongMessages(ClientConnections connections, Scheduler thread) {
  /** gRPC still starts the calls that it has read from a closed connection, and cancels them. */
  private static final PieceSink CLOSED =
      new PieceSink() {
        @Override
        public void begin(int length) {}

        @Override
        public void write(ByteString bytes, Runnable written) {}

        @Override
        public void reset() {}
      };

  /** No interceptor may come between the transport and the result. */
  public ServerServiceDefinition enableFor(ServerServiceDefinition service) {
    List<ServerMethodDefinition<?, ?>> methods =
        service.getMethods().stream().<ServerMethodDefinition<?, ?>>map(this::enableFor).toList();
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(service.getServiceDescriptor().getName())
            .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder enabled = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(enabled::addMethod);
    return enabled.build();
  }

  /**
   * gRPC fails a unary call whose answer it has not framed itself, and holds its headers back. So
   * it is told of a stream of answers, which is the same on the wire.
   */
  private <Q, R> ServerMethodDefinition<Q, R> enableFor(ServerMethodDefinition<Q, R> method) {
    MethodDescriptor<Q, R> declared = method.getMethodDescriptor();
    MethodType streaming =
        declared.getType().clientSendsOneMessage()
            ? MethodType.SERVER_STREAMING
            : MethodType.BIDI_STREAMING;
    return ServerMethodDefinition.create(
        declared.toBuilder().setType(streaming).build(),
        (call, headers) ->
            LongMessageCall.start(
                asDeclared(call, declared),
                headers,
                method.getServerCallHandler(),
                sinkOf(call),
                thread));
  }

  private PieceSink sinkOf(ServerCall<?, ?> call) {
    if (call instanceof PieceSink json) {
      return json;
    }
    Http2Output output = connections.of(call.getAttributes()).http2();
    return output == null ? CLOSED : new GrpcPieceSink(output);
  }

  /** The guards treat streams differently. */
  private static <Q, R> ServerCall<Q, R> asDeclared(
      ServerCall<Q, R> call, MethodDescriptor<Q, R> declared) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public MethodDescriptor<Q, R> getMethodDescriptor() {
        return declared;
      }
    };
  }
}
