package dev.palisade.test;

import dev.palisade.client.PalisadeClientBuilder;

/**
 * The network between some clients and all nodes, which a test can cut. It lasts as long as its
 * cluster. Thread-safe.
 */
public final class ClientLink {
  private final SteeredProcess process;
  private final String port;

  ClientLink(SteeredProcess process) {
    this.process = process;
    port = process.order("link");
  }

  /** Lets a client reach the nodes only through this link. */
  public PalisadeClientBuilder connect(PalisadeClientBuilder client) {
    return client.httpProxy("127.0.0.1:" + port);
  }

  /** Lets nothing pass until {@link TestCluster#heal}. The clients get no error, only silence. */
  public void cut() {
    process.order("cut-link", port);
  }
}
