package dev.palisade.internal.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Holds back the first bytes of a connection until its thread has polled the socket once more, and
 * drops them if the client has hung up. A client that gives up leaves its hello in the kernel's
 * queue, and joins the queue again. A port that computed an answer to each such hello could stay
 * behind for ever, and meet only clients that have left.
 */
final class HangUpCheck extends ChannelInboundHandlerAdapter {
  /** One record of TLS. What is longer goes on at once, so that a stranger cannot fill memory. */
  private static final int MOST_HELD_BYTES = 16 << 10;

  private final Queue<ByteBuf> held = new ArrayDeque<>();

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    if (held.isEmpty()) {
      context.executor().execute(() -> passAfterNextPoll(context));
    }
    held.add((ByteBuf) bytes);
    if (held.stream().mapToInt(ByteBuf::readableBytes).sum() > MOST_HELD_BYTES) {
      pass(context);
    }
  }

  /** Netty polls its sockets before it runs what a task has scheduled. */
  private void passAfterNextPoll(ChannelHandlerContext context) {
    var unused = context.executor().schedule(() -> pass(context), 0, TimeUnit.NANOSECONDS);
  }

  private void pass(ChannelHandlerContext context) {
    if (!context.isRemoved() && context.channel().isActive()) {
      while (!held.isEmpty()) {
        context.fireChannelRead(held.remove());
      }
      context.fireChannelReadComplete();
      context.pipeline().remove(this);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    held.forEach(ByteBuf::release);
    held.clear();
  }
}
