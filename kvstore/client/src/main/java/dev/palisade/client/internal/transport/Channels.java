package dev.palisade.client.internal.transport;

import com.google.common.net.InetAddresses;
import dev.palisade.internal.tls.Tls;
import io.grpc.ConnectivityState;
import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ProxiedSocketAddress;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The connections to all endpoints in use, all on one event loop. Thread-safe. */
public final class Channels {
  /**
   * A message may contain several answers of up to 4 MiB, or the manifest of a snapshot of up to 64
   * MiB.
   */
  private static final int MAX_INBOUND_BYTES = 65 << 20;

  /** A dead connection is detected after at most the sum of both. */
  private static final long KEEP_ALIVE_SECONDS = 10;

  private static final long KEEP_ALIVE_TIMEOUT_SECONDS = 3;

  /** Below the ten seconds after which Netty ends a handshake. */
  private static final long HANDSHAKE_NANOS = 8_000_000_000L;

  private static final long PLAIN_ATTEMPT_NANOS = 4_000_000_000L;
  private static final long CLOSE_NANOS = 500_000_000;

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** The reference keeps the logger, and so its level. */
  private static final Logger CHANNEL_LOG = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  static {
    // The caller learns of a name that does not resolve, so the library need not log it with a
    // stack trace at each attempt.
    if (CHANNEL_LOG.getLevel() == null) {
      CHANNEL_LOG.setLevel(Level.SEVERE);
    }
  }

  private final Loop loop;
  private final int connectMillis;
  private final @Nullable InetSocketAddress httpProxy;
  private final @Nullable Tls certificate;
  private final @Nullable SslContext tls;
  private final @Nullable String authorization;
  private final ConcurrentHashMap<String, Connection> connections = new ConcurrentHashMap<>();
  private volatile @Nullable Throwable openFailure;
  private volatile boolean closed;

  /**
   * @param httpProxy the proxy for all connections, as host:port; null for none
   * @param identity of this client
   */
  Channels(Loop loop, long connectMillis, @Nullable String httpProxy, Identity identity) {
    this.loop = loop;
    this.connectMillis = Math.toIntExact(connectMillis);
    this.httpProxy = httpProxy == null ? null : address(httpProxy);
    certificate = identity.tls();
    tls = certificate == null ? null : certificate.toServers();
    authorization = identity.authorization();
  }

  private static InetSocketAddress address(String endpoint) {
    URI uri = URI.create("//" + endpoint);
    return new InetSocketAddress(uri.getHost(), uri.getPort());
  }

  /** Whether they use TLS. */
  public boolean areEncrypted() {
    return tls != null;
  }

  /** Why TLS or the roles have rejected a call that ended so; null if they have not. */
  @Nullable String rejectionIn(Status status, @Nullable Metadata trailers) {
    return Rejection.of(status, trailers, certificate);
  }

  /** The channel to host:port. An earlier failed attempt does not delay the next one. */
  public ManagedChannel to(String endpoint) {
    long longestNanos = areEncrypted() ? HANDSHAKE_NANOS : PLAIN_ATTEMPT_NANOS;
    Connection connection =
        connections.computeIfAbsent(
            endpoint,
            each -> new Connection(() -> open(each), 2_000_000L * connectMillis, longestNanos));
    if (closed) {
      connection.shutdownNow();
    }
    return connection.forCall(leastAttemptNanos());
  }

  boolean isConnected(String endpoint) {
    Connection connection = connections.get(endpoint);
    return connection != null && connection.isReady();
  }

  /**
   * After a restart, a node answers the handshakes of all its clients in turn, with or without TLS.
   * A client that began again would add to that work, so it waits, and its calls try other nodes
   * meanwhile. A sole endpoint may be a load balancer, where only a new attempt can do that.
   */
  long leastAttemptNanos() {
    return connections.size() > 1 ? HANDSHAKE_NANOS : 0;
  }

  /** Why a call to this endpoint has failed, for its caller. */
  String describe(String endpoint, Status status) {
    Throwable cause = status.getCause();
    if (cause != null && (cause instanceof Error || status.getCode() == Status.Code.INTERNAL)) {
      openFailure = cause; // gRPC or Netty has caught it.
    }
    return StatusText.of(status) + wayTo(endpoint);
  }

