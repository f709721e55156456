package dev.palisade.kv.server.port;

import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.Operation;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;

/**
 * Reads from the metadata of a unary call what is a field of each operation on the stream. {@code
 * palisade.kv.v1.once-bin} contains a {@link Once}, with session and sequence. {@code
 * palisade-cluster} is the identity of the cluster that the call is meant for.
 */
public final class OperationHeaders implements ServerInterceptor {
  public static final Metadata.Key<Once> ONCE = ProtoUtils.keyForProto(Once.getDefaultInstance());
  private static final Metadata.Key<String> CLUSTER =
      Metadata.Key.of("palisade-cluster", Metadata.ASCII_STRING_MARSHALLER);

  private static final Context.Key<Operation> FIELDS =
      Context.keyWithDefault("operation", Operation.getDefaultInstance());

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!headers.containsKey(CLUSTER) && !headers.containsKey(ONCE)) {
      return next.startCall(call, headers);
    }
    Operation.Builder fields = Operation.newBuilder();
    try {
      if (headers.get(CLUSTER) instanceof String cluster) {
        fields.setCluster(Long.parseUnsignedLong(cluster));
      }
      if (headers.get(ONCE) instanceof Once once) {
        fields.setOnce(once);
      }
    } catch (NumberFormatException e) {
      return refuse(call, CLUSTER, "give the field 'cluster' of Node.Status in decimal");
    } catch (IllegalArgumentException e) {
      return refuse(call, ONCE, "it must be a palisade.kv.v1.Once message");
    }
    return Contexts.interceptCall(
        Context.current().withValue(FIELDS, fields.build()), call, headers, next);
  }

  /** Adds what the metadata of the current call says. */
  public static void copyTo(Operation.Builder operation) {
    operation.mergeFrom(FIELDS.get());
  }

  private static <Q> ServerCall.Listener<Q> refuse(
      ServerCall<Q, ?> call, Metadata.Key<?> key, String advice) {
    String why = "cannot parse the metadata '%s'; %s".formatted(key.name(), advice);
    call.close(Status.INVALID_ARGUMENT.withDescription(why), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
