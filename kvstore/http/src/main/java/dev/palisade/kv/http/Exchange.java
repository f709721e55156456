package dev.palisade.kv.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One request over HTTP/1.1 and its answer. Each has a connection of its own, which ends with the
 * answer. The body of a request is ignored. For the thread that answers: it waits until the client
 * has taken what it writes, so a client that reads nothing costs one buffer until its time is over.
 */
public final class Exchange {
  private static final int BUFFER_BYTES = 8 << 10;

  private final Channel channel;
  private final HttpRequest request;
  private final URI uri;
  private final Runnable streaming;
  private final HttpHeaders answer = new DefaultHttpHeaders();

  /**
   * @param uri the page of the request
   * @param streaming runs when the answer turns out to be a stream of events
   */
  public Exchange(Channel channel, HttpRequest request, URI uri, Runnable streaming) {
    this.channel = channel;
    this.request = request;
    this.uri = uri;
    this.streaming = streaming;
  }

  /** Such as GET. */
  public String method() {
    return request.method().name();
  }

  /** The page; it has a path. */
  public URI uri() {
    return uri;
  }

  /** The first header with this name, in any case; null if there is none. */
  public @Nullable String header(String name) {
    return request.headers().get(name);
  }

  /** All headers with this name, in any case. */
  public List<String> headers(String name) {
    return request.headers().getAll(name);
  }

  /** The port of this node that was asked. */
  public int localPort() {
    return ((InetSocketAddress) channel.localAddress()).getPort();
  }

  /** What the visitor has shown; null without TLS. */
  public @Nullable SSLSession session() {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    return tls == null ? null : tls.engine().getSession();
  }

  /** Sets a header of the answer. */
  public void set(String name, String value) {
    answer.set(name, value);
  }

  /** Answers with this content; a HEAD gets only the headers. */
  public void send(int status, String type, byte[] content) throws IOException {
    set("Content-Type", type);
    set("Content-Length", String.valueOf(content.length));
    setCommon();
    write(
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(status),
            Unpooled.wrappedBuffer(content),
            answer,
            EmptyHttpHeaders.INSTANCE));
  }

  /** Answers with a stream of events, which counts against another limit than short answers. */
  public OutputStream stream() throws IOException {
    streaming.run();
    set("Content-Type", "text/event-stream; charset=utf-8");
    set("Transfer-Encoding", "chunked");
    setCommon();
    write(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK, answer));
    return new BufferedOutputStream(new Chunks(), BUFFER_BYTES);
  }

  private void setCommon() {
    set("Cache-Control", "no-store");
    set("Connection", "close");
  }

  /** Waits until the client has taken this, or its connection is closed. */
  private void write(Object part) throws IOException {
    ChannelFuture written = channel.writeAndFlush(part).awaitUninterruptibly();
    if (!written.isSuccess()) {
      throw new IOException("cannot send the answer: " + written.cause(), written.cause());
    }
  }

  /** The content of a stream. */
  private final class Chunks extends OutputStream {
    @Override
    public void write(int single) throws IOException {
      write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
      Exchange.this.write(new DefaultHttpContent(Unpooled.wrappedBuffer(from, offset, length)));
    }

    @Override
    public void close() throws IOException {
      Exchange.this.write(LastHttpContent.EMPTY_LAST_CONTENT);
    }
  }
}
