package dev.palisade.kv.server.port;

import dev.palisade.kv.etcd.call.EtcdCaller;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.List;
import java.util.stream.StreamSupport;

/** Tells the services of etcd's API who makes a call, once the guards have let it in. Stateless. */
final class EtcdCallers implements ServerInterceptor {
  private static final Metadata.Key<String> NEEDS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> FENCE =
      Metadata.Key.of("palisade-fence", Metadata.ASCII_STRING_MARSHALLER);

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Iterable<String> fences = headers.getAll(FENCE);
    EtcdCaller caller =
        new EtcdCaller(
            ClientConnection.current(),
            AccessGuard.shown(),
            "true".equals(headers.get(NEEDS_LEADER)),
            fences == null ? List.of() : StreamSupport.stream(fences.spliterator(), false).toList(),
            Context.current().getDeadline());
    return Contexts.interceptCall(
        Context.current().withValue(EtcdCaller.KEY, caller), call, headers, next);
  }
}
