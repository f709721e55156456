package dev.palisade.kv.server.port;

import dev.palisade.internal.tls.Handshakes;
import dev.palisade.internal.tls.Probation;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.etcd.gateway.Http2Output;
import dev.palisade.kv.internals.Internals;
import dev.palisade.raft.LogLimiter;
import dev.palisade.raft.sockets.UnixConnection;
import io.grpc.Context;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's connection over its socket. Thread-safe, but only the thread that serves clients may
 * use what concerns its slot.
 */
public final class ClientConnection extends Connection {
  /** The connection of the current call. */
  static final Context.Key<ClientConnection> KEY = Context.key("connection");

  private static final Logger LOG = LoggerFactory.getLogger("palisade.clients");
  private static final LogLimiter CLOSED = new LogLimiter();

  /** A connection must have been idle for this long before it is closed to make room. */
  private static final long LEAST_IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** After this time in the reserve, a connection makes room even if it is not idle. */
  private static final long RESERVE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The same after a refusal, which must leave first. */
  private static final long REFUSED_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final @Nullable Channel channel;
  private final ClientSecurity security;
  private final AtomicLong openCalls = new AtomicLong();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private volatile @Nullable Proof certificate;

  /** Where it has a slot; null if it is not open on a port. */
  private @Nullable ConnectionSlots slots;

  /** Where it needs a slot to stay; null unless it is in a reserve. */
  private @Nullable ConnectionSlots wanted;

  private long reservedUntilNanos;
  private long activeNanos;
  private long updatedNanos;
  private int keepingCalls;
  private boolean isIdentified;

  /**
   * A call that did not come through this server's port, as in tests within the process, has no
   * channel.
   */
  public ClientConnection(@Nullable Channel channel, long nowNanos) {
    this(channel, ClientSecurity.NONE, nowNanos);
  }

  ClientConnection(@Nullable Channel channel, ClientSecurity security, long nowNanos) {
    super(nowNanos);
    this.security = security;
    this.channel = channel;
    activeNanos = nowNanos;
    updatedNanos = nowNanos;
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
      known = security.proofOf(session);
      certificate = known;
    }
    return known;
  }

  /** Whether it uses TLS, and only a login lets it in, as it has shown no certificate. */
  boolean isAnonymous(@Nullable SSLSession session) {
    return session != null
        && security.demandsIdentity()
        && certificate(session) instanceof Proof.Nothing;
  }

  /** Null unless it is open, and speaks HTTP/2. */
  @Nullable Http2Output http2() {
    Http2ConnectionHandler grpc =
        channel == null ? null : channel.pipeline().get(Http2ConnectionHandler.class);
    return grpc == null ? null : new Http2Output(grpc, this::holdPartial);
  }

  /** A password of its client waits for its check. */
  void sentPassword() {
    if (channel != null && Probation.of(channel) instanceof Probation probation) {
      probation.allowLonger();
    }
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
    if (channel instanceof UnixConnection) {
      return "unix";
    }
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

  /** Takes a free slot, which is one of the node's or one of a reserve. */
  void enter(ConnectionSlots room, ConnectionSlots ofNode, long nowNanos) {
    slots = room;
    wanted = room == ofNode ? null : ofNode;
    reservedUntilNanos = nowNanos + RESERVE_NANOS;
    room.add(this, nowNanos);
  }

  void leave() {
    if (slots != null) {
      slots.remove(this);
    }
    slots = null;
    wanted = null;
  }

  @Override
  public @Nullable String askToStay() {
    ConnectionSlots ofNode = wanted;
    if (ofNode == null) {
      return null;
    }
    long now = System.nanoTime();
    if (ofNode.makeRoom(now)) {
      leave();
      enter(ofNode, ofNode, now);
      return null;
    }
    return "all %,d connections of this node are in use, so this one gets no watch, lease or lock;"
            .formatted(ofNode.most())
        + " use another node, or raise its PALISADE_MEMORY or max-connections, and its limit of open files";
  }

  /** Its client has learned that it cannot stay, so the next newcomer may replace it. */
  void refused(long nowNanos) {
    reservedUntilNanos = nowNanos + Math.min(REFUSED_NANOS, reservedUntilNanos - nowNanos);
    updateSlot(nowNanos);
  }

  /** It has carried a call of a principal, or any call while roles are not enforced. */
  void identified() {
    if (!isIdentified) {
      isIdentified = true;
      active(System.nanoTime());
    }
  }

  /** Bytes have moved. Those of strangers do not count, or pings could hold all slots. */
  void active(long nowNanos) {
    if (!isIdentified) {
      return;
    }
    activeNanos = nowNanos;
    if (!isKeptOpen() && nowNanos - updatedNanos > LEAST_IDLE_NANOS / 2) {
      updateSlot(nowNanos);
    }
  }

  /** Adds or subtracts a call during which it is never closed to make room. */
  void addKeepingCalls(int change) {
    keepingCalls += change;
    updateSlot(System.nanoTime());
  }

  @Override
  public boolean waitsForNode() {
    return channel instanceof ClientConnections.Accepted socket
        ? socket.waitsForTurn()
        : channel instanceof UnixConnection
            && channel.isRegistered()
            && WriteHelper.hasBacklog(channel.eventLoop());
  }

  boolean isKeptOpen() {
    return keepingCalls > 0;
  }

  /** From when it may be closed to make room, if nothing more happens and no call keeps it open. */
  long closableFromNanos(long nowNanos) {
    long ageNanos = nanosSinceStart(nowNanos);
    boolean isInUse = isIdentified && (isBusy() || heldBytes() > 0);
    long idleIn = LEAST_IDLE_NANOS - (isInUse ? 0 : Math.min(ageNanos, nowNanos - activeNanos));
    long closableIn = Math.max(idleIn, leasedUntilNanos() - nowNanos);
    return nowNanos
        + (wanted == null || (!isIdentified && ageNanos < LEAST_IDLE_NANOS)
            ? closableIn
            : Math.min(closableIn, reservedUntilNanos - nowNanos));
  }

  /** Since this node last worked on opening it; the time before is not the client's. */
  private long nanosSinceStart(long nowNanos) {
    if (channel != null && channel.isOpen() && !channel.isRegistered()) {
      return 0;
    }
    return channel != null && Probation.of(channel) instanceof Probation probation
        ? probation.idleNanos(nowNanos)
        : Long.MAX_VALUE;
  }

  private void updateSlot(long nowNanos) {
    updatedNanos = nowNanos;
    if (slots != null) {
      slots.update(this, nowNanos);
    }
  }

  @Override
  public void close(String why) {
    Channel of = channel;
    if (of == null || !of.isOpen() || !isClosed.compareAndSet(false, true)) {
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
      Internals.abort(of);
    } else {
      of.eventLoop().execute(() -> Internals.abort(of));
    }
  }
}
