package dev.palisade.cli.storm;

import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.cluster.SystemUnderTest;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A system whose nodes connect to each other without the proxies of the harness. These run in the
 * process of the clients, so a storm of clients would delay the heartbeats there.
 */
record DirectLinks(SystemUnderTest system) implements ForwardingSystem {
  private static NodePlan direct(NodePlan node) {
    return new NodePlan(
        node.number(),
        node.generation(),
        node.directory(),
        node.client(),
        node.peerBind(),
        Map.of(),
        Optional.empty());
  }

  @Override
  public Optional<String> unavailableReason() {
    return system.unavailableReason();
  }

  @Override
  public List<String> command(NodePlan node, List<NodePlan> all) {
    return system.command(direct(node), all);
  }

  @Override
  public Map<String, String> environment(NodePlan node) {
    return system.environment(direct(node));
  }
}
