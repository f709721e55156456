package dev.palisade.client.internal.transport;

import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the failures that come from a wrong port, or from TLS on only one side. They change
 * only the message: the client keeps trying, because a port may be right after a restart.
 */
public final class WrongPort {
  /** Every release has these calls. The second form is that of etcd itself. */
  private static final Pattern NO_NATIVE_API =
      Pattern.compile("\\.(Node/Status|Kv/Execute|Watches/Watch)$|^unknown service palisade\\.");

  /** gRPC and Netty have these cases only as text. */
  private static final Pattern NO_HTTP2 =
      Pattern.compile("First received frame was not SETTINGS|Failed ALPN negotiation");

  private static final Pattern CLOSED =
      Pattern.compile("Network closed for unknown reason|Connection reset|Broken pipe");

  private WrongPort() {}

  /**
   * What is or may be wrong with the port of a call that ended so; null if nothing points to it.
   */
  public static @Nullable String suspected(Status status, boolean clientHasTls) {
    if (!clientHasTls && status.getCode() == Status.Code.UNAVAILABLE && mentions(status, CLOSED)) {
      return "this port closed the connection; if it has TLS, use https:// and the cluster's certificates";
    }
    return proven(status);
  }

  /** The same without the case that a node which has just died causes too. */
  static @Nullable String proven(Status status) {
    if (status.getCode() == Status.Code.UNIMPLEMENTED && mentions(status, NO_NATIVE_API)) {
      return "this port is an etcd port or a peer port; use the node's client port";
    }
    if (mentions(status, NO_HTTP2)) {
      return "this port has no gRPC, and may be the console's; use the node's client port";
    }
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof NotSslRecordException) {
        return "this port has no TLS; leave out https:// and the certificates";
      }
    }
    return null;
  }

  private static boolean mentions(Status status, Pattern words) {
    return words.matcher(String.valueOf(status.getDescription())).find()
        || words.matcher(String.valueOf(status.getCause())).find();
  }
}
