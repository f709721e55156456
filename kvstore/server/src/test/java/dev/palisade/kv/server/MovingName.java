package dev.palisade.kv.server;

import dev.palisade.raft.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** An address that acts like a name: a connection stays with the node to which it first led. */
final class MovingName implements AutoCloseable {
  private final ServerSocket port;
  private final AtomicInteger connections = new AtomicInteger();
  private volatile String target;

  MovingName(String address, String target) throws IOException {
    this.target = target;
    port = new ServerSocket(Endpoint.parse(address).port(), 0, InetAddress.getLoopbackAddress());
    Thread.startVirtualThread(this::accept);
  }

  void leadTo(String next) {
    target = next;
  }

  int connections() {
    return connections.get();
  }

  @Override
  public void close() throws IOException {
    port.close();
  }

  private void accept() {
    while (!port.isClosed()) {
      try {
        Socket caller = port.accept();
        Thread.startVirtualThread(() -> connect(caller));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void connect(Socket caller) {
    try (caller;
        Socket node = new Socket(InetAddress.getLoopbackAddress(), Endpoint.parse(target).port())) {
      connections.incrementAndGet();
      Thread.startVirtualThread(() -> carry(node, caller));
      carry(caller, node);
    } catch (IOException down) {
      // The caller sees its connection end.
    }
  }

  private static void carry(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException ended) {
      // Closing one side ends the other direction too.
    }
  }
}
