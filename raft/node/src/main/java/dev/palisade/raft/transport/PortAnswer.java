package dev.palisade.raft.transport;

import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** How a peer's port has answered a connection. Anybody on the way can forge this. */
enum PortAnswer {
  NONE,
  /** It spoke the dialled scheme. */
  UNDERSTOOD,
  /** It answered a handshake without TLS. */
  PLAIN_TEXT,
  /** It ended the connection, as a port with TLS does when it gets plain text. */
  HANG_UP;

  /** For a call that has failed. Only a status that the peer has sent comes with trailers. */
  static PortAnswer of(Throwable failure) {
    Metadata trailers = Status.trailersFromThrowable(failure);
    if (trailers != null && !trailers.keys().isEmpty()) {
      return UNDERSTOOD;
    }
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof NotSslRecordException) {
        return PLAIN_TEXT;
      }
      if (each instanceof ConnectException
          || each instanceof NoRouteToHostException
          || each instanceof UnknownHostException) {
        return NONE;
      }
    }
    return Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED
        ? NONE
        : HANG_UP;
  }

  /** What the port seems to speak; null if this says nothing. */
  @Nullable PeerScheme suggests(PeerScheme dialled) {
    return switch (this) {
      case NONE -> null;
      case UNDERSTOOD -> dialled;
      case PLAIN_TEXT -> PeerScheme.HTTP;
      case HANG_UP -> PeerScheme.HTTPS;
    };
  }
}
