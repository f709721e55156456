package dev.palisade.harness.internal.palisade;

import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.internal.tls.issue.CertificateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The CA of one run, in {@code certs} beside the directories of its nodes. */
public final class RunCertificates {
  private static final String CLIENT = "chaos";
  private static final Duration LIFE = Duration.ofDays(365);

  private final CertificateFolder folder;

  public RunCertificates(NodePlan any) {
    folder = new CertificateFolder(any.directory().resolveSibling("certs"), LIFE);
  }

  /** Issues a node's certificate at its first start. The first node also creates the CA. */
  public Path ofNode(NodePlan node, long clusterId, String... furtherHosts) {
    return issue(node, null, clusterId, furtherHosts);
  }

  /** The same with a name in place of the id, unless that is null. */
  Path issue(NodePlan node, @Nullable String name, long clusterId, String... furtherHosts) {
    Path byId = folder.nodeFolder(node.member());
    Path own = name == null ? byId : byId.resolveSibling("node-" + name);
    try {
      if (!folder.exists()) {
        folder.create(clusterId);
        folder.issueClient(CLIENT);
      }
      List<String> hosts =
          Stream.concat(
                  Stream.of(node.client().host(), node.peerBind().host()), Stream.of(furtherHosts))
              .distinct()
              .toList();
      return folder.has(own)
          ? own
          : name == null ? folder.issueNode(node.member(), hosts) : folder.issueMember(name, hosts);
    } catch (IOException e) {
      throw new ClusterException("could not issue " + own + ": " + e.getMessage(), e);
    }
  }

  /** Exists once a node has started. */
  public Path ofClients() {
    return folder.clientFolder(CLIENT);
  }
}
