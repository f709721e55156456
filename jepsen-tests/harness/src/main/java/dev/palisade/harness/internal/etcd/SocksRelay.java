package dev.palisade.harness.internal.etcd;

import dev.palisade.harness.net.Address;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/**
 * A SOCKS 5 server on the loopback address that forwards each connection of one node to the right
 * proxy. It resolves only the given names. For systems whose nodes must all know a peer by the same
 * address, although each pair of nodes has its own proxy. Thread-safe.
 */
final class SocksRelay implements AutoCloseable {
  private static final int VERSION = 5;
  private static final int CONNECT = 1;
  private static final int DOMAIN_NAME = 3;
  private static final int UNREACHABLE = 4;
  private static final int BUFFER_BYTES = 16 * 1024;

  private final ServerSocket socket;
  private final Map<String, Address> names;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();

  /**
   * Starts listening.
   *
   * @param names the names that may be dialled, with their targets
   */
  SocksRelay(Map<String, Address> names) throws IOException {
    this.names = Map.copyOf(names);
    this.socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().name("socks-" + port()).start(this::accept);
  }

  int port() {
    return socket.getLocalPort();
  }

  private void accept() {
    while (!socket.isClosed()) {
      try {
        Socket dialler = socket.accept();
        open.add(dialler);
        Thread.ofVirtual().name("relay").start(() -> serve(dialler));
      } catch (IOException e) {
        // Closed, or the client disconnected before it was accepted.
      }
    }
    closeAll();
  }

  private void serve(Socket dialler) {
    try (dialler;
        Socket target = new Socket()) {
      open.add(target);
      dialler.setTcpNoDelay(true);
      target.setTcpNoDelay(true);
      if (!socket.isClosed() && handshake(dialler, target)) {
        carry(dialler, target);
      }
      open.remove(target);
    } catch (IOException | InterruptedException broken) {
      // Closing both sides is the only way to report it.
    } finally {
      open.remove(dialler);
    }
  }

  /** RFC 1928: no authentication, CONNECT to a domain name. */
  private boolean handshake(Socket dialler, Socket target) throws IOException {
    DataInputStream in = new DataInputStream(dialler.getInputStream());
    OutputStream out = dialler.getOutputStream();
    if (in.read() != VERSION) {
      return false;
    }
    in.readFully(new byte[in.readUnsignedByte()]);
    out.write(new byte[] {VERSION, 0});
    byte[] request = new byte[4];
    in.readFully(request);
    if (request[1] != CONNECT || request[3] != DOMAIN_NAME) {
      return false;
    }
    byte[] name = new byte[in.readUnsignedByte()];
    in.readFully(name);
    in.readUnsignedShort(); // The port, which the name implies.
    Address address = names.get(new String(name, StandardCharsets.US_ASCII));
    byte[] answer = {VERSION, 0, 0, 1, 0, 0, 0, 0, 0, 0};
    try {
      if (address == null) {
        throw new IOException("unknown name");
      }
      target.connect(new InetSocketAddress(address.host(), address.port()));
    } catch (IOException refused) {
      answer[1] = UNREACHABLE;
      out.write(answer);
      return false;
    }
    out.write(answer);
    return true;
  }

  private static void carry(Socket dialler, Socket target)
      throws IOException, InterruptedException {
    CountDownLatch over = new CountDownLatch(1);
    Thread.ofVirtual().name("relay-answers").start(() -> pump(target, dialler, over));
    Thread.ofVirtual().name("relay-calls").start(() -> pump(dialler, target, over));
    over.await();
    // These protocols never half-close a connection, so the end of one direction ends both.
    dialler.close();
    target.close();
  }

  private static void pump(Socket from, Socket to, CountDownLatch over) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        out.write(buffer, 0, n);
      }
    } catch (IOException closed) {
      // Expected: this is how the connection ends.
    } finally {
      over.countDown();
    }
  }

  private void closeAll() {
    for (Socket each : open) {
      try {
        each.close();
      } catch (IOException closedAlready) {
        // It was about to be closed anyway.
      }
    }
  }

  /** Closes all connections. */
  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException closedAlready) {
      // It was about to be closed anyway.
    }
    closeAll();
  }
}
