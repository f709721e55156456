package dev.palisade.kv.server.port;

import dev.palisade.kv.admin.ClientTraffic;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.observe.EdgeFigures;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The connections of clients to this node's port, and their limit. Thread-safe. */
public final class ClientConnections {
  /**
   * A connection must have been idle for this long before it is closed to make room for another.
   */
  private static final long LEAST_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int most;
  private final Connections open;
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();
  private final ClientSecurity security;
  private final Map<SocketAddress, ClientConnection> byAddress = new ConcurrentHashMap<>();

  /**
   * Accepts at most this many connections. Beyond that, a new one replaces the connection that has
   * been idle longest; if none has been idle, the new one is closed at once.
   */
  public ClientConnections(int most, Connections open, ClientSecurity security) {
    this.most = most;
    this.open = open;
    this.security = security;
  }

  /** Prepares a port that uses these connections. */
  NioServerSocketChannel listen() {
    return new Listening();
  }

  /** What these connections must show. */
  public ClientSecurity security() {
    return security;
  }

  /** The connection from that address; one without a channel if there is none. */
  public ClientConnection of(@Nullable SocketAddress remote) {
    ClientConnection found = remote == null ? null : byAddress.get(remote);
    return found == null ? new ClientConnection(null, System.nanoTime()) : found;
  }

  int count() {
    return byAddress.size();
  }

  public ClientTraffic traffic() {
    return new ClientTraffic(
        new EdgeFigures.Share(byAddress.size(), most), receivedBytes.sum(), sentBytes.sum());
  }

  /** All connections, in the form that the edge uses. */
  Connections open() {
    return open;
  }

  /**
   * Closes an idle connection; returns whether there was one. Idle clients connect again when they
   * need to.
   */
  private boolean closeSilent(long nowNanos) {
    ClientConnection silent = null;
    long longest = LEAST_SILENCE_NANOS;
    for (ClientConnection each : byAddress.values()) {
      long nanos = each.silentNanos(nowNanos);
      if (nanos > longest) {
        silent = each;
        longest = nanos;
      }
    }
    if (silent == null) {
      return false;
    }
    silent.close(
        "there are %,d connections, and it has been silent for %,d ms, longer than all others"
            .formatted(most, TimeUnit.NANOSECONDS.toMillis(longest)));
    return true;
  }

  private final class Listening extends NioServerSocketChannel {
    @Override
    protected int doReadMessages(List<Object> accepted) throws IOException {
      SocketChannel socket = javaChannel().accept();
      if (socket == null) {
        return 0;
      }
      long now = System.nanoTime();
      if (!security.hasRoom(now) || byAddress.size() >= most && !closeSilent(now)) {
        socket.close();
        return 0;
      }
      Accepted connection = new Accepted(this, socket);
      security.accepted(connection, now);
      accepted.add(connection);
      return 1;
    }
  }

  /** Measures how much its client reads. */
  private final class Accepted extends NioSocketChannel {
    private final ClientConnection connection;

    Accepted(Listening parent, SocketChannel socket) {
      super(parent, socket);
      // Connections take turns after 64 KiB at most, so that a flood does not delay the others.
      config().<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator().maxMessagesPerRead(1);
      connection = new ClientConnection(this, System.nanoTime());
      SocketAddress remote = remoteAddress();
      if (remote != null) {
        byAddress.put(remote, connection);
        open.opened(connection);
        closeFuture()
            .addListener(
                _ -> {
                  byAddress.remove(remote, connection);
                  open.ended(connection);
                });
      }
    }

    @Override
    protected int doReadBytes(ByteBuf into) throws Exception {
      connection.heard(System.nanoTime());
      int bytes = super.doReadBytes(into);
      receivedBytes.add(Math.max(0, bytes));
      return bytes;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) throws Exception {
      long before = out.totalPendingWriteBytes();
      super.doWrite(out);
      long written = Math.max(0, before - out.totalPendingWriteBytes());
      sentBytes.add(written);
      connection.wrote(written);
    }
  }
}
