package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.raft.jobs.EventLoops;
import dev.palisade.raft.runtime.SystemTime;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.FixedLengthFrameDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLParameters;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A port with TLS on real sockets. The test is the thread that computes its handshakes. */
@Timeout(300)
class HandshakeQueueTest {
  private static final int CROWD = Boolean.getBoolean("tests.full") ? 1_000 : 270;

  private final EventLoopGroup loop = EventLoops.single("port");
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Queue<SocketAddress> answered = new ConcurrentLinkedQueue<>();
  private final Semaphore served = new Semaphore(0);
  private final AtomicInteger acceptingTurns = new AtomicInteger();
  private final ClientConnections connections =
      new ClientConnections(new ClientCapacity(CROWD + 1, 10), new Connections(new SystemTime()));
  private final ClientSecurity security;
  private final SslContext ofClients;
  private final Channel port;

  HandshakeQueueTest(@TempDir Path folder) throws IOException {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    Tls tls = Tls.open(certificates.issueNode(1, List.of("127.0.0.1")));
    ofClients = tls.toServers();
    Map<String, String> flags =
        Map.of(
            "node-id",
            "1",
            "cluster-id",
            "7",
            "data",
            "/unused",
            "members",
            "1=127.0.0.1:1,127.0.0.1:2");
    security =
        ClientSecurity.of(
            tls,
            ServerConfig.load(flags, Map.of(), Optional.empty()),
            new HandshakeQueue(tasks::add));
    port =
        new ServerBootstrap()
            .group(loop)
            .channelFactory(() -> connections.listen(security, new WriteHelper(Runnable::run)))
            .handler(
                new ChannelInboundHandlerAdapter() {
                  @Override
                  public void channelReadComplete(ChannelHandlerContext context) {
                    acceptingTurns.incrementAndGet();
                  }
                })
            .childHandler(new Service())
            .bind(InetAddress.getLoopbackAddress(), 0)
            .syncUninterruptibly()
            .channel();
  }

  @AfterEach
  void stop() {
    EventLoops.end(loop);
  }

  @Test
  void aCrowdGetsInWhileAConnectedClientIsServed() {
    Channel connected = connect(1).getFirst();
    computeUntilServed(1);

    connect(CROWD);
    await(() -> tasks.size() >= CROWD);
    connected.writeAndFlush(Unpooled.wrappedBuffer(new byte[1]));
    await(served::tryAcquire);

    computeUntilServed(CROWD);
    assertThat(connections.count()).isEqualTo(CROWD + 1);
  }

  @Test
  void aShortQueueIsAnsweredInOrder() {
    List<Channel> clients = connect(3);
    await(() -> tasks.size() == 3);

    computeUntilServed(3);

    assertThat(answered.peek()).isEqualTo(clients.getFirst().localAddress());
  }

  @Test
  @Tag("long")
  void theNewestHelloOfALongQueueIsAnsweredFirst() {
    int count = HandshakeQueue.SHORT_QUEUE + 1;
    List<Channel> clients = connect(count);
    await(() -> tasks.size() == count);

    computeUntilServed(count);

    assertThat(answered.peek()).isEqualTo(clients.getLast().localAddress());
  }

  @Test
  void connectionsThatWaitTogetherAreAcceptedInOneTurn() {
    port.config().setAutoRead(false);
    connect(10);
    port.config().setAutoRead(true);

    await(() -> tasks.size() == 10);
    assertThat(acceptingTurns).hasValue(1);
  }

  @Test
  void atAFullNodeANewcomerWaitsAndReplacesNobodyWhoWaitsForTheNode() {
    List<Channel> crowd = connect(CROWD + 1);
    await(() -> tasks.size() == CROWD + 1);
    Channel late = connect(1).getFirst();
    int turns = acceptingTurns.get();
    await(() -> acceptingTurns.get() > turns + 2);
    assertThat(connections.count()).isEqualTo(CROWD + 1);
    assertThat(crowd).allMatch(Channel::isOpen);

    crowd.forEach(each -> each.pipeline().firstContext().close());
    await(() -> connections.count() == 1);
    computeUntilServed(1);
    assertThat(late.isOpen()).isTrue();
  }

