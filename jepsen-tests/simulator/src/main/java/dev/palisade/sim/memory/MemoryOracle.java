package dev.palisade.sim.memory;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;

/**
 * Keeps {@link Oracle#MEMORY}. It measures all that a process's calls, edge, replica and log keep
 * alive, apart from the state, which has budgets of its own. Not thread-safe.
 */
public final class MemoryOracle {
  private static final long LOOK_NANOS = 250_000_000;
  private static final long FIRST_LOOK_NANOS = 500_000;

  private final World world;
  private final long plannedBytes;

  /** What a node holds without calls: its figures, and the index of its log. */
  private final long idleBytes;

  /** Create it while no call is open. */
  public MemoryOracle(World world, Crowd crowd) {
    this.world = world;
    plannedBytes = SmallNode.plannedBytes(crowd, world.nodes().size());
    idleBytes = world.nodes().stream().mapToLong(MemoryOracle::bytesOf).max().orElse(0);
  }

  /** Checks all nodes now, and from now on. */
  public void begin() {
    look();
    world.scheduler().after(LOOK_NANOS, this::begin);
  }

  /** A burst of calls can be over between two looks. */
  void lookCloselyAt(long burstNanos) {
    for (long nanos = FIRST_LOOK_NANOS; nanos < LOOK_NANOS; nanos *= 2) {
      world.scheduler().at(burstNanos + nanos, this::look);
    }
  }

  private void look() {
    for (SimNode node : world.nodes()) {
      long bytes = bytesOf(node) - idleBytes;
      world.trace().remark(() -> "calls keep " + bytes + " bytes alive on " + node.id());
      if (bytes > plannedBytes) {
        throw new Violation(
            Oracle.MEMORY,
            "calls keep %d bytes alive on %s %s, whose plan has %d bytes for them"
                .formatted(bytes, node.leads() ? "leader" : "follower", node.id(), plannedBytes));
      }
    }
  }

  private static long bytesOf(SimNode node) {
    return node.edge() instanceof ProcessEdge edge
        ? ReachableBytes.of(edge.roots(), MemoryOracle::isOutside)
        : 0;
  }

  /** The simulator's objects stand for the machine, and lead to the other nodes. */
  private static boolean isOutside(Object object) {
    return object instanceof KvStateMachine
        || object instanceof StateView
        || object.getClass().getName().startsWith("dev.palisade.sim.");
  }
}
