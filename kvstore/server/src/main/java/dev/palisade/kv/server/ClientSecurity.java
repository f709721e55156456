package dev.palisade.kv.server;

import dev.palisade.tls.Handshakes;
import dev.palisade.tls.Tls;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * Whether clients must show a certificate, and how many handshakes may run at the same time.
 * Thread-safe.
 */
final class ClientSecurity {
  /** Everybody may connect. */
  static final ClientSecurity NONE = new ClientSecurity(null, 0);

  private final @Nullable Tls tls;
  private final long clusterId;
  private final @Nullable Handshakes handshakes;

  /**
   * @param tls the identity of this node; null for none
   */
  ClientSecurity(@Nullable Tls tls, long clusterId) {
    this.tls = tls;
    this.clusterId = clusterId;
    handshakes = tls == null ? null : new Handshakes(tls);
  }

  /** For the port for clients. */
  void listening(NettyServerBuilder builder) {
    if (tls != null && handshakes != null) {
      handshakes.limit(builder);
      builder.sslContext(tls.acceptingClients(clusterId));
    }
  }

  /** Whether another connection may begin its handshake. */
  boolean hasRoom(long nowNanos) {
    return handshakes == null || handshakes.makeRoom(nowNanos);
  }

  void accepted(Channel channel, long nowNanos) {
    if (handshakes != null) {
      handshakes.began(channel, nowNanos);
    }
  }
}
