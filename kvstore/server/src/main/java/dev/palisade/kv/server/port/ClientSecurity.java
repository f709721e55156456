package dev.palisade.kv.server.port;

import dev.palisade.internal.tls.Handshakes;
import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.internals.Internals;
import dev.palisade.kv.internals.Negotiation;
import dev.palisade.kv.server.config.PortUrl;
import dev.palisade.kv.server.config.SecurityConfig;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.raft.sockets.OptionalTls;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Whether clients must show a certificate, and the handshakes in which they do. */
public final class ClientSecurity {
  /** Everybody may connect. */
  public static final ClientSecurity NONE =
      new ClientSecurity(
          null,
          0,
          SecurityConfig.Clients.CERTIFICATE,
          false,
          false,
          new HandshakeQueue(Runnable::run));

  private final @Nullable SslContext context;
  private final @Nullable Handshakes handshakes;
  private final HandshakeQueue queue;
  private final boolean demandsIdentity;
  private final boolean isCommonNameUser;
  private final boolean isTlsOptional;

  /**
   * @param tls the identity of this node; null for none
   */
  private ClientSecurity(
      @Nullable Tls tls,
      long clusterId,
      SecurityConfig.Clients clients,
      boolean isCommonNameUser,
      boolean isTlsOptional,
      HandshakeQueue queue) {
    this.isTlsOptional = isTlsOptional;
    this.queue = queue;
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

  public static ClientSecurity of(@Nullable Tls tls, ServerConfig config, HandshakeQueue queue) {
    return of(tls, config, false, queue);
  }

  /** For one address, which takes exactly the schemes of these URLs. */
  public static ClientSecurity of(
      List<PortUrl> urls, @Nullable Tls tls, ServerConfig config, HandshakeQueue queue) {
    boolean hasPlainUrl = !urls.stream().allMatch(PortUrl::hasTls);
    return urls.stream().anyMatch(PortUrl::hasTls) ? of(tls, config, hasPlainUrl, queue) : NONE;
  }

  private static ClientSecurity of(
      @Nullable Tls tls, ServerConfig config, boolean isTlsOptional, HandshakeQueue queue) {
    return new ClientSecurity(
        tls,
        config.clusterId(),
        config.security().clients(),
        config.security().isCommonNameUser(),
        isTlsOptional,
        queue);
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
    if (handshakes != null) {
      handshakes.limit(builder);
      Negotiation.takeOver(builder, BeforeGrpc::new);
    }
  }

  /**
   * Adds TLS to a new connection, if its port has any.
   *
   * @param gate may hold the handshake back
   */
  public void shakeHands(Channel channel, Executor gate) {
    if (context == null || handshakes == null) {
      return;
    }
    if (isTlsOptional) {
      channel
          .pipeline()
          .addFirst(
              new OptionalTls(
                  () -> {
                    handshakes.began(channel, System.nanoTime());
                    queue.begin(channel, context, gate);
                  }));
    } else {
      queue.begin(channel, context, gate);
    }
  }

  /** The addresses of a connection, and its session of TLS once it has one. */
  public static Attributes attributesOf(Channel channel) {
    Attributes.Builder attributes =
        Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.localAddress())
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress());
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls != null && tls.handshakeFuture().isSuccess()) {
      attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
    }
    return attributes.build();
  }

  /** A handshake of the etcd port has succeeded. From now on, a revocation ends its connection. */
  public void shookHands(Attributes connection) {
    if (handshakes != null) {
      var unused = handshakes.transportReady(connection);
    }
  }

  /** Whether a node without a free slot may begin another handshake. */
  boolean hasRoom(long nowNanos) {
    return handshakes == null || handshakes.makeRoom(nowNanos);
  }

  void accepted(Channel channel, long nowNanos) {
    if (handshakes != null && !isTlsOptional) {
      handshakes.began(channel, nowNanos);
    }
  }

  /** Gives a connection of the native port to gRPC after its handshake. */
  private final class BeforeGrpc extends ChannelInboundHandlerAdapter {
    private final Negotiation negotiation;

    BeforeGrpc(Negotiation negotiation) {
      this.negotiation = negotiation;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext first) {
      shakeHands(first.channel(), Runnable::run);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext first, Object event) {
      if (!(event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess())) {
        first.fireUserEventTriggered(event);
      } else if ("h2".equals(first.pipeline().get(SslHandler.class).applicationProtocol())) {
        negotiation.giveToGrpc(first, attributesOf(first.channel()));
      } else {
        Internals.abort(first.channel());
      }
    }
  }
}
