package dev.palisade.sim.oracle;

import dev.palisade.raft.Eviction;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.List;

/**
 * Checks that an eviction stays on record, and that the fence command stops only nodes whose
 * eviction is committed. No run has so many evictions that one is displaced. Not thread-safe.
 */
public final class LoggedEvictions {
  private List<NodeId> evicted = List.of();

  LoggedEvictions() {}

  /** The next configuration was applied. */
  void applied(Membership now) {
    List<NodeId> next = now.evictions().stream().map(Eviction::node).toList();
    if (!next.containsAll(evicted)) {
      throw new Violation(
          Oracle.EVICTION, "%s were evicted, but %s has forgotten that".formatted(evicted, now));
    }
    evicted = next;
  }

  /** A node calls the fence command. */
  public void fenced(NodeId by, NodeId node) {
    if (!evicted.contains(node)) {
      throw new Violation(
          Oracle.EVICTION, "%s stops %s, whose eviction is not committed".formatted(by, node));
    }
  }
}
