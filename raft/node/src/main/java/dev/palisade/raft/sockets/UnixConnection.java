package dev.palisade.raft.sockets;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.FileRegion;
import io.netty.channel.nio.AbstractNioByteChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A connection that a {@link UnixPort} has accepted. Its client has no address, but ports find a
 * connection and its certificate by the address, so each gets a number.
 */
public class UnixConnection extends AbstractNioByteChannel {
  private static final AtomicLong NUMBERS = new AtomicLong();

  private final SocketAddress remote =
      UnixDomainSocketAddress.of("unix:" + NUMBERS.incrementAndGet());
  private final SocketAddress local;
  private final ChannelConfig config;

  @SuppressWarnings("this-escape")
  public UnixConnection(UnixPort port, SocketChannel socket) {
    super(port, socket);
    local = port.localAddress();
    config =
        new DefaultChannelConfig(this) {
          /** gRPC asks for TCP's keep-alive, and Netty would warn at each connection. */
          @Override
          public <T> boolean setOption(ChannelOption<T> option, T value) {
            return option.equals(ChannelOption.SO_KEEPALIVE) || super.setOption(option, value);
          }

          @Override
          protected void autoReadCleared() {
            clearReadPending();
          }
        };
  }

  @Override
  protected int doReadBytes(ByteBuf into) throws IOException {
    return into.writeBytes(javaChannel(), into.writableBytes());
  }

  @Override
  protected int doWriteBytes(ByteBuf from) throws IOException {
    return from.readBytes(javaChannel(), from.readableBytes());
  }

  @Override
  protected long doWriteFileRegion(FileRegion region) throws IOException {
    return region.transferTo(javaChannel(), region.transferred());
  }

  @Override
  protected void doClose() throws IOException {
    javaChannel().close();
  }

  @Override
  protected ChannelFuture shutdownInput() {
    return close();
  }

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public boolean isActive() {
    return isOpen();
  }

  @Override
  protected SocketChannel javaChannel() {
    return (SocketChannel) super.javaChannel();
  }

  @Override
  protected SocketAddress localAddress0() {
    return local;
  }

  @Override
  protected SocketAddress remoteAddress0() {
    return remote;
  }

  @Override
  protected void doBind(SocketAddress address) {
    throw new UnsupportedOperationException();
  }

  @Override
  protected boolean doConnect(SocketAddress remote, SocketAddress local) {
    throw new UnsupportedOperationException();
  }

  @Override
  protected void doFinishConnect() {
    throw new UnsupportedOperationException();
  }

  @Override
  protected void doDisconnect() throws Exception {
    doClose();
  }
}
