package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.raft.runtime.SystemTime;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The limit of client connections, and which ones are closed, over real sockets. */
@Timeout(60)
class ClientConnectionsTest {
  private static final int MOST = 2;

  private final ClientConnections connections =
      new ClientConnections(new ClientCapacity(MOST, 10), new Connections(new SystemTime()));
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final BlockingQueue<SocketAddress> opened = new LinkedBlockingQueue<>();
  private final BlockingQueue<SocketAddress> ended = new LinkedBlockingQueue<>();
  private final Semaphore bytesRead = new Semaphore(0);
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger mostReadsOfTurn = new AtomicInteger();
  private int port;

  @ChannelHandler.Sharable
  private final class Noting extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      opened.add(context.channel().remoteAddress());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      mostReadsOfTurn.accumulateAndGet(reads.incrementAndGet(), Math::max);
      bytesRead.release(((ByteBuf) message).readableBytes());
      ReferenceCountUtil.release(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      reads.set(0);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      ended.add(context.channel().remoteAddress());
    }
  }

  @BeforeEach
  void listen() throws InterruptedException {
    Channel listening =
        new ServerBootstrap()
            .group(loops)
            .channelFactory(
                () -> connections.listen(ClientSecurity.NONE, new WriteHelper(Runnable::run)))
            .childHandler(new Noting())
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    port = ((InetSocketAddress) listening.localAddress()).getPort();
  }

  @AfterEach
  void stop() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void aConnectionBeyondTheReserveIsClosedAndOneMoreIsTakenWhenAnotherEnds() throws Exception {
    try (Socket first = keptOpen();
        Socket _ = keptOpen();
        Socket _ = keptOpen()) {
      try (Socket beyond = connect()) {
        assertThat(isEnded(beyond)).isTrue();
      }
      assertThat(connections.count()).isEqualTo(MOST + 1);

      first.close();
      ended.take();

      try (Socket next = connect()) {
        assertThat(opened.take()).isEqualTo(next.getLocalSocketAddress());
      }
    }
  }

  @Test
  void aConnectionThatSendsMuchIsReadOnlyOnceInEachTurn() throws Exception {
    try (Socket flood = connect()) {
      flood.getOutputStream().write(new byte[1 << 20]);
      bytesRead.acquire(1 << 20);
    }
    assertThat(mostReadsOfTurn).hasValue(1);
  }

  @Test
  void halvesOfMessagesBeyondTheirMemoryCloseTheConnectionThatHoldsMost() throws Exception {
    PartialMessages partial = new PartialMessages(connections, 1_000);
    try (Socket greedy = connect();
        Socket modest = connect()) {
      opened.take();
      opened.take();
      ServerStreamTracer small = stream(partial, modest);
      ServerStreamTracer large = stream(partial, greedy);
      small.inboundWireSize(300);
      large.inboundWireSize(700);
      assertThat(partial.heldBytes()).isEqualTo(1_000);
      assertThat(ended).isEmpty();
      small.inboundWireSize(100);
      assertThat(ended.take()).isEqualTo(greedy.getLocalSocketAddress());
      large.streamClosed(Status.CANCELLED);
      small.inboundMessageRead(0, 400, 400);
      assertThat(partial.heldBytes()).as("what was read or ended is given back").isZero();
    }
  }

  private static ServerStreamTracer stream(PartialMessages partial, Socket of) {
    ServerStreamTracer tracer = partial.newServerStreamTracer("any", new Metadata());
    tracer.serverCallStarted(
        new ServerStreamTracer.ServerCallInfo<OperationBatch, ResultBatch>() {
          @Override
          public MethodDescriptor<OperationBatch, ResultBatch> getMethodDescriptor() {
            return KvGrpc.getExecuteMethod();
          }

          @Override
          public Attributes getAttributes() {
            return Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, of.getRemoteSocketAddress())
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, of.getLocalSocketAddress())
                .build();
          }

          @Override
          public String getAuthority() {
            return "any";
          }
        });
    return tracer;
  }

  private Socket keptOpen() throws Exception {
    Socket socket = connect();
    ClientConnection connection =
        connections.of(
            Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, new InetSocketAddress("127.0.0.1", port))
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, opened.take())
                .build());
    loops.submit(() -> connection.addKeepingCalls(1)).sync();
    return socket;
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }

  private static boolean isEnded(Socket socket) {
    try {
      return socket.getInputStream().read() == -1;
    } catch (IOException reset) {
      return true;
    }
  }
}
