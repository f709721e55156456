package dev.palisade.kv.internals;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalWriteBufferingAndExceptionHandlerUtils;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.AsciiString;
import java.util.function.Function;

/** A connection that gRPC has accepted, and does not serve yet. Only for its thread. */
public final class Negotiation {
  private final GrpcHttp2ConnectionHandler grpc;

  private Negotiation(GrpcHttp2ConnectionHandler grpc) {
    this.grpc = grpc;
  }

  /** Gives each new connection of this server a first handler, which decides who serves it. */
  public static void takeOver(
      NettyServerBuilder server, Function<Negotiation, ChannelHandler> first) {
    server.protocolNegotiator(new Negotiator(first));
  }

  public Http2ConnectionHandler http2() {
    return grpc;
  }

  /** Replaces the first handler by gRPC's. */
  public void giveToGrpc(ChannelHandlerContext first, Attributes attributes) {
    first.pipeline().addAfter(first.name(), null, grpc);
    grpc.handleProtocolNegotiationCompleted(attributes, null);
    first.pipeline().remove(first.handler());
  }

  /** Replaces the first handler by these. */
  public void keepFromGrpc(ChannelHandlerContext first, ChannelHandler... handlers) {
    grpc.notifyUnused();
    first.pipeline().addLast(handlers);
    InternalWriteBufferingAndExceptionHandlerUtils.writeBufferingAndRemove(first.channel());
    first.pipeline().remove(first.handler());
  }

  private record Negotiator(Function<Negotiation, ChannelHandler> first)
      implements InternalProtocolNegotiator.ProtocolNegotiator {
    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
      return first.apply(new Negotiation(grpc));
    }

    @Override
    public AsciiString scheme() {
      return AsciiString.of("http"); // Only a client uses it.
    }

    @Override
    public void close() {
      // It holds nothing.
    }
  }
}
