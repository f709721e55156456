package dev.palisade.kv.server.port;

import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.raft.LogLimiter;
import dev.palisade.raft.sockets.UnixConnection;
import dev.palisade.raft.sockets.UnixPort;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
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

  /** The same for a Unix socket. */
  UnixPort listenOnUnixSocket(ClientSecurity security) {
    return new UnixPort() {
      @Override
      protected int doReadMessages(List<Object> accepted) throws IOException {
        return accept(
            this,
            javaChannel(),
            security,
            (socket, room) -> new AcceptedLocally(this, socket, security, room),
            accepted);
      }
    };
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

  /** Adds the next connection to the list if it has room; returns how many it has added. */
  private int accept(
      Channel port,
      ServerSocketChannel listening,
      ClientSecurity security,
      BiFunction<SocketChannel, ConnectionSlots, Channel> channels,
      List<Object> accepted)
      throws IOException {
    long now = System.nanoTime();
    // Strangers may fill free slots, but only a few of them may replace other connections.
    if (capacity.slots.used() >= capacity.slots.most() && !security.hasRoom(now)) {
      port.config().setAutoRead(false);
      port.eventLoop()
          .schedule(() -> port.config().setAutoRead(true), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      return 0;
    }
    SocketChannel socket = listening.accept();
    if (socket == null) {
      return 0;
    }
    ConnectionSlots room = makeRoom(now);
    if (room == null) {
      socket.close();
      return 0;
    }
    Channel connection = channels.apply(socket, room);
    security.accepted(connection, now);
    accepted.add(connection);
    return 1;
  }

  private ClientConnection enter(Channel channel, ClientSecurity security, ConnectionSlots room) {
    // Connections take turns after 64 KiB at most, so that a flood does not delay the others.
    channel
        .config()
        .<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator()
        .maxMessagesPerRead(1);
    ClientConnection connection = new ClientConnection(channel, security, System.nanoTime());
    SocketAddress remote = channel.remoteAddress();
    if (remote != null) {
      Ends ends = new Ends(channel.localAddress(), remote);
      byAddress.put(ends, connection);
      open.opened(connection);
      connection.enter(room, capacity.slots, System.nanoTime());
      channel
          .closeFuture()
          .addListener(
              _ -> {
                byAddress.remove(ends, connection);
                open.ended(connection);
                connection.leave();
              });
    }
    return connection;
  }

  private int received(ClientConnection connection, int bytes) {
    connection.active(System.nanoTime());
    capacity.receivedBytes.add(Math.max(0, bytes));
    return bytes;
  }

  private void sent(ClientConnection connection, long bytes) {
    long written = Math.max(0, bytes);
    capacity.sentBytes.add(written);
    connection.wrote(written);
    connection.active(System.nanoTime());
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
      return accept(
          this,
          javaChannel(),
          security,
          (socket, room) -> new Accepted(this, socket, room),
          accepted);
    }
  }

  /** Measures a client of a Unix socket. */
  private final class AcceptedLocally extends UnixConnection {
    private final ClientConnection connection;

    AcceptedLocally(
        UnixPort port, SocketChannel socket, ClientSecurity security, ConnectionSlots room) {
      super(port, socket);
      connection = enter(this, security, room);
    }

    @Override
    protected int doReadBytes(ByteBuf into) throws IOException {
      return received(connection, super.doReadBytes(into));
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) throws Exception {
      long before = out.totalPendingWriteBytes();
      super.doWrite(out);
      sent(connection, before - out.totalPendingWriteBytes());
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
      connection = enter(this, parent.security, room);
    }

    @Override
    protected int doReadBytes(ByteBuf into) throws Exception {
      return received(connection, super.doReadBytes(into));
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
      sent(connection, before - out.totalPendingWriteBytes());
    }
  }
}
