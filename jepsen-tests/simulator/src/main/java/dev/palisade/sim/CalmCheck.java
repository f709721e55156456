package dev.palisade.sim;

import dev.palisade.raft.detect.Health;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;

/** Checks that a slow cluster without faults keeps its leader, and accuses nobody. */
final class CalmCheck {
  private static final long SECOND = 1_000_000_000L;

  /** The detectors remember ten seconds, and their verdicts last a few more. */
  private static final long FORGOTTEN_NANOS = 20 * SECOND;

  private static final int WATCHED_SECONDS = 30;

  private CalmCheck() {}

  static void run(World world) {
    world.scheduler().runUntil(world.scheduler().nowNanos() + FORGOTTEN_NANOS);
    int elections = world.oracles().elections().count();
    for (int second = 1; second <= WATCHED_SECONDS; second++) {
      requireNoVerdict(world);
      if (second == WATCHED_SECONDS) {
        // As when the machine of all nodes is moved; longer than any timeout.
        world.nodes().forEach(node -> node.stalls().pause(8 * SECOND));
        world.scheduler().runUntil(world.scheduler().nowNanos() + 10 * SECOND);
      }
      world.scheduler().runUntil(world.scheduler().nowNanos() + SECOND);
      if (world.leader() == null || world.oracles().elections().count() != elections) {
        throw new Violation(
            Oracle.CALM, "the leader is lost in second " + second + ", but nothing has failed");
      }
    }
  }

  private static void requireNoVerdict(World world) {
    boolean isWhole = world.survivors().size() == world.settings().nodes();
    for (SimNode node : world.survivors()) {
      Health health = node.health();
      if (isWhole && health != null && !health.verdicts().isEmpty()) {
        throw new Violation(
            Oracle.CALM, node.id() + " says that " + health.verdicts().getFirst().sentence());
      }
    }
  }
}
