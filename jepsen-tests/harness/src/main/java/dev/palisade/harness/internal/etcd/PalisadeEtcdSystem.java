package dev.palisade.harness.internal.etcd;

import dev.palisade.harness.cluster.Attacks;
import dev.palisade.harness.cluster.ClientTls;
import dev.palisade.harness.cluster.Membership;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.cluster.NodeView;
import dev.palisade.harness.cluster.SplitBrainRule;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.internal.palisade.PalisadeSystem;
import dev.palisade.harness.net.Address;
import dev.palisade.harness.net.PortRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Palisade servers that each have an etcd port. Thread-safe; close it after the cluster. */
final class PalisadeEtcdSystem implements SystemUnderTest, AutoCloseable {
  private final PalisadeSystem servers;
  private final Map<Integer, Integer> ports = new HashMap<>();
  private @Nullable PortRange range;

  PalisadeEtcdSystem(PalisadeSystem servers) {
    this.servers = servers;
  }

  /** The same in all lives of a node. */
  @Override
  public synchronized Address etcdAddress(NodePlan node) {
    return new Address(node.client().host(), ports.computeIfAbsent(node.number(), _ -> freePort()));
  }

  private int freePort() {
    if (range == null) {
      range = PortRange.claim(new SplittableRandom());
    }
    return range.choose(1).getFirst();
  }

  /** The other rules need to know which node led for an answer. */
  @Override
  public Set<SplitBrainRule> splitBrainRules() {
    return Set.of(
        SplitBrainRule.LEADER_STEPS_DOWN,
        SplitBrainRule.ISOLATED_NODE_KEEPS_TERM,
        SplitBrainRule.LEADER_HAS_COMMITTED_ENTRIES);
  }

  @Override
  public String name() {
    return "palisade-etcd";
  }

  @Override
  public Optional<String> unavailableReason() {
    return servers.unavailableReason();
  }

  @Override
  public List<String> command(NodePlan node, List<NodePlan> all) {
    List<String> line = new ArrayList<>(servers.command(node, all));
    line.add("--listen-etcd=" + etcdAddress(node));
    return line;
  }

  @Override
  public Map<String, String> environment(NodePlan node) {
    return servers.environment(node);
  }

  @Override
  public NodeView observe(NodePlan node) {
    return servers.observe(node);
  }

  @Override
  public boolean ready(NodePlan node) {
    return servers.ready(node);
  }

  @Override
  public Optional<Membership> membership() {
    return servers.membership();
  }

  @Override
  public Optional<Attacks> attacks() {
    return servers.attacks();
  }

  @Override
  public ClientTls clientTls(NodePlan any) {
    return servers.clientTls(any);
  }

  @Override
  public Optional<String> verifyBackup(List<NodePlan> all) {
    return servers.verifyBackup(all);
  }

  @Override
  public Path logDirectory(NodePlan node) {
    return servers.logDirectory(node);
  }

  @Override
  public Path stateDirectory(NodePlan node) {
    return servers.stateDirectory(node);
  }

  @Override
  public synchronized void close() {
    servers.close();
    if (range != null) {
      range.close();
    }
  }
}
