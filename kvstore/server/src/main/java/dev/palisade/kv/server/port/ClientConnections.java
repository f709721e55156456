package dev.palisade.kv.server.port;

import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.raft.LogLimiter;
import io.grpc.Attributes;
import io.grpc.Grpc;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of clients to one port. A new one takes a free slot of the node, or that of an
 * idle connection. If there is none, it enters the port's reserve: there it can make short calls,
 * as operators and probes do, and learns why it gets no watch or lease. If the reserve has no room
 * either, it is closed at once. Thread-safe.
 */
public final class ClientConnections {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.clients");

  /** While a port has no room for handshakes, newcomers wait in the queue of the kernel. */
  private static final long PAUSE_MILLIS = 10;

  /** One port of a client can be connected to several addresses of this node at once. */
  private record Ends(@Nullable SocketAddress local, @Nullable SocketAddress remote) {}

  private final ClientCapacity capacity;
  private final ConnectionSlots reserve;
  private final LogLimiter full = new LogLimiter();
  private final Connections open;

  private final Map<Ends, ClientConnection> byAddress = new ConcurrentHashMap<>();

  public ClientConnections(ClientCapacity capacity, Connections open) {
    this.capacity = capacity;
    this.open = open;

    reserve = capacity.newReserve();
  }

  /** Prepares a port that uses these connections. */
  NioServerSocketChannel listen(ClientSecurity security, WriteHelper helper) {
    return new Listening(security, helper);
  }

  /** The connection with these attributes; one without a channel if there is none. */
  public ClientConnection of(Attributes transport) {
    ClientConnection found =
        byAddress.get(
            new Ends(
                transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    return found == null ? new ClientConnection(null, System.nanoTime()) : found;
  }

  int count() {
    return byAddress.size();
  }

  public ClientCapacity capacity() {
    return capacity;
  }

  /** All connections, in the form that the edge uses. */
  Connections open() {
    return open;
  }

  /** Where a new connection has room; null if nowhere. */
  private @Nullable ConnectionSlots makeRoom(long nowNanos) {
    if (capacity.slots.makeRoom(nowNanos)) {
      return capacity.slots;
    }
    full.note(
        times ->
            LOG.warn(
                "all {} connections are in use, so a new one gets no watch or lease ({} times)",
                capacity.slots.most(),
                times));
    return reserve.makeRoom(nowNanos) ? reserve : null;
  }

  private final class Listening extends NioServerSocketChannel {
    private final ClientSecurity security;
    private final WriteHelper helper;

    Listening(ClientSecurity security, WriteHelper helper) {
      this.security = security;
      this.helper = helper;
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws IOException {
      long now = System.nanoTime();
      // Strangers may fill free slots, but only a few of them may replace other connections.
      if (capacity.slots.used() >= capacity.slots.most() && !security.hasRoom(now)) {
        config().setAutoRead(false);
        eventLoop().schedule(() -> config().setAutoRead(true), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        return 0;
      }
      SocketChannel socket = javaChannel().accept();
      if (socket == null) {
        return 0;
      }
      ConnectionSlots room = makeRoom(now);
      if (room == null) {
        socket.close();
        return 0;
      }
      Accepted connection = new Accepted(this, socket, room);
      security.accepted(connection, now);
      accepted.add(connection);
      return 1;
    }
  }

  /** Measures how much its client reads. */
  final class Accepted extends NioSocketChannel {
    private final ClientConnection connection;
    private final WriteHelper helper;
    private WriteHelper.@Nullable Offer offered;

    private Accepted(Listening parent, SocketChannel socket, ConnectionSlots room) {
      super(parent, socket);
      helper = parent.helper;
      // Connections take turns after 64 KiB at most, so that a flood does not delay the others.
      config().<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator().maxMessagesPerRead(1);
      connection = new ClientConnection(this, parent.security, System.nanoTime());
      SocketAddress remote = remoteAddress();
      if (remote != null) {
        Ends ends = new Ends(localAddress(), remote);
        byAddress.put(ends, connection);
        open.opened(connection);
        connection.enter(room, capacity.slots, System.nanoTime());
        closeFuture()
            .addListener(
                _ -> {
                  byAddress.remove(ends, connection);
                  open.ended(connection);
                  connection.leave();
                });
      }
    }

    @Override
    protected int doReadBytes(ByteBuf into) throws Exception {
      connection.active(System.nanoTime());
      int bytes = super.doReadBytes(into);
      capacity.receivedBytes.add(Math.max(0, bytes));
      return bytes;
    }

    boolean waitsForTurn() {
      return offered != null || WriteHelper.hasBacklog(eventLoop());
    }

    @Override
    protected void doClose() throws Exception {
      if (offered != null) {
        var unused = offered.takeBack(); // Its buffers are freed next.
        offered = null;
      }
      super.doClose();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) throws Exception {
      WriteHelper.Offer earlier = offered;
      offered = earlier == null ? helper.offer(this, javaChannel(), out) : null;
      if (offered != null) {
        return;
      }
      long before = out.totalPendingWriteBytes();
      if (earlier != null) {
        out.removeBytes(earlier.takeBack());
      }
      super.doWrite(out);
      long written = Math.max(0, before - out.totalPendingWriteBytes());
      capacity.sentBytes.add(written);
      connection.wrote(written);
      connection.active(System.nanoTime());
    }
  }
}
