package dev.palisade.compatibility.stored;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/** The ports of a node on the loopback address. */
record Address(int node, int peerPort, int clientPort, int etcdPort) {
  static final String HOST = "127.0.0.1";

  /** Three ports that are free now. */
  static Address free(int node) throws IOException {
    InetAddress loopback = InetAddress.ofLiteral(HOST);
    try (ServerSocket peers = new ServerSocket(0, 1, loopback);
        ServerSocket clients = new ServerSocket(0, 1, loopback);
        ServerSocket etcd = new ServerSocket(0, 1, loopback)) {
      return new Address(node, peers.getLocalPort(), clients.getLocalPort(), etcd.getLocalPort());
    }
  }

  /** Under {@code palisade etcd}, one port serves both APIs. */
  Address withOneClientPort() {
    return new Address(node, peerPort, etcdPort, etcdPort);
  }

  String peers() {
    return HOST + ":" + peerPort;
  }

  String clients() {
    return HOST + ":" + clientPort;
  }

  String etcd() {
    return HOST + ":" + etcdPort;
  }

  /** As in the setting {@code members}. */
  String member() {
    return node + "=" + peers() + "," + clients();
  }
}
