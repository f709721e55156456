package dev.palisade.harness.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The proxy for all connections that one node dials to another. Thread-safe. */
final class Proxy {
  private final ServerSocket socket;
  private final int targetPort;
  private final LinkState there;
  private final LinkState back;
  private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();

  Proxy(ServerSocket socket, int targetPort, LinkState there, LinkState back) {
    this.socket = socket;
    this.targetPort = targetPort;
    this.there = there;
    this.back = back;
    Thread.ofVirtual().name("proxy-" + socket.getLocalPort()).start(this::accept);
  }

  int port() {
    return socket.getLocalPort();
  }

  int targetPort() {
    return targetPort;
  }

  private void accept() {
    while (!socket.isClosed()) {
      try {
        carry(socket.accept());
      } catch (IOException e) {
        // Closed, or the client disconnected before it was accepted.
      }
    }
  }

  /** Forwards a connection to the target; returns at once. */
  void carry(Socket dialler) {
    ProxiedConnection connection = new ProxiedConnection(dialler, connections::remove);
    connections.add(connection);
    InetSocketAddress target = new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort);
    Thread.ofVirtual().name("carry").start(() -> connection.run(target, there, back));
    if (socket.isClosed()) {
      connection.reset();
    }
  }

  /** Resets all connections; returns how many there were. */
  int reset() {
    List<ProxiedConnection> carried = List.copyOf(connections);
    carried.forEach(ProxiedConnection::reset);
    return carried.size();
  }

  /** Resets the target's side of all connections; returns those connections. */
  List<ProxiedConnection> forgetAtTarget() {
    return List.copyOf(connections).stream().filter(ProxiedConnection::forgetAtTarget).toList();
  }

  void close() {
    PortRange.close(socket);
    reset();
  }
}
