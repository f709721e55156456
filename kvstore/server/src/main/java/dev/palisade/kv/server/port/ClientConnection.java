package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.raft.LogLimiter;
import dev.palisade.tls.Handshakes;
import io.grpc.Context;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client's connection over its socket. Thread-safe. */
public final class ClientConnection extends Connection {
  /** The connection of the current call. */
  static final Context.Key<ClientConnection> KEY = Context.key("connection");

  private static final Logger LOG = LoggerFactory.getLogger("palisade.clients");
  private static final LogLimiter CLOSED = new LogLimiter();

  private final @Nullable Channel channel;
  private final AtomicLong openCalls = new AtomicLong();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private volatile @Nullable Proof certificate;

  // Written by the connection's own thread only.
  private volatile long heardNanos;

  /**
   * A call that did not come through this server's port, as in tests within the process, has no
   * channel.
   */
  public ClientConnection(@Nullable Channel channel, long nowNanos) {
    super(nowNanos);
    this.channel = channel;
    this.heardNanos = nowNanos;
  }

  /** The connection of the current call. */
  public static ClientConnection current() {
    ClientConnection current = KEY.get();
    return current == null ? new ClientConnection(null, System.nanoTime()) : current;
  }

  /** What the certificate of this connection proves; it never changes. */
  Proof certificate(@Nullable SSLSession session) {
    Proof known = certificate;
    if (known == null) {
      known = ShownCertificate.of(session);
      certificate = known;
    }
    return known;
  }

  /** Whether it uses TLS, and the client has shown no certificate. */
  boolean isAnonymous(@Nullable SSLSession session) {
    return session != null && certificate(session) instanceof Proof.Nothing;
  }

  /** A call had a valid token or password. */
  void loggedIn() {
    if (channel != null) {
      Handshakes.loggedIn(channel);
    }
  }

  @Override
  public String from() {
    Channel of = channel;
    return of == null ? "" : String.valueOf(of.remoteAddress()).replaceFirst("^/", "");
  }

  /**
   * The network that limits for each address count: the IP address of the client. For IPv6 it is
   * the network, the first 64 bits, because a single machine can use all of its addresses. Empty if
   * unknown.
   */
  @Override
  public String network() {
    if (channel == null || !(channel.remoteAddress() instanceof InetSocketAddress remote)) {
      return "";
    }
    byte[] address = remote.getAddress().getAddress();
    return HexFormat.of().formatHex(address, 0, Math.min(address.length, 8));
  }

  /** Adds or subtracts a call; returns how many are open now. */
  long addOpenCalls(int change) {
    return openCalls.addAndGet(change);
  }

  /** The client sent something. */
  void heard(long nowNanos) {
    heardNanos = nowNanos;
  }

  /** For how many nanoseconds the client has sent nothing; 0 while it waits for an answer. */
  long silentNanos(long nowNanos) {
    return isBusy() ? 0 : nowNanos - heardNanos;
  }

  @Override
  public void close(String why) {
    Channel of = channel;
    if (of == null || !isClosed.compareAndSet(false, true)) {
      return;
    }
    CLOSED.note(
        times ->
            LOG.atWarn()
                .addKeyValue("client", String.valueOf(of.remoteAddress()))
                .log(
                    "closing the connection of {}: {} ({} closed so far)",
                    of.remoteAddress(),
                    why,
                    times));
    // Not gracefully: gRPC would wait for the end of the calls, which the client decides.
    if (of.eventLoop().inEventLoop()) {
      of.unsafe().close(of.voidPromise());
    } else {
      of.eventLoop().execute(() -> of.unsafe().close(of.voidPromise()));
    }
  }
}
