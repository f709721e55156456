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
 * Reads session and sequence of a unary call from its metadata: {@code palisade.kv.v1.once-bin}
 * contains a {@link Once}. On the stream they are a field of each operation.
 */
public final class OnceHeader implements ServerInterceptor {
  public static final Metadata.Key<Once> KEY = ProtoUtils.keyForProto(Once.getDefaultInstance());

  private static final Context.Key<Once> CURRENT = Context.key("once");

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Once once;
    try {
      once = headers.get(KEY);
    } catch (IllegalArgumentException e) {
      call.close(
          Status.INVALID_ARGUMENT.withDescription(
              "cannot parse the metadata '%s'; it must be a palisade.kv.v1.Once message"
                  .formatted(KEY.name())),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return once == null
        ? next.startCall(call, headers)
        : Contexts.interceptCall(Context.current().withValue(CURRENT, once), call, headers, next);
  }

  /** Adds what the metadata of the current call says. */
  public static void copyTo(Operation.Builder operation) {
    Once once = CURRENT.get();
    if (once != null) {
      operation.setOnce(once);
    }
  }
}