  @Test
  @Tag("long")
  void clientsThatWaitCannotFillTheMemory() {
    List<Channel> crowd = connect(HandshakeQueue.MOST_LARGE + 1);
    await(() -> tasks.size() == crowd.size());

    byte[] early = new byte[256 << 10];
    crowd.forEach(
        each -> each.pipeline().firstContext().writeAndFlush(Unpooled.wrappedBuffer(early)));

    await(() -> connections.count() == HandshakeQueue.MOST_LARGE);
    connect(1);
    await(() -> tasks.size() > crowd.size());
    assertThat(connections.capacity().receivedBytes.sum() / crowd.size())
        .isLessThan(HandshakeQueue.USUAL_BYTES + (64 << 10));
  }

  @Test
  @Tag("long")
  void unfinishedHandshakesCannotFillTheMemoryAndTheLargestEndFirst() {
    int fitting = HandshakeQueue.MOST_PARSED_BYTES / (120 * 256);
    List<Channel> crowd = connect(1);
    crowd.addAll(connect(fitting + 1, 120));
    await(() -> tasks.size() == crowd.size());
    crowd.forEach(each -> each.pipeline().addFirst(new FixedLengthFrameDecoder(1 << 20))); // Deaf.

    computeUntilServed(0);
    loop.submit(() -> {}).syncUninterruptibly();
    loop.submit(() -> {}).syncUninterruptibly(); // For the tasks that those before have added.

    assertThat(connections.count()).isBetween(fitting - 10, fitting + 1);
    connect(1);
    computeUntilServed(1);
    assertThat(crowd.getFirst().isOpen()).isTrue();
  }

  private List<Channel> connect(int count) {
    return connect(count, 0);
  }

  /**
   * Each client sends one byte after its handshake.
   *
   * @param longNames so many names of protocols add 256 bytes each to its hello
   */
  private List<Channel> connect(int count, int longNames) {
    String[] protocols = ("h2" + (" " + "x".repeat(255)).repeat(longNames)).split(" ", -1);
    List<Channel> clients = new ArrayList<>();
    while (clients.size() < count) {
      SslHandler tls = ofClients.newHandler(ByteBufAllocator.DEFAULT, "127.0.0.1", 0);
      tls.setHandshakeTimeoutMillis(0);
      SSLParameters parameters = tls.engine().getSSLParameters();
      parameters.setApplicationProtocols(protocols);
      tls.engine().setSSLParameters(parameters);
      Bootstrap client = new Bootstrap().group(loop).channel(NioSocketChannel.class).handler(tls);
      clients.add(client.connect(port.localAddress()).syncUninterruptibly().channel());
      clients.getLast().writeAndFlush(Unpooled.wrappedBuffer(new byte[1]));
    }
    return clients;
  }

  private void computeUntilServed(int clients) {
    await(
        () -> {
          while (tasks.poll() instanceof Runnable next) {
            next.run();
          }
          return served.tryAcquire(clients);
        });
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(5))
        .until(condition);
  }

  @Sharable
  private final class Service extends ChannelInboundHandlerAdapter {
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      security.shakeHands(context.channel(), Runnable::run);
      context
          .pipeline()
          .addFirst(
              new ChannelOutboundHandlerAdapter() {
                @Override
                public void write(
                    ChannelHandlerContext socket, Object bytes, ChannelPromise written) {
                  answered.add(socket.channel().remoteAddress());
                  socket.write(bytes, written);
                }
              });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      ReferenceCountUtil.release(bytes);
      served.release();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
        security.shookHands(ClientSecurity.attributesOf(context.channel()));
      }
    }
  }
}
