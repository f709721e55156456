package dev.palisade.kv.server.etcd;

import dev.palisade.kv.etcd.gateway.Gateway;
import dev.palisade.kv.etcd.gateway.Visitor;
import dev.palisade.kv.internals.Internals;
import dev.palisade.kv.internals.Negotiation;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.server.port.ClientConnections;
import dev.palisade.kv.server.port.ClientSecurity;
import dev.palisade.kv.server.port.PartialMessages;
import io.grpc.Attributes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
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
  /** Before it hears the server, a client of HTTP/2 sends only its settings. */
  private static final int MOST_HELD_BYTES = 4 << 10;

  ChannelHandler firstHandler(Negotiation negotiation) {
    return new FirstBytes(negotiation);
  }

  private final class FirstBytes extends ByteToMessageDecoder {
    private final Negotiation negotiation;
    private Attributes attributes = Attributes.EMPTY;

    FirstBytes(Negotiation negotiation) {
      this.negotiation = negotiation;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext channel) {
      attributes = ClientSecurity.attributesOf(channel.channel());
      // Handshakes are costly in a new process, and those of its peers must come first.
      security.shakeHands(channel.channel(), step -> gate.pass(channel.channel(), step));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) throws Exception {
      if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
        attributes = ClientSecurity.attributesOf(channel.channel());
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
