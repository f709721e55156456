package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.server.config.SecurityConfig;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.tls.Handshakes;
import dev.palisade.tls.Tls;
import io.grpc.Attributes;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Whether clients must show a certificate, and how many handshakes may run at the same time.
 * Thread-safe.
 */
public final class ClientSecurity {
  /** Everybody may connect. */
  public static final ClientSecurity NONE =
      new ClientSecurity(null, 0, SecurityConfig.Clients.CERTIFICATE, false);

  private final @Nullable SslContext context;
  private final @Nullable Handshakes handshakes;
  private final boolean demandsIdentity;
  private final boolean isCommonNameUser;

  /**
   * @param tls the identity of this node; null for none
   */
  private ClientSecurity(
      @Nullable Tls tls, long clusterId, SecurityConfig.Clients clients, boolean isCommonNameUser) {
    this.isCommonNameUser = isCommonNameUser;
    demandsIdentity = clients != SecurityConfig.Clients.NOTHING;
    context =
        tls == null
            ? null
            : switch (clients) {
              case CERTIFICATE -> tls.acceptingClients(clusterId);
              case CERTIFICATE_OR_LOGIN, NOTHING -> tls.acceptingAnonymousClients(clusterId);
            };
    handshakes = tls == null ? null : new Handshakes(tls, demandsIdentity);
  }

  public static ClientSecurity of(@Nullable Tls tls, ServerConfig config) {
    return new ClientSecurity(
        tls, config.clusterId(), config.security().clients(), config.security().isCommonNameUser());
  }

  /** What the certificate of a connection proves. */
  Proof proofOf(@Nullable SSLSession session) {
    return ShownCertificate.of(session, isCommonNameUser);
  }

  /** Whether a client with TLS needs a certificate or a login, whatever it calls. */
  boolean demandsIdentity() {
    return demandsIdentity;
  }

  /** For the port for clients. */
  void listening(NettyServerBuilder builder) {
    if (context != null && handshakes != null) {
      handshakes.limit(builder);
      builder.sslContext(context);
    }
  }

  /** For a connection whose TLS is not left to gRPC; empty without TLS. */
  public Optional<SslHandler> handshake(ByteBufAllocator memory) {
    if (context == null) {
      return Optional.empty();
    }
    SslHandler handler = context.newHandler(memory);
    handler.setHandshakeTimeout(Handshakes.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return Optional.of(handler);
  }

  /** That handshake has succeeded. From now on, a revocation ends its connection. */
  public void shookHands(Attributes connection) {
    if (handshakes != null) {
      var unused = handshakes.transportReady(connection);
    }
  }

  void pace(ServerChannel port) {
    if (handshakes != null) {
      Handshakes.pace(port);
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
