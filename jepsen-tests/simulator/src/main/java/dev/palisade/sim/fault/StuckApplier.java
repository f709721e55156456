package dev.palisade.sim.fault;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.replica.Replica;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;

/**
 * The storage engine of a leader hangs until the leader has lost its leadership and regained it.
 * What the engine then decides belongs to an earlier term. Only runs with leases need this fault,
 * so it is not part of a {@link Plan}. Not thread-safe.
 */
public final class StuckApplier {
  private static final long MILLI = 1_000_000;
  private static final long MEAN_GAP_NANOS = 4_000 * MILLI;

  private final World world;
  private final Rng rng;
  private final long untilNanos;

  /** Repeats the fault until {@code untilNanos}. */
  public StuckApplier(World world, long untilNanos) {
    this.world = world;
    this.rng = Rng.of(world.seed(), "stuck applier");
    this.untilNanos = untilNanos;
  }

  public void begin() {
    world.scheduler().after(rng.around(MEAN_GAP_NANOS), this::happen);
  }

  private void happen() {
    if (world.scheduler().nowNanos() >= untilNanos) {
      return;
    }
    SimNode leader = world.leader();
    List<SimNode> others = world.nodes().stream().filter(node -> node != leader).toList();
    if (leader != null && !others.isEmpty()) {
      leader.stalls().holdApplier(rng.between(1_500 * MILLI, 4_000 * MILLI));
      SimNode next = rng.pick(others);
      world.scheduler().after(rng.between(50 * MILLI, 400 * MILLI), () -> transfer(leader, next));
      long back = rng.between(700 * MILLI, 1_400 * MILLI);
      world.scheduler().after(back, () -> transfer(next, leader));
    }
    begin();
  }

  private static void transfer(SimNode from, SimNode to) {
    Replica<Outcome> replica = from.replica();
    if (replica != null && from.leads()) {
      from.deliver(() -> replica.transfer(to.id(), (_, _) -> {}));
    }
  }
}
