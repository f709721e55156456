package dev.palisade.kv.admin;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.http.Exchange;
import dev.palisade.kv.http.Http1Connection;
import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Reply;
import dev.palisade.kv.http.Request;
import dev.palisade.kv.http.Routes;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.sockets.BindAddress;
import dev.palisade.raft.sockets.UnixPort;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections for HTTP, with one request each, and answers each on a virtual thread, which
 * is interrupted when the connection closes. Whatever clients hold open, a new connection is
 * accepted: see {@link OpenConnections}. Thread-safe.
 */
public final class HttpListener implements AutoCloseable {

  static final int MOST_REQUESTS = 48;
  static final int MOST_STREAMS = 16;

  private static final Logger LOG = LoggerFactory.getLogger("palisade.admin");
  private static final Job NETWORK = Job.network("admin", REPORT);
  private static final Job ANSWERS =
      Job.parallel("admin-answers", REPORT).atStop(Stop.interrupt(0));
  private static final int MOST_LINE_BYTES = 8 << 10;
  private static final int MOST_HEADER_BYTES = 8 << 10;
  private static final int MOST_BODY_BYTES = 8 << 10;

  /** For the handshake and the request. */
  private static final long REQUEST_SECONDS = 5;

  private static final long ANSWER_SECONDS = 30;

  private static final Page WRONG_METHOD =
      Page.text(405, "only GET and HEAD are allowed\n").with("Allow", "GET, HEAD");

  private final Jobs jobs;
  private final Worker answers;
  private final Worker network;
  private final OpenConnections requests = new OpenConnections(MOST_REQUESTS);
  private final OpenConnections streams = new OpenConnections(MOST_STREAMS);
  private final Channel listening;
  private volatile Routes routes = new Routes(_ -> Page.text(404, ""));

  /**
   * Binds it.
   *
   * @param listen port 0 takes a free one
   * @param tls null for none
   * @throws IOException if the address cannot be used
   */
  public HttpListener(SocketAddress listen, @Nullable SslContext tls, Jobs ofNode)
      throws IOException {
    jobs = ofNode.group();
    answers = jobs.start(ANSWERS);
    network = jobs.start(NETWORK);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(network.loop())
            .channel(
                listen instanceof InetSocketAddress ? NioServerSocketChannel.class : UnixPort.class)
            .option(ChannelOption.AUTO_READ, false) // Accepts nobody yet.
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel accepted) {
                    open(accepted, tls);
                  }
                })
            .bind(BindAddress.of(listen))
            .awaitUninterruptibly();
    listening = bound.channel();
    if (!bound.isSuccess()) {
      jobs.close();
      throw new IOException(
          "cannot listen on %s for metrics and health checks: %s"
              .formatted(
                  listen instanceof InetSocketAddress tcp
                      ? tcp.getHostString() + ":" + tcp.getPort()
                      : listen,
                  bound.cause()),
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

  /** Serves these pages from now on. */
  public void serve(Routes pages) {
    routes = pages;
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
            new Http1Connection(new FirstRequest(closeAfter(REQUEST_SECONDS, accepted))));
  }

  /** A long turn of the thread is not the fault of a client, so it counts as one second. */
  private Future<?> closeAfter(long seconds, Channel late) {
    AtomicLong left = new AtomicLong(seconds);
    Runnable count =
        () -> {
          if (left.decrementAndGet() == 0) {
            late.close();
          }
        };
    Future<?> timer = network.loop().scheduleWithFixedDelay(count, 1, 1, TimeUnit.SECONDS);
    late.closeFuture().addListener(_ -> timer.cancel(false));
    return timer;
  }

  /** Gets the request of a connection; it ignores further ones. */
  private final class FirstRequest implements Http1Connection.Port {
    private final Future<?> timer;

    FirstRequest(Future<?> timer) {
      this.timer = timer;
    }

    @Override
    public Exchange open(Request sent, Reply reply) {
      Channel channel = sent.connection();
      timer.cancel(false);
      closeAfter(ANSWER_SECONDS, channel);
      Request request = sent.decoded();
      if (request == null) {
        refuseMalformed(reply);
        return Exchange.ANSWERED;
      }
      CompletableFuture<Thread> thread = new CompletableFuture<>();
      answers.execute(
          () -> {
            thread.complete(Thread.currentThread());
            answer(request, reply);
          });
      channel.closeFuture().addListener(_ -> thread.thenAccept(Thread::interrupt));
      return Exchange.ANSWERED;
    }

    @Override
    public void refuseMalformed(Reply reply) {
      reply.begin(HttpResponseStatus.BAD_REQUEST, new DefaultHttpHeaders());
      var unused = reply.end(Unpooled.EMPTY_BUFFER);
    }

    @Override
    public boolean keepsAlive() {
      return false;
    }
  }

  private void answer(Request request, Reply reply) {
    Channel channel = request.connection();
    try {
      Page page = request.isRead() ? routes.answer(request).get() : WRONG_METHOD;
      if (page.events() != null) {
        requests.remove(channel);
        streams.add(channel);
      }
      new PageWriter(reply, channel.eventLoop()).send(page);
    } catch (IOException | InterruptedException e) {
      LOG.debug("a client of the admin port left", e);
    } catch (ExecutionException | RuntimeException e) {
      LOG.atWarn().setCause(e).log("cannot answer a request of the admin port: {}", e.toString());
    } finally {
      channel.close();
    }
  }

  /** Closes all connections, and waits until the port is free. */
  @Override
  public void close() {
    jobs.close();
  }
}
