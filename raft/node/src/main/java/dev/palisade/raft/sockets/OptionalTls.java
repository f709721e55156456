package dev.palisade.raft.sockets;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/** The first handler of a connection to a port with and without TLS. The first byte decides. */
public final class OptionalTls extends ChannelInboundHandlerAdapter {
  /** The type of a handshake's record (RFC 8446, 5.1). No request of HTTP begins with it. */
  private static final byte HANDSHAKE = 22;

  private final Runnable addTls;

  public OptionalTls(Runnable addTls) {
    this.addTls = addTls;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf first = (ByteBuf) message;
    context.pipeline().remove(this);
    if (first.getByte(first.readerIndex()) == HANDSHAKE) {
      addTls.run();
    }
    context.pipeline().fireChannelRead(first);
  }
}
