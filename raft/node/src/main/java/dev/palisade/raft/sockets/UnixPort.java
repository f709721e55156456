package dev.palisade.raft.sockets;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.nio.AbstractNioMessageChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Listens on a Unix socket. Netty's class for this is final, so a port could not limit what it
 * accepts.
 */
public class UnixPort extends AbstractNioMessageChannel implements ServerChannel {
  private static final ChannelMetadata METADATA = new ChannelMetadata(false, 16);
  private static final int TYPE_BITS = 0xF000;
  private static final int TYPE_OF_SOCKET = 0xC000;

  private final ChannelConfig config;
  private volatile @Nullable UnixDomainSocketAddress bound;

  @SuppressWarnings("this-escape")
  public UnixPort() {
    super(null, open(), SelectionKey.OP_ACCEPT);
    config =
        new DefaultChannelConfig(this, new ServerChannelRecvByteBufAllocator()) {
          @Override
          protected void autoReadCleared() {
            clearReadPending();
          }
        };
  }

  /** Fails if something other than a socket has this path. */
  public static void requireNoOtherFile(Path file) throws IOException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
        && ((int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS) & TYPE_BITS)
            != TYPE_OF_SOCKET) {
      throw new IOException(file + " exists and is not a socket; remove it or choose another path");
    }
  }

  /** Fails unless a port could listen there now. */
  public static void requireFree(UnixDomainSocketAddress socket) throws IOException {
    try (ServerSocketChannel port = open()) {
      claim(port, socket);
      Files.delete(socket.getPath());
    } catch (IOException e) {
      throw new IOException("cannot listen on %s: %s".formatted(socket, e.getMessage()));
    }
  }

  private static ServerSocketChannel open() {
    try {
      return ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    } catch (IOException e) {
      throw new ChannelException(e);
    }
  }

  @Override
  protected void doBind(SocketAddress address) throws IOException {
    UnixDomainSocketAddress socket = (UnixDomainSocketAddress) address;
    claim(javaChannel(), socket);
    bound = socket;
  }

  /** A killed process leaves its socket behind. */
  private static void claim(ServerSocketChannel port, UnixDomainSocketAddress socket)
      throws IOException {
    requireNoOtherFile(socket.getPath());
    if (Files.exists(socket.getPath()) && isAbandoned(socket)) {
      Files.delete(socket.getPath());
    }
    port.bind(socket, NetUtil.SOMAXCONN);
  }

  private static boolean isAbandoned(UnixDomainSocketAddress socket) throws IOException {
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.configureBlocking(false);
      probe.connect(socket);
      return false;
    } catch (ConnectException refused) {
      return true;
    }
  }

  @Override
  protected int doReadMessages(List<Object> accepted) throws IOException {
    SocketChannel socket = javaChannel().accept();
    if (socket == null) {
      return 0;
    }
    accepted.add(new UnixConnection(this, socket));
    return 1;
  }

  /** The file goes first, while no successor can have replaced it. */
  @Override
  protected void doClose() throws IOException {
    UnixDomainSocketAddress socket = bound;
    bound = null;
    try (var _ = javaChannel()) {
      if (socket != null) {
        Files.deleteIfExists(socket.getPath());
      }
    }
  }

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }

  @Override
  public boolean isActive() {
    return bound != null;
  }

  @Override
  protected ServerSocketChannel javaChannel() {
    return (ServerSocketChannel) super.javaChannel();
  }

  @Override
  protected @Nullable SocketAddress localAddress0() {
    return bound;
  }

  @Override
  protected @Nullable SocketAddress remoteAddress0() {
    return null;
  }

  @Override
  protected boolean doWriteMessage(Object message, ChannelOutboundBuffer out) {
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
