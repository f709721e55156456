package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.PeerGrpc;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The limits of the port for peers, over real sockets. */
@Timeout(60)
class PeerConnectionsTest {
  private final PeerConnections connections = new PeerConnections(2, 1_000, null, () -> {});
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final BlockingQueue<SocketAddress> opened = new LinkedBlockingQueue<>();
  private final BlockingQueue<SocketAddress> ended = new LinkedBlockingQueue<>();
  private int port;

  @ChannelHandler.Sharable
  private final class Noting extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      opened.add(context.channel().remoteAddress());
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
            .channelFactory(connections::listen)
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
  void beyondTheLimitANewConnectionReplacesTheOneThatIsSilentLongest() throws Exception {
    try (Socket silent = connect();
        Socket other = connect()) {
      assertThat(opened.take()).isEqualTo(silent.getLocalSocketAddress());
      assertThat(opened.take()).isEqualTo(other.getLocalSocketAddress());
      Awaitility.await()
          .until(
              () -> {
                other.getOutputStream().write(1);
                connect().close();
                return !ended.isEmpty();
              });
      assertThat(ended.take()).isEqualTo(silent.getLocalSocketAddress());
      assertThat(connections.count()).isLessThanOrEqualTo(2);
    }
  }

  @Test
  void beyondTheMemoryForUnfinishedFramesTheOldestOneCostsItsConnection() throws Exception {
    try (Socket hostile = connect();
        Socket peer = connect()) {
      opened.take();
      opened.take();
      ServerStreamTracer hanging = call(hostile);
      ServerStreamTracer working = call(peer);
      hanging.inboundWireSize(300);
      working.inboundWireSize(700);
      assertThat(connections.partialBytes()).isEqualTo(1_000);
      assertThat(ended).isEmpty();
      working.inboundWireSize(100);
      assertThat(ended.take()).isEqualTo(hostile.getLocalSocketAddress());
      hanging.streamClosed(Status.CANCELLED);
      working.inboundMessageRead(0, 800, 800);
      assertThat(connections.partialBytes()).as("complete and ended ones do not count").isZero();
    }
  }

  private ServerStreamTracer call(Socket of) {
    ServerStreamTracer tracer = connections.newServerStreamTracer("any", new Metadata());
    tracer.serverCallStarted(
        new ServerStreamTracer.ServerCallInfo<PeerFrame, PeerFrame>() {
          @Override
          public MethodDescriptor<PeerFrame, PeerFrame> getMethodDescriptor() {
            return PeerGrpc.getReplicateMethod();
          }

          @Override
          public Attributes getAttributes() {
            return Attributes.newBuilder()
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

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }
}
