package dev.palisade.cli.detect;

import dev.palisade.cli.rig.Certificates;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.fault.PartialFault;
import dev.palisade.harness.net.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Palisade nodes for trials of one partial fault. For {@link PartialFault#TLS} they use
 * certificates, and for {@link PartialFault#DNS} they dial each other by name; one node at a time
 * can start with a foreign certificate, or without the names. Thread-safe.
 */
final class BreakableNodes implements PartialFault.Configuration {
  private static final String LOCALHOST = "127.0.0.1 localhost";

  private final Set<Integer> broken = ConcurrentHashMap.newKeySet();

  /**
   * The nodes for a fault.
   *
   * @param folder receives their certificates or names
   */
  ClusterSetup setup(PartialFault fault, Path folder) throws IOException {
    ClusterSetup setup =
        switch (fault) {
          case TLS -> withCertificates(folder);
          case DNS -> withNames(folder);
          default -> ClusterSetup.palisade(Map.of()).light();
        };
    // A proxy would resolve the names in place of the nodes.
    return (fault.impairsLinks() ? setup.proxied() : setup).preloads(fault.preloads());
  }

  /** Not light: handshakes are too slow without the optimizing compiler. */
  private ClusterSetup withCertificates(Path folder) throws IOException {
    Certificates right = Certificates.issue(folder.resolve("right"));
    Certificates wrong = Certificates.issue(folder.resolve("wrong"), right.clusterId());
    return ClusterSetup.palisade(Map.of(), right)
        .flags(node -> (isBroken(node) ? wrong : right).flags(node));
  }

  private ClusterSetup withNames(Path folder) throws IOException {
    List<String> hosts = new ArrayList<>(List.of(LOCALHOST));
    IntStream.rangeClosed(1, 3).forEach(node -> hosts.add("127.0.0.1 " + hostOf(node)));
    Path right = Files.write(folder.resolve("right-hosts"), hosts);
    Path wrong = Files.write(folder.resolve("wrong-hosts"), List.of(LOCALHOST));
    return ClusterSetup.palisade(Map.of())
        .light()
        .peers(BreakableNodes::named)
        .flags(node -> List.of("--listen-peers=" + node.peerBind()))
        .variables(
            node ->
                Map.of(
                    "JDK_JAVA_OPTIONS",
                    "-Djdk.net.hosts.file=" + (isBroken(node) ? wrong : right)));
  }

  @Override
  public void setBroken(int node, boolean isBroken) {
    if (isBroken) {
      broken.add(node);
    } else {
      broken.remove(node);
    }
  }

  private boolean isBroken(NodePlan node) {
    return broken.contains(node.number());
  }

  private static NodePlan named(NodePlan node) {
    Address peers = new Address(hostOf(node.number()), node.peerBind().port());
    return new NodePlan(
        node.number(), 0, node.directory(), node.client(), peers, Map.of(), Optional.empty());
  }

  private static String hostOf(int node) {
    return "n" + node + ".palisade.test";
  }
}
