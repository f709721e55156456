package dev.palisade.internal.tls;

import io.grpc.netty.InternalGracefulServerCloseCommand;
import io.netty.channel.Channel;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The gRPC connections that a node has accepted. A handshake checks certificates only once, so
 * these connections must end when the certificates change. Thread-safe.
 */
final class AcceptedConnections {
  /** Connections end at random moments within this time, so that not all reconnect at once. */
  private static final long JITTER_MILLIS = 5_000;

  /** How long running calls may continue on a draining connection, for example a backup. */
  private static final long GRACE_HOURS = 24;

  private final Supplier<Credentials> current;
  private final Map<Channel, X509Certificate[]> open = new ConcurrentHashMap<>();

  AcceptedConnections(Supplier<Credentials> current) {
    this.current = current;
  }

  /** A handshake has succeeded, in which the other side showed this chain, or none. */
  void add(Channel channel, X509Certificate[] chain) {
    open.put(channel, chain);
    channel.closeFuture().addListener(closed -> open.remove(channel));
    // The certificates may have changed during the handshake.
    if (isRevoked(chain) || !isSigned(chain)) {
      abort(channel, 0);
    }
  }

  /**
   * The certificates have changed. Closes connections that the node would no longer accept, and
   * asks the others to use a new connection for their next calls.
   */
  void drain() {
    open.forEach(
        (channel, chain) -> {
          long delayMillis = ThreadLocalRandom.current().nextLong(JITTER_MILLIS);
          if (isRevoked(chain)) {
            abort(channel, 0);
          } else if (!isSigned(chain)) {
            abort(channel, delayMillis);
          } else {
            later(channel, delayMillis, () -> sendGoAway(channel));
          }
        });
  }

  private boolean isRevoked(X509Certificate[] chain) {
    try {
      current.get().requireNotRevoked(chain);
      return false;
    } catch (CertificateException revoked) {
      return true;
    }
  }

  private boolean isSigned(X509Certificate[] chain) {
    if (chain.length == 0) {
      return true; // A token or a password identifies this client.
    }
    try {
      current.get().authorities().checkClient(chain, chain[0].getPublicKey().getAlgorithm());
      return true;
    } catch (CertificateException untrusted) {
      return false;
    }
  }

  /** Two GOAWAY frames (RFC 9113, 6.8); after a plain close, calls on their way would fail. */
  private static void sendGoAway(Channel channel) {
    var unused =
        channel.writeAndFlush(
            InternalGracefulServerCloseCommand.create(
                "certificates changed", GRACE_HOURS, TimeUnit.HOURS));
  }

  /** Bypasses gRPC, which would wait until the other side ends its calls. */
  static void abort(Channel channel, long delayMillis) {
    later(channel, delayMillis, () -> channel.unsafe().close(channel.voidPromise()));
  }

  /** On its own thread, this frees its room before it returns. */
  static void abortNow(Channel channel) {
    if (channel.isRegistered() && channel.eventLoop().inEventLoop()) {
      channel.unsafe().close(channel.voidPromise());
    } else {
      abort(channel, 0);
    }
  }

  private static void later(Channel channel, long delayMillis, Runnable task) {
    if (!channel.isRegistered()) {
      channel.unsafe().closeForcibly(); // Accepted just now, and without a thread yet.
    } else if (!channel.eventLoop().isShuttingDown()) {
      var unused = channel.eventLoop().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }
  }
}
