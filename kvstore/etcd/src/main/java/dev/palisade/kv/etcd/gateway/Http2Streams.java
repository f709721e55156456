package dev.palisade.kv.etcd.gateway;

import dev.palisade.kv.http.Exchange;
import dev.palisade.kv.http.Reply;
import dev.palisade.kv.http.Request;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of a connection of HTTP/2 whose content type is not that of gRPC. All other
 * frames go on to gRPC, whose handler keeps the connection and its limits. Only for the thread of
 * its connection.
 */
final class Http2Streams extends Http2FrameListenerDecorator {
  private static final AsciiString GRPC = AsciiString.of("application/grpc");

  /** What a stream takes while its client does not read its end. It may not count as a call. */
  private static final int STREAM_BYTES = 2 << 10;

  private final Gateway gateway;
  private final Visitor visitor;
  private final Http2ConnectionHandler grpc;
  private final Http2Connection.PropertyKey exchanges;

  Http2Streams(Gateway gateway, Visitor visitor, Http2ConnectionHandler grpc) {
    super(grpc.decoder().frameListener());
    this.gateway = gateway;
    this.visitor = visitor;
    this.grpc = grpc;
    exchanges = grpc.connection().newKey();
    grpc.connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                Exchange exchange = stream.getProperty(exchanges);
                if (exchange != null) {
                  exchange.clientLeft();
                }
              }
            });
  }

  /** Netty passes all headers to this method, also those without a priority. */
  @Override
  public void onHeadersRead(
      ChannelHandlerContext channel,
      int id,
      Http2Headers headers,
      int parent,
      short weight,
      boolean isExclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    Exchange exchange = exchangeOf(id);
    if (exchange == null && isForGrpc(id, headers)) {
      super.onHeadersRead(channel, id, headers, parent, weight, isExclusive, padding, isLast);
      return;
    }
    if (exchange == null) {
      exchange = open(channel, id, headers);
    }
    if (isLast) {
      exchange.requestEnded();
    }
  }

  /** Trailers of a stream that is not the gateway's belong to gRPC too. */
  private boolean isForGrpc(int id, Http2Headers headers) {
    CharSequence type = headers.get(HttpHeaderNames.CONTENT_TYPE);
    return headers.path() == null
        || grpc.connection().stream(id) == null
        || (type != null && AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length()));
  }

  private Exchange open(ChannelHandlerContext channel, int id, Http2Headers headers) {
    Http2Stream stream = grpc.connection().stream(id);
    Request head =
        Request.of(
            String.valueOf(headers.method()),
            String.valueOf(headers.path()),
            headers.iterator(),
            channel.channel());
    StreamReply reply = new StreamReply(channel, id);
    if ("100-continue".equalsIgnoreCase(head.header("expect"))) {
      reply.writeHead(new DefaultHttp2Headers().status(HttpResponseStatus.CONTINUE.codeAsText()));
      channel.channel().flush();
    }
    Exchange exchange = gateway.open(head, reply, visitor);
    stream.setProperty(exchanges, exchange);
    if (stream.state() == Http2Stream.State.CLOSED) {
      exchange.clientLeft();
    }
    return exchange;
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext channel, int id, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    Exchange exchange = exchangeOf(id);
    if (exchange == null) {
      return super.onDataRead(channel, id, data, padding, isLast);
    }
    int bytes = data.readableBytes() + padding;
    exchange.received(data);
    if (isLast) {
      exchange.requestEnded();
    }
    return bytes;
  }

  private @Nullable Exchange exchangeOf(int id) {
    Http2Stream stream = grpc.connection().stream(id);
    return stream == null ? null : stream.getProperty(exchanges);
  }

  private final class StreamReply implements Reply {
    private final ChannelHandlerContext channel;
    private final int id;

    StreamReply(ChannelHandlerContext channel, int id) {
      this.channel = channel;
      this.id = id;
    }

    @Override
    public void begin(HttpResponseStatus status, HttpHeaders headers) {
      Http2Headers head = new DefaultHttp2Headers().status(status.codeAsText());
      headers.forEach(header -> head.add(header.getKey(), header.getValue()));
      writeHead(head);
    }

    void writeHead(Http2Headers head) {
      var unused = grpc.encoder().writeHeaders(channel, id, head, 0, false, channel.newPromise());
    }

    @Override
    public ChannelFuture send(ByteBuf part) {
      return flushed(grpc.encoder().writeData(channel, id, part, 0, false, channel.newPromise()));
    }

    @Override
    public ChannelFuture end(ByteBuf lastPart) {
      visitor.arriving().accept(STREAM_BYTES);
      return flushed(grpc.encoder().writeData(channel, id, lastPart, 0, true, channel.newPromise()))
          .addListener(_ -> visitor.arriving().accept(-STREAM_BYTES));
    }

    @Override
    public void reset() {
      new Http2Output(grpc, visitor.leaving()).reset(id);
    }

    /** Later, as gRPC does it: a flush can close streams while Netty is reading their frames. */
    private ChannelFuture flushed(ChannelFuture write) {
      channel.executor().execute(channel.channel()::flush);
      return write;
    }
  }
}
