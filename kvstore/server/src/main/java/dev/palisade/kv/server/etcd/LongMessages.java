package dev.palisade.kv.server.etcd;

import dev.palisade.kv.etcd.call.LongMessageCall;
import dev.palisade.kv.etcd.call.PieceSink;
import dev.palisade.kv.etcd.call.Scheduler;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;

/** Makes each call of a service a {@link LongMessageCall}, whether it comes as gRPC or as JSON. */
record LongMessages(Scheduler thread) {
  /** No interceptor may come between the transport and the result. */
  ServerServiceDefinition enableFor(ServerServiceDefinition service) {
    ServerServiceDefinition.Builder enabled =
        ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
    service.getMethods().forEach(method -> enabled.addMethod(enableFor(method)));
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

  private static PieceSink sinkOf(ServerCall<?, ?> call) {
    return call instanceof PieceSink json ? json : new GrpcPieceSink(call.getAttributes());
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
