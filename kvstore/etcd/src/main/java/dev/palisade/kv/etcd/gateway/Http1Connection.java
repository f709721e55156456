package dev.palisade.kv.etcd.gateway;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of a connection of HTTP/1, one after the other. It never stops reading, so it
 * notices when the client of a waiting call leaves. Only for the thread of its connection.
 */
final class Http1Connection extends ChannelDuplexHandler {
  /** Heads and pieces of requests that a client may send before it has the previous response. */
  private static final int MOST_EARLY_PARTS = 64;

  /** About the most memory that one of them takes. */
  private static final int PART_BYTES = 64 << 10;

  private final Gateway gateway;
  private final Visitor visitor;
  private final ArrayDeque<HttpObject> early = new ArrayDeque<>();

  /** Null between two requests. */
  private @Nullable Turn turn;

  private boolean isClosing;

  Http1Connection(Gateway gateway, Visitor visitor) {
    this.gateway = gateway;
    this.visitor = visitor;
  }

  @Override
  public void channelRead(ChannelHandlerContext channel, Object message) {
    if (!(message instanceof HttpObject part) || !channel.channel().isActive()) {
      ReferenceCountUtil.release(message);
    } else if (early.isEmpty() && !isAnswering()) {
      take(channel, part);
    } else {
      early.add(part);
      visitor.arriving().accept(PART_BYTES);
      if (early.size() > MOST_EARLY_PARTS) {
        var unused = channel.close();
      }
    }
  }

  /** Whether a whole request waits for the end of its response. */
  private boolean isAnswering() {
    return turn != null && turn.hasArrived;
  }

  private void take(ChannelHandlerContext channel, HttpObject part) {
    try {
      if (part.decoderResult().isFailure()) {
        refuseMalformed(channel);
        return;
      }
      if (part instanceof HttpRequest request && !isClosing) {
        Turn next = new Turn(channel, request.protocolVersion());
        turn = next;
        next.open(request);
      }
      if (part instanceof HttpContent content && turn != null) {
        turn.take(content);
      }
    } finally {
      ReferenceCountUtil.release(part);
    }
  }

  /** The decoder drops all that follows, because it cannot know where the next request begins. */
  private void refuseMalformed(ChannelHandlerContext channel) {
    Turn broken = turn;
    isClosing = true;
    if (broken != null) {
      broken.exchange.clientLeft();
    }
    if (broken != null && broken.hasBegun) {
      var unused = channel.close();
      return;
    }
    Turn last = new Turn(channel, HttpVersion.HTTP_1_1);
    last.hasArrived = true;
    turn = last;
    var unused =
        Page.error(
                Status.INVALID_ARGUMENT.withDescription(
                    "palisade: this is neither gRPC nor valid HTTP with at most 8 KiB of headers"))
            .sendTo(last);
  }

  private void takeEarly(ChannelHandlerContext channel) {
    while (!early.isEmpty() && !isAnswering() && channel.channel().isActive()) {
      HttpObject part = early.remove();
      visitor.arriving().accept(-PART_BYTES);
      take(channel, part);
    }
  }

  /** The port writes only gRPC's commands to close, as when its certificates have changed. */
  @Override
  public void write(ChannelHandlerContext channel, Object command, ChannelPromise promise) {
    isClosing = true;
    if (turn == null) {
      var unused = channel.close();
    }
    promise.trySuccess();
  }

  @Override
  public void channelInactive(ChannelHandlerContext channel) {
    visitor.arriving().accept(-(long) PART_BYTES * early.size());
    early.forEach(ReferenceCountUtil::release);
    early.clear();
    if (turn != null) {
      turn.exchange.clientLeft();
    }
    channel.fireChannelInactive();
  }

  /** A reset or a broken record of TLS is the client's affair; Netty logs everything else. */
  @Override
  public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
    if (!(cause instanceof IOException || cause instanceof DecoderException)) {
      channel.fireExceptionCaught(cause);
    }
    var unused = channel.close();
  }

  /** One request and its response, either of which may end first. */
  private final class Turn implements Reply {
    private final ChannelHandlerContext channel;
    private final HttpVersion version;
    private Exchange exchange = Exchange.ANSWERED;
    private boolean hasArrived;
    private boolean hasBegun;
    private boolean isWritten;

    Turn(ChannelHandlerContext channel, HttpVersion version) {
      this.channel = channel;
      this.version = version;
    }

    void open(HttpRequest request) {
      isClosing = !HttpUtil.isKeepAlive(request);
      if (HttpUtil.is100ContinueExpected(request)) {
        var unused =
            channel.writeAndFlush(
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
      }
      RequestHead head =
          RequestHead.of(
              request.method().name(), request.uri(), request.headers().iteratorCharSequence());
      exchange = gateway.open(head, this, visitor, channel.executor());
    }

    void take(HttpContent content) {
      exchange.received(content.content());
      if (content instanceof LastHttpContent) {
        exchange.requestEnded();
        hasArrived = true;
        endIfDone();
      }
    }

    @Override
    public void begin(HttpResponseStatus status, HttpHeaders headers) {
      hasBegun = true;
      boolean isOld = version.equals(HttpVersion.HTTP_1_0);
      if (!headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
        isClosing |= isOld; // It has no chunks: a stream ends with its connection.
        if (!isOld) {
          headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
      }
      if (isClosing || isOld) {
        headers.set(
            HttpHeaderNames.CONNECTION,
            isClosing ? HttpHeaderValues.CLOSE : HttpHeaderValues.KEEP_ALIVE);
      }
      var unused = channel.write(new DefaultHttpResponse(HttpVersion.HTTP_1_1, status, headers));
    }

    @Override
    public ChannelFuture send(ByteBuf part) {
      return channel.writeAndFlush(new DefaultHttpContent(part));
    }

    @Override
    public ChannelFuture end(ByteBuf lastPart) {
      return channel
          .writeAndFlush(new DefaultLastHttpContent(lastPart))
          .addListener(
              write -> {
                isWritten = true;
                isClosing |= !write.isSuccess();
                endIfDone();
              });
    }

    @Override
    public void reset() {
      if (!isWritten) {
        var unused = channel.close();
      }
    }

    private void endIfDone() {
      if (!hasArrived || !isWritten || turn != this) {
        return;
      }
      turn = null;
      if (isClosing) {
        var unused = channel.close();
      } else if (!early.isEmpty()) {
        channel.executor().execute(() -> takeEarly(channel));
      }
    }
  }
}
