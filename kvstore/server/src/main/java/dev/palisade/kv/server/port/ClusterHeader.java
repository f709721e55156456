package dev.palisade.kv.server.port;

import dev.palisade.proto.kv.Operation;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Reads the identity of the cluster that a unary call is meant for from its metadata {@code
 * palisade-cluster}. On the stream it is a field of each operation.
 */
public final class ClusterHeader implements ServerInterceptor {
  static final Metadata.Key<String> KEY =
      Metadata.Key.of("palisade-cluster", Metadata.ASCII_STRING_MARSHALLER);

  private static final Context.Key<Long> CURRENT = Context.keyWithDefault("cluster", 0L);

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String text = headers.get(KEY);
    if (text == null) {
      return next.startCall(call, headers);
    }
    long cluster;
    try {
      cluster = Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      call.close(
          Status.INVALID_ARGUMENT.withDescription(
              "cannot parse the metadata '%s'; give the field 'cluster' of Node.Status in decimal"
                  .formatted(KEY.name())),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(
        Context.current().withValue(CURRENT, cluster), call, headers, next);
  }

  /** Adds what the metadata of the current call says. */
  public static void copyTo(Operation.Builder operation) {
    operation.setCluster(CURRENT.get());
  }
}
