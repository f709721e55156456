package dev.palisade.kv.server.etcd;

import dev.palisade.kv.etcd.call.EtcdCaller;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientConnection;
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

  static boolean needsLeader(Metadata headers) {
    return "true".equals(headers.get(NEEDS_LEADER));
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Iterable<String> fences = headers.getAll(FENCE);
    EtcdCaller caller =
        new EtcdCaller(
            ClientConnection.current(),
            AccessGuard.shown(),
            needsLeader(headers),
            fences == null ? List.of() : StreamSupport.stream(fences.spliterator(), false).toList(),
            Context.current().getDeadline());
    return Contexts.interceptCall(
        Context.current().withValue(EtcdCaller.KEY, caller), call, headers, next);
  }
}
