package dev.palisade.cli.storm;

import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.harness.cluster.Libraries;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.fault.PartialFault;
import dev.palisade.harness.net.Address;
import dev.palisade.harness.palisade.PalisadeSystem;
import dev.palisade.tls.issue.CertificateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Palisade nodes for trials of one partial fault. For {@link PartialFault#TLS} they use
 * certificates, and for {@link PartialFault#DNS} they dial each other by name; one node at a time
 * can start with a foreign certificate, or without the names. Thread-safe.
 */
final class BreakableNodes implements ForwardingSystem, PartialFault.Configuration, AutoCloseable {
  private static final int NODES = 3;
  private static final String LOOPBACK = "127.0.0.1";

  private final PartialFault fault;
  private final TemporaryFolder folder;
  private final PalisadeSystem system;
  private final SystemUnderTest linked;
  private final Set<Integer> broken = ConcurrentHashMap.newKeySet();

  BreakableNodes(PartialFault fault) throws IOException {
    this.fault = fault;
    folder = new TemporaryFolder();
    long clusterId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    for (String variant : List.of("right", "wrong")) {
      CertificateFolder certificates =
          new CertificateFolder(folder.path().resolve(variant), Duration.ofDays(1));
      certificates.create(clusterId);
      certificates.issueClient("admin");
      StringBuilder hosts = new StringBuilder(LOOPBACK + " localhost\n");
      for (int node = 1; node <= NODES; node++) {
        certificates.issueNode(node, List.of(LOOPBACK));
        hosts.append(variant.equals("right") ? LOOPBACK + " " + hostOf(node) + "\n" : "");
      }
      Files.writeString(folder.path().resolve(variant).resolve("hosts"), hosts);
    }
    // Handshakes are too slow without the optimizing compiler.
    List<String> server =
        fault == PartialFault.TLS
            ? PalisadeStormTarget.server()
            : PalisadeStormTarget.lightServer();
    system = new PalisadeSystem(server, clusterId, Map.of(), this::asClient);
    // A proxy makes round trips longer, and would resolve the names in place of the nodes.
    linked = fault.impairsLinks() ? system : new DirectLinks(system);
  }

  /** Gives a client what it needs to be accepted. */
  PalisadeClientBuilder asClient(PalisadeClientBuilder client) {
    return fault == PartialFault.TLS
        ? client.tls(folder.path().resolve("right/client-admin"))
        : client;
  }

  @Override
  public void setBroken(int node, boolean isBroken) {
    if (isBroken) {
      broken.add(node);
    } else {
      broken.remove(node);
    }
  }

  @Override
  public SystemUnderTest system() {
    return system;
  }

  @Override
  public Optional<String> unavailableReason() {
    return fault.preloads().stream()
        .flatMap(each -> Libraries.unavailableReason(each).stream())
        .findFirst();
  }

  @Override
  public List<String> command(NodePlan node, List<NodePlan> all) {
    boolean isNamed = fault == PartialFault.DNS;
    List<String> line =
        new ArrayList<>(
            linked.command(node, isNamed ? all.stream().map(BreakableNodes::named).toList() : all));
    line.add("--listen-peers=" + node.peerBind());
    if (fault == PartialFault.TLS) {
      line.add("--tls=" + variantOf(node).resolve("node-" + node.number()));
    }
    return line;
  }

  @Override
  public Map<String, String> environment(NodePlan node) {
    Map<String, String> variables = new TreeMap<>(linked.environment(node));
    if (fault == PartialFault.DNS) {
      variables.put("JDK_JAVA_OPTIONS", "-Djdk.net.hosts.file=" + variantOf(node).resolve("hosts"));
    }
    return variables;
  }

  private Path variantOf(NodePlan node) {
    return folder.path().resolve(broken.contains(node.number()) ? "wrong" : "right");
  }

  private static NodePlan named(NodePlan node) {
    Address peers = new Address(hostOf(node.number()), node.peerBind().port());
    return new NodePlan(
        node.number(), 0, node.directory(), node.client(), peers, Map.of(), Optional.empty());
  }

  private static String hostOf(int node) {
    return "n" + node + ".palisade.test";
  }

  @Override
  public void close() {
    system.close();
    folder.close();
  }
}
