package dev.palisade.kv.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;

/** The response to one request, in either version of HTTP. A future ends with its write. */
public interface Reply {
  /** Comes first. Without a content length, the body is a stream. */
  void begin(HttpResponseStatus status, HttpHeaders headers);

  /** Sends a part of the body at once, as one chunk. */
  ChannelFuture send(ByteBuf part);

  ChannelFuture end(ByteBuf lastPart);

  /** Breaks the response off, unless it is written. In HTTP/1 that ends the connection. */
  void reset();
}
