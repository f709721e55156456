package dev.palisade.kv.etcd.gateway;

import dev.palisade.kv.etcd.call.LongMessageCall;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.function.LongConsumer;

/**
 * Writes to the streams of a connection of HTTP/2 past gRPC, under Netty's flow control. Only for
 * the thread of its connection, and not while Netty reads frames: a flush can close streams.
 *
 * @param leaving gets each change of the bytes that wait for the connection as a whole
 */
public record Http2Output(Http2ConnectionHandler grpc, LongConsumer leaving) {
  /** The id of the stream that the client has opened last. */
  public int newestStream() {
    return grpc.connection().remote().lastStreamCreated();
  }

  public ByteBuf buffer(int bytes) {
    return channel().alloc().ioBuffer(bytes);
  }

  /** Takes the buffer. The future ends when the socket has the bytes. */
  public ChannelFuture write(int id, ByteBuf data) {
    ChannelHandlerContext channel = channel();
    ChannelFuture write =
        grpc.encoder().writeData(channel, id, data, 0, false, channel.newPromise());
    channel.channel().flush();
    return write;
  }

  /** Ends a stream that is still open, and frees what waits for it. */
  public void reset(int id) {
    Http2Stream stream = grpc.connection().stream(id);
    if (stream == null) {
      return;
    }
    ChannelHandlerContext channel = channel();
    // Not CANCEL, after which etcd's client gives its watches up.
    var unused =
        grpc.resetStream(channel, id, Http2Error.INTERNAL_ERROR.code(), channel.newPromise());
    stream.close(); // Netty would wait until the socket has taken the reset.
    // What has left the stream stays with the connection, which is closed if it never moves.
    leaving.accept(LongMessageCall.WRITE_BYTES);
    channel
        .write(Unpooled.EMPTY_BUFFER)
        .addListener(_ -> leaving.accept(-LongMessageCall.WRITE_BYTES));
    channel.channel().flush();
  }

  private ChannelHandlerContext channel() {
    return grpc.encoder().flowController().channelHandlerContext();
  }
}
