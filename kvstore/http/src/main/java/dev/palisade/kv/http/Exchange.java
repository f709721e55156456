package dev.palisade.kv.http;

import io.netty.buffer.ByteBuf;

/** Takes what follows the head of a request. By default it drops it. */
public interface Exchange {
  /** For a request that its head alone has decided. */
  Exchange ANSWERED = new Exchange() {};

  /** The caller keeps the buffer. */
  default void received(ByteBuf part) {}

  default void requestEnded() {}

  /** Nothing more can be sent to the client. */
  default void clientLeft() {}
}
