package dev.palisade.raft.transport;

import io.grpc.Server;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The servers for peers: one for the addresses with TLS, and one for those without. */
public final class PeerPorts {
  private final List<Server> servers;

  PeerPorts(List<Server> servers) {
    this.servers = servers;
  }

  /** Starts all of them, or none. */
  public void start() throws IOException {
    try {
      for (Server server : servers) {
        server.start();
      }
    } catch (IOException | RuntimeException e) {
      shutdownNow();
      throw e;
    }
  }

  public void shutdownNow() {
    servers.forEach(Server::shutdownNow);
  }

  void awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    for (Server server : servers) {
      server.awaitTermination(timeout, unit);
    }
  }
}
