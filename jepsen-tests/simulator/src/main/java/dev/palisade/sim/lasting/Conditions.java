package dev.palisade.sim.lasting;

import dev.palisade.kv.edge.admission.DiskBudget;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.admission.StateBudget;
import dev.palisade.sim.fault.FaultInjector;
import dev.palisade.sim.fault.Hardship;
import dev.palisade.sim.world.CostModel;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/**
 * What lasts in a run, beside the faults that have not ended. Each seed draws a few of them.
 *
 * @param disks how much longer a sync takes
 * @param processors how late each turn of a process begins
 * @param isStarved see {@link Hardship#starve}
 * @param roundTripNanos between any two nodes
 * @param loss the share of the messages between nodes that are lost
 * @param minority what else happens to the nodes outside of the majority
 * @param diskBytes the size of each disk
 * @param freeBytes what the files of other programs leave of it
 */
public record Conditions(
    int nodes,
    Slow disks,
    Slow processors,
    boolean isStarved,
    long roundTripNanos,
    double loss,
    Minority minority,
    long diskBytes,
    long freeBytes,
    HeavyLoad load) {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;
  private static final long GIB = 1L << 30;

  /** Which nodes are slow. */
  enum Where {
    LEADER,
    ANY_NODE,
    ALL
  }

  /** A delay, which is 0 if no node is slow. */
  record Slow(Where where, long nanos) {
    static Slow draw(Rng rng, double chance, List<Integer> millis) {
      Where where = rng.pick(List.of(Where.LEADER, Where.ANY_NODE, Where.ALL, Where.ALL));
      return new Slow(where, rng.chance(chance) ? rng.pick(millis) * MILLI : 0);
    }

    List<SimNode> nodesOf(World world, Rng rng) {
      SimNode one =
          where == Where.LEADER && world.leader() instanceof SimNode leader
              ? leader
              : rng.pick(world.nodes());
      return nanos == 0 ? List.of() : where == Where.ALL ? world.nodes() : List.of(one);
    }
  }

  /** Faults that rarely happen to be there when all faults begin to last. */
  enum Minority {
    AS_IT_IS,
    PARTLY_CUT_OFF,
    DISKS_HANG,
    DISKS_FULL
  }

  /** Fixed timeouts are an operator's promise of sound links and of free processors. */
  public static Conditions draw(long seed, ServerSettings settings) {
    Rng rng = Rng.of(seed, "conditions");
    boolean adapts = settings.timeouts().adapt() && settings.runsDetectors();
    Slow disks = Slow.draw(rng, 0.45, List.of(20, 150, 500, 500, 1_300, 2_700, 3_000));
    long diskBytes = rng.pick(List.of(20, 200, 4_000)) * GIB;
    return new Conditions(
        rng.pick(List.of(1, 3, 3, 3, 5)),
        disks,
        Slow.draw(rng, 0.15, List.of(2, 10, adapts ? 40 : 10)),
        rng.chance(0.08) && adapts,
        rng.chance(0.25) ? rng.pick(List.of(50, 400)) * MILLI : 0,
        rng.chance(0.1) && adapts ? 0.1 : 0,
        rng.chance(0.5)
            ? Minority.AS_IT_IS
            : rng.pick(List.of(Minority.PARTLY_CUT_OFF, Minority.DISKS_HANG, Minority.DISKS_FULL)),
        diskBytes,
        rng.chance(0.15) ? Math.max(5 * GIB, diskBytes / 100 * rng.below(20)) : diskBytes,
        HeavyLoad.draw(Rng.of(seed, "heavy load"), disks.nanos() >= SECOND / 2));
  }

  /**
   * Picks a majority, lets the other faults last, and begins the conditions. Returns the majority.
   */
  public List<SimNode> impose(World world, FaultInjector faults) {
    Rng rng = Rng.of(world.seed(), "majority");
    List<SimNode> majority = new ArrayList<>(world.nodes());
    while (majority.size() > nodes / 2 + 1) {
      afflict(world, majority.remove(rng.below(majority.size())), rng);
    }
    faults.freeze(majority);
    world.trace().remark(this::toString);
    disks.nodesOf(world, rng).forEach(node -> node.hardware().longSyncs(disks.nanos));
    processors.nodesOf(world, rng).forEach(node -> node.hardware().slowProcess(processors.nanos));
    if (isStarved) {
      Hardship.starve(world);
    }
    for (SimNode from : world.nodes()) {
      world
          .nodes()
          .forEach(to -> world.network().impair(from.id(), to.id(), loss, roundTripNanos / 2));
    }
    world.costs(new CostModel(30_000, 0, 0, 0, load.costs()));
    measureDisks(world, majority);
    return majority;
  }

  private void afflict(World world, SimNode node, Rng rng) {
    if (minority == Minority.DISKS_HANG) {
      node.hardware().stallDisk(Hardship.FOR_EVER_NANOS);
    }
    for (SimNode other : world.nodes()) {
      if (minority == Minority.PARTLY_CUT_OFF && other != node && rng.chance(0.5)) {
        world.trace().note(node.id() + " is cut off from " + other.id());
        world.network().cut(node.id(), other.id());
        world.network().cut(other.id(), node.id());
      }
    }
  }

  boolean hasRoom(SimNode node, List<SimNode> majority) {
    return minority != Minority.DISKS_FULL || majority.contains(node);
  }

  /** As often as a server does. No run stores more than this state. */
  private void measureDisks(World world, List<SimNode> majority) {
    long stateBytes = 64 << 20;
    for (SimNode node : world.nodes()) {
      long free = hasRoom(node, majority) ? freeBytes - stateBytes : stateBytes;
      DiskBudget disk = new DiskBudget(diskBytes, free, 64 << 20, stateBytes, 0);
      if (node.edge() instanceof ProcessEdge edge) {
        node.deliver(
            () -> {
              edge.space().observe(new Space.Measurement(disk, StateBudget.NONE));
              edge.compareSpace();
            });
      }
    }
    world.scheduler().after(SECOND / 2, () -> measureDisks(world, majority));
  }
}
