package dev.palisade.client.internal.transport;

import dev.palisade.internal.tls.Tls;
import io.grpc.Metadata;
import io.grpc.Status;
import java.security.cert.CertificateException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Tells a call that TLS or the roles have rejected from one that may succeed if it is repeated. */
public final class Rejection {
  /** A node sets it if its roles may be out of date. */
  private static final Metadata.Key<String> PROVISIONAL =
      Metadata.Key.of("palisade-provisional", Metadata.ASCII_STRING_MARSHALLER);

  /** The JDK has the other side's alert (RFC 8446, 6.2) only as text. */
  private static final Pattern ALERT =
      Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca|access_denied)");

  private Rejection() {}

  /** Why the client is rejected; null if it is not, or if that may end by itself. */
  static @Nullable String of(Status status, @Nullable Metadata trailers, @Nullable Tls tls) {
    if (status.getCode() == Status.Code.UNAUTHENTICATED) {
      return trailers != null && trailers.containsKey(PROVISIONAL) ? null : StatusText.of(status);
    }
    String reason = byTls(status);
    if (reason == null || tls == null || tls.hasUntriedFiles()) {
      return null;
    }
    return reason
        + tls.subject()
            .map(subject -> "; this client's certificate is that of '" + subject + "'")
            .orElse("; this client has no certificate");
  }

  /** Which side of a handshake refused the other's certificate; null if none did. */
  public static @Nullable String byTls(Status status) {
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return "this client refuses the node's certificate: " + withRootCause(cause);
      }
      if (cause instanceof SSLException
          && ALERT.matcher(String.valueOf(cause.getMessage())).find()) {
        return "the node refuses this client in the TLS handshake, and logs why ("
            + cause.getMessage()
            + "); a peer port refuses every client, and a client port refuses a monitor";
      }
    }
    return null;
  }

  /** For example, only the root cause has the date on which a certificate expired. */
  private static String withRootCause(Throwable failure) {
    Throwable root = failure;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      root = cause;
    }
    String text = String.valueOf(failure.getMessage());
    return text.contains(String.valueOf(root.getMessage())) ? text : text + ": " + root;
  }
}
