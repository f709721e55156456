package dev.palisade.kv.admin;

import dev.palisade.kv.http.Exchange;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.runtime.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections for HTTP, with one request each, and answers each on a virtual thread.
 * Whatever clients hold open, a new connection is accepted: see {@link OpenConnections}.
 * Thread-safe.
 */
public final class HttpListener implements AutoCloseable {
  /** Answers requests. It is interrupted when the connection closes. Thread-safe. */
  @FunctionalInterface
  public interface Handler {
    void answer(Exchange exchange) throws IOException;
  }

  static final int MOST_REQUESTS = 48;
  static final int MOST_STREAMS = 16;

  private static final Logger LOG = LoggerFactory.getLogger("palisade.admin");
  private static final int MOST_LINE_BYTES = 8 << 10;
  private static final int MOST_HEADER_BYTES = 8 << 10;
  private static final int MOST_BODY_BYTES = 8 << 10;

  /** For the handshake and the request. */
  private static final long REQUEST_SECONDS = 5;

  private static final long ANSWER_SECONDS = 30;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, Thread.ofPlatform().daemon().name("admin").factory(), NioIoHandler.newFactory());
  private final OpenConnections requests = new OpenConnections(MOST_REQUESTS);
  private final OpenConnections streams = new OpenConnections(MOST_STREAMS);
  private final Channel listening;
  private volatile Handler handler = _ -> {};

  /**
   * Binds it.
   *
   * @param listen port 0 takes a free one
   * @param tls null for none
   * @throws IOException if the address cannot be used
   */
  public HttpListener(InetSocketAddress listen, @Nullable SslContext tls) throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.AUTO_READ, false) // Accepts nobody yet.
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel accepted) {
                    open(accepted, tls);
                  }
                })
            .bind(new InetSocketAddress(listen.getHostString(), listen.getPort()))
            .awaitUninterruptibly();
    listening = bound.channel();
    if (!bound.isSuccess()) {
      EventLoops.end(loop);
      throw new IOException(
          "cannot listen on %s:%d for metrics and health checks: %s"
              .formatted(listen.getHostString(), listen.getPort(), bound.cause()),
          bound.cause());
    }
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listening.localAddress();
  }

  /** The open connections. */
  public List<QueueUse> queues() {
    return List.of(requests.use("admin_requests"), streams.use("admin_streams"));
  }

  public void start(Handler answering) {
    handler = answering;
    listening.config().setAutoRead(true);
  }

  private void open(Channel accepted, @Nullable SslContext tls) {
    requests.add(accepted);
    if (tls != null) {
      accepted.pipeline().addLast(tls.newHandler(accepted.alloc()));
    }
    accepted
        .pipeline()
        .addLast(
            new HttpServerCodec(MOST_LINE_BYTES, MOST_HEADER_BYTES, MOST_BODY_BYTES),
            new HttpObjectAggregator(MOST_BODY_BYTES),
            new FirstRequest(closeAfter(REQUEST_SECONDS, accepted)));
  }

  private static Future<?> closeAfter(long seconds, Channel late) {
    Future<?> timer = late.eventLoop().schedule(() -> late.close(), seconds, TimeUnit.SECONDS);
    late.closeFuture().addListener(_ -> timer.cancel(false));
    return timer;
  }

  /** Gets the request of a connection; it ignores further ones. */
  private final class FirstRequest extends SimpleChannelInboundHandler<FullHttpRequest> {
    private final Future<?> timer;

    FirstRequest(Future<?> timer) {
      this.timer = timer;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
      if (!timer.cancel(false)) {
        return;
      }
      Channel channel = context.channel();
      closeAfter(ANSWER_SECONDS, channel);
      URI page = page(request);
      if (page == null) {
        channel
            .writeAndFlush(
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.BAD_REQUEST))
            .addListener(ChannelFutureListener.CLOSE);
        return;
      }
      Exchange exchange = new Exchange(channel, request, page, () -> stream(channel));
      Thread thread = Thread.ofVirtual().start(() -> answer(exchange, channel));
      channel.closeFuture().addListener(_ -> thread.interrupt());
    }

    /** Null if the request is malformed. */
    private static @Nullable URI page(HttpRequest request) {
      try {
        URI page = new URI(request.uri());
        return request.decoderResult().isSuccess() && page.getPath() != null ? page : null;
      } catch (URISyntaxException e) {
        return null;
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("a client of the admin port failed", cause);
      context.close();
    }
  }

  private void answer(Exchange exchange, Channel channel) {
    try {
      handler.answer(exchange);
    } catch (IOException e) {
      LOG.debug("a client of the admin port left", e);
    } catch (RuntimeException e) {
      LOG.atWarn().setCause(e).log("cannot answer a request of the admin port: {}", e.toString());
    } finally {
      channel.close();
    }
  }

  private void stream(Channel channel) {
    requests.remove(channel);
    streams.add(channel);
  }

  /** Closes all connections, and waits until the port is free. */
  @Override
  public void close() {
    EventLoops.end(loop);
  }
}
