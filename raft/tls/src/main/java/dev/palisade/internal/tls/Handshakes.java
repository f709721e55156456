package dev.palisade.internal.tls;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The connections to a port that have not shown a certificate or a login yet. They are limited in
 * number and in time, so that a stranger cannot take the room of those who belong here. Only for
 * the thread of the port.
 */
public final class Handshakes extends ServerTransportFilter {
  /** How long a client may take to show its certificate or login; see {@link Probation}. */
  public static final long TIMEOUT_SECONDS = 10;

  private static final int MOST = 256;
  private static final int CROWD = 32;

  /** Beyond the limit, a new connection replaces one whose client has been idle for this long. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** What ends the probation of a connection without a certificate. */
  private static final AttributeKey<Runnable> ON_LOGIN = AttributeKey.valueOf("palisade.onLogin");

  private final AcceptedConnections accepted;
  private final boolean awaitsLogin;

  /** By remote address, the oldest first. Guarded by this. */
  private final Map<SocketAddress, Probation> begun = new LinkedHashMap<>();

  /** For a port on which a connection without a certificate must log in to stay. */
  public Handshakes(Tls tls) {
    this(tls, true);
  }

  /**
   * @param tls ends the connections of this port when its certificates change
   * @param awaitsLogin whether a connection without a certificate must log in to stay
   */
  public Handshakes(Tls tls, boolean awaitsLogin) {
    this.awaitsLogin = awaitsLogin;
    accepted = tls.accepted();
  }

  /** Limits the handshakes of this server; {@link #began} must get its connections. */
  public void limit(NettyServerBuilder builder) {
    builder.addTransportFilter(this);
  }

  /**
   * Lets a port accept one connection in each turn of its thread; the others wait in the kernel.
   * That suits a port with few connections, whose own thread computes their handshakes.
   */
  public static void pace(ServerChannel port) {
    port.config().<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator().maxMessagesPerRead(1);
  }

  /** Whether there is room for another connection; it may replace an old one. */
  public synchronized boolean makeRoom(long nowNanos) {
    if (begun.size() < MOST) {
      return true;
    }
    for (Iterator<Probation> each = begun.values().iterator(); each.hasNext(); ) {
      Probation next = each.next();
      if (next.idleNanos(nowNanos) >= PATIENCE_NANOS) {
        each.remove();
        AcceptedConnections.abortNow(next.channel);
        return true;
      }
    }
    return false;
  }

  /** A connection was accepted. */
  public void began(Channel channel, long nowNanos) {
    SocketAddress remote = channel.remoteAddress();
    if (remote == null) {
      return; // It has ended already.
    }
    Probation probation = new Probation(channel, nowNanos);
    Probation twin;
    synchronized (this) {
      twin = begun.put(remote, probation);
    }
    if (twin != null) {
      // From the same port to another address of this machine; the two could be confused.
      AcceptedConnections.abort(twin.channel, 0);
    }
    probation.begin(this::isCrowded);
    channel.pipeline().addFirst(new HangUpCheck());
    channel.closeFuture().addListener(closed -> end(remote, channel));
  }

  private synchronized boolean isCrowded() {
    return begun.size() >= CROWD;
  }

  /** Adds the handler of TLS as near to the socket as {@link #began} allows. */
  public static void addFirst(ChannelPipeline pipeline, ChannelHandler handler) {
    ChannelHandlerContext check = pipeline.context(HangUpCheck.class);
    if (check == null) {
      pipeline.addFirst(handler);
    } else {
      pipeline.addAfter(check.name(), null, handler);
    }
  }

  /** gRPC calls this when the handshake has succeeded. */
  @Override
  public Attributes transportReady(Attributes attributes) {
    SocketAddress remote = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    SSLSession session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    Channel channel = channelOf(remote);
    if (channel == null || session == null) {
      // gRPC closes it now. Otherwise a revocation could not end it.
      throw new IllegalStateException("a handshake ended after its connection was replaced");
    }
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls != null) {
      tls.engine()
          .setEnableSessionCreation(false); // TLS 1.2 could renegotiate beyond these limits.
    }
    X509Certificate[] chain = chainOf(session);
    Runnable admit =
        () -> {
          end(remote, channel);
          accepted.add(channel, chain);
        };
    if (chain.length > 0 || !awaitsLogin) {
      admit.run();
    } else {
      channel.attr(ON_LOGIN).set(admit);
    }
    return attributes;
  }

  /** A call on this connection had a valid token or password, so the connection may stay. */
  public static void loggedIn(Channel channel) {
    Runnable admit = channel.attr(ON_LOGIN).getAndSet(null);
    if (admit != null) {
      admit.run();
    }
  }

  static X509Certificate[] chainOf(SSLSession session) {
    try {
      return Arrays.stream(session.getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toArray(X509Certificate[]::new);
    } catch (SSLPeerUnverifiedException e) {
      return new X509Certificate[0];
    }
  }

  /** The connection from this address that has not shown who it is; null if there is none. */
  private synchronized @Nullable Channel channelOf(@Nullable SocketAddress remote) {
    Probation found = begun.get(remote);
    return found == null ? null : found.channel;
  }

  private synchronized void end(@Nullable SocketAddress remote, Channel channel) {
    Objects.requireNonNull(Probation.of(channel)).end();
    if (channelOf(remote) == channel) {
      begun.remove(remote);
    }
  }
}