  /** The application may not know that the JVM's settings send these calls to a proxy. */
  private String wayTo(String endpoint) {
    if (httpProxy != null) {
      return ", through the proxy " + httpProxy.getHostString() + ":" + httpProxy.getPort();
    }
    try {
      ProxySelector proxies = ProxySelector.getDefault();
      Proxy proxy =
          proxies == null
              ? Proxy.NO_PROXY
              : proxies.select(URI.create("https://" + endpoint)).get(0);
      return proxy.address() instanceof InetSocketAddress at
          ? ", through the proxy %s:%d of the JVM's https.proxyHost; to bypass it, add the node to http.nonProxyHosts"
              .formatted(at.getHostString(), at.getPort())
          : "";
    } catch (RuntimeException noUri) {
      return "";
    }
  }

  /** What this process last threw when it opened a connection. */
  @Nullable Throwable openFailure() {
    return openFailure;
  }

  /** A node has answered, so this process can open connections. */
  void connected() {
    openFailure = null;
  }

  /** Runs on the loop's thread, where an exception would reach no caller. */
  private ManagedChannel open(String endpoint) {
    try {
      GrpcDefaults.restore();
      ManagedChannel channel = build(endpoint);
      endOnFailure(channel);
      return channel;
    } catch (ReflectiveOperationException
        | RuntimeException
        | LinkageError
        | ServiceConfigurationError failure) {
      openFailure = failure;
      return new FailedChannel(failure, loop);
    }
  }

  /** A channel that has failed would try again and again, although the next call replaces it. */
  private static void endOnFailure(ManagedChannel channel) {
    ConnectivityState state = channel.getState(false);
    if (state == ConnectivityState.TRANSIENT_FAILURE) {
      channel.shutdown();
    } else if (state != ConnectivityState.SHUTDOWN) {
      channel.notifyWhenStateChanged(state, () -> endOnFailure(channel));
    }
  }

  private ManagedChannel build(String endpoint) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget("dns:///" + endpoint.replace("[", "%5B").replace("]", "%5D"))
            .userAgent("palisade-java"); // Tells a node that these batches need no order.
    if (httpProxy != null) {
      builder.proxyDetector(this::throughProxy);
    }
    if (tls == null) {
      builder.usePlaintext();
    } else {
      builder.sslContext(tls);
    }
    if (authorization != null) {
      Metadata headers = new Metadata();
      headers.put(AUTHORIZATION, authorization);
      builder.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
    }
    return builder
        .directExecutor()
        .offloadExecutor(resolverOf(endpoint))
        .eventLoopGroup(loop.group())
        .channelType(NioSocketChannel.class)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis)
        .withOption(ChannelOption.TCP_NODELAY, true)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .maxInboundMessageSize(MAX_INBOUND_BYTES)
        .disableRetry()
        .build();
  }

  /** Only a name may block while it is resolved, and so needs another thread. */
  private Executor resolverOf(String endpoint) {
    String host = endpoint.substring(0, endpoint.lastIndexOf(':'));
    return InetAddresses.isUriInetAddress(host) && wayTo(endpoint).isEmpty()
        ? loop::run
        : SharedThreads.get()::callBack;
  }

  private ProxiedSocketAddress throughProxy(SocketAddress target) {
    return HttpConnectProxiedSocketAddress.newBuilder()
        .setTargetAddress((InetSocketAddress) target)
        .setProxyAddress(Objects.requireNonNull(httpProxy))
        .build();
  }

  /**
   * Forgets a connection that hangs; the next use opens a new one. Other calls on it, such as a
   * request for a node's status, continue until they end or their deadline passes.
   */
  void drop(String endpoint) {
    Connection connection = connections.remove(endpoint);
    if (connection != null) {
      connection.shutdown();
    }
  }

  /** Ends all calls. Waits until the connections are closed, unless the loop's thread calls it. */
  void closeAll() {
    closed = true;
    connections.values().forEach(Connection::shutdownNow);
    if (loop.isCurrent()) {
      return;
    }
    // A name may still be resolved; its end needs the event loop.
    long until = System.nanoTime() + CLOSE_NANOS;
    boolean wasInterrupted = Thread.interrupted();
    try {
      for (Connection each : connections.values()) {
        each.awaitEnd(until);
      }
    } catch (InterruptedException interrupt) {
      wasInterrupted = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
