package dev.palisade.kv.server.etcd;

import dev.palisade.kv.etcd.gateway.Gateway;
import dev.palisade.kv.etcd.gateway.Visitor;
import dev.palisade.kv.internals.Internals;
import dev.palisade.kv.internals.Negotiation;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.server.port.ClientConnections;
import dev.palisade.kv.server.port.ClientSecurity;
import dev.palisade.kv.server.port.PartialMessages;
import dev.palisade.tls.Handshakes;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.List;

/**
 * Lets one port speak HTTP/1 and HTTP/2, with or without TLS. The first bytes of a connection
 * decide: a client of HTTP/2 begins with a fixed preface.
 */
record ProtocolChoice(
    ClientSecurity security,
    ClientConnections connections,
    PartialMessages partial,
    Gateway gateway,
    StartGate gate) {
  /**
   * Before it hears the server, a client sends only its hello of TLS, or its settings of HTTP/2.
   */
  private static final int MOST_HELD_BYTES = 4 << 10;

  ChannelHandler firstHandler(Negotiation negotiation) {
    return new FirstBytes(negotiation);
  }

  /** Handshakes are costly in a new process, and those of its peers must come first. */
  private void shakeHands(ChannelPipeline pipeline, SslHandler tls) {
    HeldBytes hello = new HeldBytes();
    Handshakes.addFirst(pipeline, hello);
    gate.pass(pipeline.channel(), () -> pipeline.replace(hello, null, tls));
  }

  /** Keeps what arrives for its successor. It goes on reading, to notice a client that gives up. */
  private static final class HeldBytes extends ByteToMessageDecoder {
    @Override
    protected void decode(ChannelHandlerContext channel, ByteBuf held, List<Object> none) {
      if (held.readableBytes() > MOST_HELD_BYTES) {
        Internals.abort(channel.channel());
      }
    }
  }

  private final class FirstBytes extends ByteToMessageDecoder {
    private final Negotiation negotiation;
    private Attributes attributes = Attributes.EMPTY;

    FirstBytes(Negotiation negotiation) {
      this.negotiation = negotiation;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext channel) {
      attributes =
          Attributes.newBuilder()
              .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.channel().localAddress())
              .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.channel().remoteAddress())
              .build();
      security.handshake(channel.alloc()).ifPresent(tls -> shakeHands(channel.pipeline(), tls));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) throws Exception {
      if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        attributes =
            attributes.toBuilder()
                .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession())
                .build();
        security.shookHands(attributes);
      }
      super.userEventTriggered(channel, event);
    }

    /** A failed handshake, or a reset. Bytes that follow it must not be served. */
    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
      Internals.abort(channel.channel());
    }

    @Override
    protected void decode(ChannelHandlerContext channel, ByteBuf first, List<Object> none) {
      ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
      int known = Math.min(first.readableBytes(), preface.readableBytes());
      if (!channel.channel().isActive()) {
        first.skipBytes(first.readableBytes());
      } else if (!ByteBufUtil.equals(first, first.readerIndex(), preface, 0, known)) {
        negotiation.keepFromGrpc(channel, gateway.http1(visitor()));
      } else if (known == preface.readableBytes()) {
        if (first.readableBytes() > MOST_HELD_BYTES && !gate.isOpen()) {
          Internals.abort(channel.channel());
        } else {
          gate.pass(channel.channel(), () -> speakHttp2(channel));
        }
      }
    }

    private void speakHttp2(ChannelHandlerContext channel) {
      gateway.joinHttp2(negotiation.http2(), visitor());
      negotiation.giveToGrpc(channel, attributes);
    }

    private Visitor visitor() {
      ClientConnection connection = connections.of(attributes);
      return new Visitor(
          attributes, bytes -> partial.hold(connection, bytes), connection::holdPartial);
    }
  }
}
