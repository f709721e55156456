package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.raft.jobs.EventLoops;
import dev.palisade.raft.runtime.SystemTime;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes to a real socket from a thread with a long backlog. */
@Timeout(120)
@Tag("long")
class WriteHelperTest {
  private static final int WRITES = 10;
  private static final int WRITE_BYTES = 200_003;

  @ParameterizedTest
  @ValueSource(strings = {"at once", "never", "meanwhile"})
  void everyByteArrivesOnceAndInOrderWheneverTheHelperRuns(String when) throws Exception {
    byte[] sent = new byte[WRITES * WRITE_BYTES];
    new Random(1).nextBytes(sent);
    Executor thread =
        switch (when) {
          case "at once" -> Runnable::run;
          case "never" -> _ -> {};
          default -> Thread::startVirtualThread;
        };
    AtomicInteger offers = new AtomicInteger();
    WriteHelper helper =
        new WriteHelper(
            offer -> {
              offers.incrementAndGet();
              thread.execute(offer);
            });
    EventLoopGroup loops = EventLoops.single("clients");

    try (Socket client = new Socket()) {
      client.setSoTimeout(60_000);
      client.connect(serve(loops, helper, sent));

      assertThat(client.getInputStream().readAllBytes()).isEqualTo(sent);
      assertThat(offers.get()).isGreaterThanOrEqualTo(WRITES);
    } finally {
      EventLoops.end(loops);
    }
  }

  /** The socket's buffer is so small that some writes are partial. */
  private static SocketAddress serve(EventLoopGroup loops, WriteHelper helper, byte[] bytes)
      throws InterruptedException {
    ClientConnections connections =
        new ClientConnections(new ClientCapacity(1, 1), new Connections(new SystemTime()));
    return new ServerBootstrap()
        .group(loops)
        .channelFactory(() -> connections.listen(ClientSecurity.NONE, helper))
        .childOption(ChannelOption.SO_SNDBUF, 4 << 10)
        .childHandler(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelActive(ChannelHandlerContext context) {
                write(context.channel(), bytes, 0);
              }
            })
        .bind(InetAddress.getLoopbackAddress(), 0)
        .sync()
        .channel()
        .localAddress();
  }

  private static void write(Channel channel, byte[] bytes, int from) {
    if (from == bytes.length) {
      var unused = channel.close();
      return;
    }
    for (int i = 0; i < WriteHelper.LEAST_BACKLOG; i++) {
      channel.eventLoop().execute(() -> {});
    }
    channel
        .writeAndFlush(Unpooled.wrappedBuffer(bytes, from, WRITE_BYTES))
        .addListener(
            _ -> channel.eventLoop().execute(() -> write(channel, bytes, from + WRITE_BYTES)));
  }
}
