package dev.palisade.raft.transport;

import dev.palisade.internal.tls.Handshakes;
import dev.palisade.raft.LogLimiter;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to the port for peers, and a limit for the memory that they take. Beyond their
 * number, a new one replaces the one that has been silent longest. Beyond the bytes of frames that
 * have arrived only in part, the connection is closed whose frame has been arriving longest: the
 * frames of working peers are complete soon. Peers connect again by themselves. Thread-safe.
 */
final class PeerConnections extends ServerStreamTracer.Factory {
  /** More than the four of each other member. */
  static final int MOST = 256;

  /** One frame of the largest size, and some that are usual. */
  static final long MOST_PARTIAL_BYTES = GrpcTransport.MAX_FRAME_BYTES + (8L << 20);

  private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);
  private static final long LEAST_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int most;
  private final long mostPartialBytes;
  private final @Nullable Handshakes handshakes;
  private final Runnable onAccept;
  private final LogLimiter closed = new LogLimiter();
  private final Map<SocketAddress, Accepted> open = new ConcurrentHashMap<>();

  /**
   * The calls with a frame that has arrived in part, in the order of its begin. Guarded by this.
   */
  private final SequencedSet<Call> partial = new LinkedHashSet<>();

  /** Guarded by this. */
  private long partialBytes;

  /**
   * @param handshakes limits the connections without a certificate; null if none is needed
   * @param onAccept runs for each new connection
   */
  PeerConnections(
      int most, long mostPartialBytes, @Nullable Handshakes handshakes, Runnable onAccept) {
    this.most = most;
    this.mostPartialBytes = mostPartialBytes;
    this.handshakes = handshakes;
    this.onAccept = onAccept;
  }

  /** A listening socket whose connections are counted here. */
  NioServerSocketChannel listen() {
    Listening port = new Listening();
    if (handshakes != null) {
      Handshakes.pace(port);
    }
    return port;
  }

  int count() {
    return open.size();
  }

  synchronized long partialBytes() {
    return partialBytes;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Call();
  }

  /** Closes the connection that has been silent longest; returns whether there was one. */
  private boolean closeSilent(long nowNanos) {
    Accepted silent = null;
    long longest = LEAST_SILENCE_NANOS;
    for (Accepted each : open.values()) {
      long nanos = nowNanos - each.heardNanos;
      if (nanos > longest) {
        silent = each;
        longest = nanos;
      }
    }
    if (silent != null) {
      close(silent, () -> "there are " + most + ", and it has been silent longest");
    }
    return silent != null;
  }

  private void close(Channel connection, Supplier<String> why) {
    closed.note(
        times ->
            LOG.warn(
                "closing the peer connection of {}: {} ({} closed so far)",
                connection.remoteAddress(),
                why.get(),
                times));
    // Not gracefully: gRPC would wait for the end of the calls, which the other side decides.
    connection.eventLoop().execute(() -> connection.unsafe().close(connection.voidPromise()));
  }

  private final class Listening extends NioServerSocketChannel {
    @Override
    protected int doReadMessages(List<Object> accepted) throws IOException {
      SocketChannel socket = javaChannel().accept();
      if (socket == null) {
        return 0;
      }
      onAccept.run();
      long now = System.nanoTime();
      boolean hasRoom = handshakes == null || handshakes.makeRoom(now);
      if (!hasRoom || open.size() >= most && !closeSilent(now)) {
        socket.close();
        return 0;
      }
      Accepted connection = new Accepted(this, socket);
      if (handshakes != null) {
        handshakes.began(connection, now);
      }
      accepted.add(connection);
      return 1;
    }
  }

  private final class Accepted extends NioSocketChannel {
    private volatile long heardNanos = System.nanoTime();

    Accepted(Listening parent, SocketChannel socket) {
      super(parent, socket);
      SocketAddress remote = remoteAddress();
      if (remote != null) { // Otherwise it has ended already.
        open.put(remote, this);
        closeFuture().addListener(ended -> open.remove(remote, this));
      }
    }

    @Override
    protected int doReadBytes(ByteBuf into) throws Exception {
      heardNanos = System.nanoTime();
      return super.doReadBytes(into);
    }
  }

  /** The frame that arrives in one call. */
  private final class Call extends ServerStreamTracer {
    private @Nullable Channel connection;

    /** gRPC holds a single frame back until its sender has ended its side of the call. */
    private boolean isHeldBack;

    /** Guarded by the connections. */
    private long held;

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
      isHeldBack = call.getMethodDescriptor().getType().clientSendsOneMessage();
      SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
      connection = remote == null ? null : open.get(remote);
    }

    @Override
    public void inboundWireSize(long bytes) {
      Channel greedy = hold(this, bytes);
      if (greedy != null) {
        close(greedy, () -> "more than " + mostPartialBytes + " bytes of unfinished frames wait");
      }
    }

    @Override
    public void inboundMessageRead(int sequence, long wireBytes, long uncompressedBytes) {
      if (!isHeldBack) {
        release(this);
      }
    }

    @Override
    public void streamClosed(Status status) {
      release(this);
    }
  }

  /** Counts the bytes; returns the connection to close, or null if there is room. */
  private synchronized @Nullable Channel hold(Call call, long bytes) {
    if (call.connection == null) {
      return null;
    }
    partial.add(call);
    call.held += bytes;
    partialBytes += bytes;
    return partialBytes > mostPartialBytes ? partial.getFirst().connection : null;
  }

  private synchronized void release(Call call) {
    partial.remove(call);
    partialBytes -= call.held;
    call.held = 0;
  }
}
