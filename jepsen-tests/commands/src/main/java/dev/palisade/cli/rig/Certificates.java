package dev.palisade.cli.rig;

import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.internal.tls.issue.CertificateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A new CA, with certificates for three nodes on the loopback address and for one client. */
public record Certificates(Path folder, long clusterId) {
  private static final int NODES = 3;

  /** Issues them for a new cluster. */
  public static Certificates issue(Path folder) throws IOException {
    return issue(folder, ClusterSetup.newClusterId());
  }

  /** Issues them for this cluster. */
  public static Certificates issue(Path folder, long clusterId) throws IOException {
    CertificateFolder certificates = new CertificateFolder(folder, Duration.ofDays(365));
    certificates.create(clusterId);
    certificates.issueClient("admin");
    for (int node = 1; node <= NODES; node++) {
      certificates.issueNode(node, List.of("127.0.0.1"));
    }
    return new Certificates(folder, clusterId);
  }

  /** The flags with which a node shows its certificate. */
  public List<String> flags(NodePlan node) {
    return List.of("--tls=" + folder.resolve("node-" + node.number()));
  }

  PalisadeClientBuilder asClient(PalisadeClientBuilder client) {
    return client.tls(folder.resolve("client-admin"));
  }
}
