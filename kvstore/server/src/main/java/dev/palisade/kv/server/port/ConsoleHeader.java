package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.Operation;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import javax.net.ssl.SSLSession;

/**
 * The metadata {@code palisade-console}, which keeps the reads of the console out of the figures
 * that it shows. It gives no right, and hides nothing from the audit log. With TLS, it counts only
 * on a connection with the certificate of a node.
 */
public final class ConsoleHeader implements ServerInterceptor {
  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("palisade-console", Metadata.ASCII_STRING_MARSHALLER);

  private static final Context.Key<Boolean> CURRENT = Context.keyWithDefault("console", false);

  /** Adds it to every call of a channel. */
  public static ClientInterceptor attached() {
    Metadata headers = new Metadata();
    headers.put(KEY, "true");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return headers.containsKey(KEY) && mayBeOfNode(call)
        ? Contexts.interceptCall(Context.current().withValue(CURRENT, true), call, headers, next)
        : next.startCall(call, headers);
  }

  private static boolean mayBeOfNode(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    return session == null
        || (ClientConnection.current().certificate(session)
                instanceof Proof.Certificate(var name, _)
            && name.startsWith("node/"));
  }

  /** Whether this operation of the current call is the console's, which only reads. */
  public static boolean marks(Operation operation) {
    return CURRENT.get()
        && switch (operation.getRequestCase()) {
          case GET, RANGE, LIST_FENCES, LIST_LEASES, LIST_PLACES, FENCE_HISTORY, WHO -> true;
          default -> false;
        };
  }
}
