package dev.palisade.kv.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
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
public final class Http1Connection extends ChannelDuplexHandler {
  /** What a port does with the requests of one connection. */
  public interface Port {
    /** Begins to answer a request. */
    Exchange open(Request request, Reply reply);

    /** Answers bytes that are no valid request. Then the connection ends. */
    void refuseMalformed(Reply reply);

    /**
     * Whether a connection may serve further requests. If not, the port itself sets the headers
     * that say where an answer ends.
     */
    boolean keepsAlive();

    /** Gets each change of the bytes of further requests that wait for their turn. */
    default void holdEarly(long bytes) {}
  }

  /** Heads and pieces of requests that a client may send before it has the previous response. */
  private static final int MOST_EARLY_PARTS = 64;

  /** About the most memory that one of them takes. */
  private static final int PART_BYTES = 64 << 10;

  private final Port port;
  private final ArrayDeque<HttpObject> early = new ArrayDeque<>();

  /** Null between two requests. */
  private @Nullable Turn turn;

  private boolean isClosing;

  /** Belongs behind the decoder and the encoder, which have the limits of the port. */
  public Http1Connection(Port port) {
    this.port = port;
  }

  @Override
  public void channelRead(ChannelHandlerContext channel, Object message) {
    if (!(message instanceof HttpObject part) || !channel.channel().isActive()) {
      ReferenceCountUtil.release(message);
    } else if (early.isEmpty() && !isAnswering()) {
      take(channel, part);
    } else if (isClosing) {
      ReferenceCountUtil.release(part); // It would never get its turn.
    } else {
      early.add(part);
      port.holdEarly(PART_BYTES);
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
    port.refuseMalformed(last);
  }

  private void takeEarly(ChannelHandlerContext channel) {
    while (!early.isEmpty() && !isAnswering() && channel.channel().isActive()) {
      HttpObject part = early.remove();
      port.holdEarly(-PART_BYTES);
      take(channel, part);
    }
  }

  /** The etcd port writes only gRPC's commands to close, as when its certificates have changed. */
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
    port.holdEarly(-(long) PART_BYTES * early.size());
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
    if (!(cause instanceof IOException
        || cause instanceof DecoderException
        || cause instanceof PrematureChannelClosureException)) {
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
      isClosing = !port.keepsAlive() || !HttpUtil.isKeepAlive(request);
      if (HttpUtil.is100ContinueExpected(request)) {
        var unused =
            channel.writeAndFlush(
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
      }
      Request head =
          Request.of(
              request.method().name(),
              request.uri(),
              request.headers().iteratorCharSequence(),
              channel.channel());
      exchange = port.open(head, this);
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
      if (port.keepsAlive()) {
        addFraming(headers);
      }
      var unused = channel.write(new DefaultHttpResponse(HttpVersion.HTTP_1_1, status, headers));
    }

    private void addFraming(HttpHeaders headers) {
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
