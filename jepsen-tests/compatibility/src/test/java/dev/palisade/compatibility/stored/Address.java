package dev.palisade.compatibility.stored;

import dev.palisade.cli.local.FreePorts;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** The ports of a node on the loopback address. */
record Address(int node, int peerPort, int clientPort, int etcdPort) {
  static final String HOST = "127.0.0.1";

  /** Three ports that are free now. */
  static Address free(int node) throws IOException {
    List<Integer> ports = FreePorts.choose(3, new Random());
    return new Address(node, ports.get(0), ports.get(1), ports.get(2));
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
