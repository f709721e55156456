package dev.palisade.internal.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.issue.CertificateFolder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandshakesTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  @Test
  void strangersHoldALimitedNumberOfConnectionsAndTheSlowestMakesRoom(@TempDir Path folder)
      throws IOException {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    try (Tls tls = Tls.open(certificates.issueNode(1, List.of("127.0.0.1")))) {
      Handshakes handshakes = new Handshakes(tls, true);
      List<EmbeddedChannel> strangers = new ArrayList<>();
      while (handshakes.makeRoom(0) && strangers.size() < 1_000) {
        strangers.add(fromPort(1 + strangers.size()));
        handshakes.began(strangers.get(strangers.size() - 1), 0);
      }
      assertThat(strangers).hasSize(256).allMatch(EmbeddedChannel::isOpen);

      assertThat(handshakes.makeRoom(SECOND)).isTrue();
      strangers.forEach(EmbeddedChannel::runPendingTasks);
      assertThat(strangers).filteredOn(each -> !each.isOpen()).containsExactly(strangers.get(0));
    }
  }

  @Test
  void onlyTheTimeOfTheClientCountsAgainstIt() {
    EmbeddedChannel client = new EmbeddedChannel();
    Probation probation = onProbation(client, false);

    probation.addTasks(1, 0);
    passTurns(client, 600, SECOND);
    assertThat(probation.idleNanos(600 * SECOND)).isZero();
    probation.addTasks(-1, 600 * SECOND);
    assertThat(probation.idleNanos(601 * SECOND)).isEqualTo(SECOND);
    passTurns(client, 9, 60 * SECOND);
    assertThat(client.isOpen()).isTrue();

    passTurns(client, 1, SECOND);
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void aClientInACrowdHasTwoMinutes() {
    EmbeddedChannel client = new EmbeddedChannel();
    onProbation(client, true);

    passTurns(client, 119, SECOND);
    assertThat(client.isOpen()).isTrue();
    passTurns(client, 1, SECOND);
    assertThat(client.isOpen()).isFalse();
  }

  private static Probation onProbation(EmbeddedChannel client, boolean isInCrowd) {
    client.freezeTime();
    Probation probation = new Probation(client, 0);
    probation.begin(() -> isInCrowd);
    return probation;
  }

  private static void passTurns(EmbeddedChannel channel, int turns, long nanos) {
    for (int i = 0; i < turns; i++) {
      channel.advanceTimeBy(nanos, TimeUnit.NANOSECONDS);
      channel.runPendingTasks();
    }
  }

  @Test
  void connectionsThatWaitTogetherAreAcceptedInSeparateTurns() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    NioServerSocketChannel port = new NioServerSocketChannel();
    Handshakes.pace(port);
    port.config().setAutoRead(false);
    port.pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object accepted) {
                ((Channel) accepted).unsafe().closeForcibly();
                events.add("accepted");
              }

              @Override
              public void channelReadComplete(ChannelHandlerContext context) {
                events.add("turn ended");
              }
            });
    try (Socket first = new Socket();
        Socket second = new Socket()) {
      loop.register(port).get();
      port.bind(new InetSocketAddress("127.0.0.1", 0)).get();
      first.connect(port.localAddress());
      second.connect(port.localAddress());
      port.config().setAutoRead(true);

      for (String expected : List.of("accepted", "turn ended", "accepted")) {
        assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo(expected);
      }
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
    }
  }

  @Test
  void onlyTheHelloOfAClientThatStillWaitsReachesTls(@TempDir Path folder) throws Exception {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    BlockingQueue<String> read = new LinkedBlockingQueue<>();
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (Tls tls = Tls.open(certificates.issueNode(1, List.of("127.0.0.1")));
        ServerSocketChannel port =
            ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
        SocketChannel gone = SocketChannel.open(port.getLocalAddress());
        SocketChannel waiting = SocketChannel.open(port.getLocalAddress())) {
      gone.write(UTF_8.encode("gone"));
      gone.shutdownOutput();
      waiting.write(UTF_8.encode("waiting"));
      Handshakes handshakes = new Handshakes(tls);
      for (int i = 0; i < 2; i++) {
        Channel accepted = new NioSocketChannel(port.accept());
        handshakes.began(accepted, 0);
        Handshakes.addFirst(accepted.pipeline(), new Reader(read));
        loop.register(accepted).get();
      }

      assertThat(read.poll(1, TimeUnit.MINUTES)).isEqualTo("waiting");
      waiting.write(UTF_8.encode("more"));
      assertThat(read.poll(1, TimeUnit.MINUTES)).isEqualTo("more");
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
    }
  }

  @Test
  void moreThanAHelloIsNotHeldBack() {
    BlockingQueue<String> read = new LinkedBlockingQueue<>();
    EmbeddedChannel stranger = new EmbeddedChannel(new HangUpCheck(), new Reader(read));
    String record = "x".repeat(16 << 10);
    stranger.pipeline().fireChannelRead(Unpooled.copiedBuffer(record, UTF_8));
    assertThat(read).isEmpty();
    stranger.pipeline().fireChannelRead(Unpooled.copiedBuffer("y", UTF_8));
    assertThat(read).containsExactly(record, "y");
  }

  private static final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    private final BlockingQueue<String> read;

    Reader(BlockingQueue<String> read) {
      this.read = read;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      read.add(bytes.toString(UTF_8));
    }
  }

  private static EmbeddedChannel fromPort(int port) {
    return new EmbeddedChannel() {
      @Override
      protected SocketAddress remoteAddress0() {
        return new InetSocketAddress("127.0.0.1", port);
      }
    };
  }
}
