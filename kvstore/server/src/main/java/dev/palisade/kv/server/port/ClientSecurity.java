package dev.palisade.kv.server.port;

import dev.palisade.kv.server.config.SecurityConfig;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.tls.Handshakes;
import dev.palisade.tls.Tls;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * Whether clients must show a certificate, and how many handshakes may run at the same time.
 * Thread-safe.
 */
public final class ClientSecurity {
  /** Everybody may connect. */
  public static final ClientSecurity NONE =
      new ClientSecurity(null, 0, SecurityConfig.Clients.CERTIFICATE);

  private final @Nullable Tls tls;
  private final long clusterId;
  private final SecurityConfig.Clients clients;
  private final @Nullable Handshakes handshakes;

  /**
   * @param tls the identity of this node; null for none
   */
  private ClientSecurity(@Nullable Tls tls, long clusterId, SecurityConfig.Clients clients) {
    this.tls = tls;
    this.clusterId = clusterId;
    this.clients = clients;
    handshakes = tls == null ? null : new Handshakes(tls);
  }

  public static ClientSecurity of(@Nullable Tls tls, ServerConfig config) {
    return new ClientSecurity(tls, config.clusterId(), config.security().clients());
  }

  /** For the port for clients. */
  void listening(NettyServerBuilder builder) {
    if (tls != null && handshakes != null) {
      handshakes.limit(builder);
      builder.sslContext(
          switch (clients) {
            case CERTIFICATE -> tls.acceptingClients(clusterId);
            case CERTIFICATE_OR_LOGIN -> tls.acceptingAnonymousClients(clusterId);
          });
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
