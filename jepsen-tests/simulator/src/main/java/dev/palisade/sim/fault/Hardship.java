package dev.palisade.sim.fault;

import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;

/** Conditions that slow a whole cluster down for a whole run, although nothing in it fails. */
public final class Hardship {
  private static final long MILLI = 1_000_000;

  /** By then, the nodes have measured their conditions. */
  public static final long LEARNED_NANOS = 6_000 * MILLI;

  /** Longer than any run. */
  public static final long FOR_EVER_NANOS = Long.MAX_VALUE / 2;

  /** The longest wait of a starved node for a processor. */
  public static final long WAIT_NANOS = 30 * MILLI;

  /** Its longest collection of garbage. */
  public static final long COLLECTION_NANOS = 900 * MILLI;

  private Hardship() {}

  /**
   * Other programs fill the processors: each node waits for one about half of the time, and every
   * few seconds it takes up to 900 ms to collect its garbage.
   */
  public static void starve(World world) {
    for (SimNode node : world.nodes()) {
      Rng rng = Rng.of(world.seed(), "processor of " + node.id());
      share(world, node, rng, world.scheduler().nowNanos() + LEARNED_NANOS / 2);
    }
  }

  private static void share(World world, SimNode node, Rng rng, long collectsNanos) {
    long now = world.scheduler().nowNanos();
    boolean collects = now >= collectsNanos;
    long wait =
        collects ? rng.between(100 * MILLI, COLLECTION_NANOS) : rng.between(MILLI, WAIT_NANOS);
    long next = collects ? now + rng.between(3_000 * MILLI, 12_000 * MILLI) : collectsNanos;
    node.stalls().pause(wait);
    world
        .scheduler()
        .after(wait + rng.between(MILLI, 30 * MILLI), () -> share(world, node, rng, next));
  }

  /** The nodes are in three zones, and a message to another zone takes 150 or 300 ms. */
  public static void spread(World world) {
    long millis = Rng.of(world.seed(), "distance of zones").chance(0.5) ? 150 : 300;
    world.network().zones(3, millis * MILLI);
  }
}
