package dev.palisade.sim.world;

import dev.palisade.checker.internal.causal.Stamp;
import dev.palisade.raft.NodeId;
import java.util.Arrays;

/**
 * The logical clocks of the nodes, which stamp the messages of the algorithm in a trace. They run
 * only if somebody reads the trace, and change nothing in the run. Not thread-safe.
 */
final class CausalClocks {
  private final Stamp[] nodes;

  CausalClocks(int count) {
    nodes = new Stamp[count];
    Arrays.fill(nodes, Stamp.zero(count));
  }

  /** The stamp of a message that this node sends now. */
  Stamp sent(NodeId from) {
    int node = from.value() - 1;
    nodes[node] = nodes[node].next(node);
    return nodes[node];
  }

  void received(NodeId at, Stamp stamp) {
    int node = at.value() - 1;
    nodes[node] = nodes[node].merge(stamp).next(node);
  }
}
