package dev.palisade.harness.internal.palisade;

import dev.palisade.harness.client.Operation;
import dev.palisade.harness.cluster.Cluster;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node to which a request is sent directly.
 *
 * @param node its number
 * @param life the id of its process
 */
record ChosenNode(int node, long life) {
  /**
   * The node at the position that an operation names, modulo the number of nodes; empty if it is
   * down.
   */
  static Optional<ChosenNode> of(Cluster cluster, Operation operation) {
    List<Integer> nodes = cluster.nodes();
    long place = operation.value() instanceof Number number ? number.longValue() : 0;
    int node = nodes.get((int) (place % nodes.size()));
    OptionalLong pid = cluster.pid(node);
    return pid.isPresent() ? Optional.of(new ChosenNode(node, pid.getAsLong())) : Optional.empty();
  }

  /** Whether the same process still runs, so that the answer came from it. */
  boolean lives(Cluster cluster) {
    OptionalLong pid = cluster.pid(node);
    return pid.isPresent() && pid.getAsLong() == life;
  }
}
