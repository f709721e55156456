package dev.palisade.sim.fault;

import dev.palisade.sim.fault.GrayFault.Kind;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes nodes fail partially, usually the leader: one after another, and sometimes two at the same
 * time. In half of the worlds, one node fails all the time, so a failing leader must choose its
 * successor with care. The oracle for evacuations learns which nodes fail. Not thread-safe.
 */
public final class GrayFaults {
  private static final long SECOND = 1_000_000_000L;

  private final World world;
  private final Rng rng;
  private final long untilNanos;

  /** The node that fails all the time; null if there is none. */
  private final @Nullable SimNode weak;

  /** Prepares partial failures that all end before {@code untilNanos}. */
  public GrayFaults(World world, long untilNanos) {
    this.world = world;
    this.rng = Rng.of(world.seed(), "gray faults");
    this.untilNanos = untilNanos;
    weak = rng.chance(0.5) ? rng.pick(world.nodes().subList(0, world.settings().nodes())) : null;
  }

  /** Schedules the first failure long after the start, because a new leader does not hand over. */
  public void begin() {
    world.oracles().trueTime().begin();
    if (weak != null) {
      Kind kind = rng.pick(List.of(Kind.SLOW_DISK, Kind.SLOW_PROCESSOR));
      GrayFault fault = new GrayFault(world, kind, weak, weak.id(), new Rng(rng.next()));
      world.scheduler().after(5 * SECOND, () -> begin(fault, untilNanos - SECOND));
    }
    world.scheduler().after(rng.between(10 * SECOND, 70 * SECOND), this::happen);
  }

  private void happen() {
    long now = world.scheduler().nowNanos();
    long left = untilNanos - now;
    if (left < 2 * SECOND) {
      return;
    }
    SimNode leader = world.leader();
    SimNode node = leader != null && rng.chance(0.7) ? leader : rng.pick(world.nodes());
    if (node == weak) {
      world.scheduler().after(rng.around(5 * SECOND), this::happen);
      return;
    }
    List<SimNode> others = world.nodes().stream().filter(each -> each != node).toList();
    Kind kind = rng.pick(List.of(Kind.values()));
    GrayFault fault = new GrayFault(world, kind, node, rng.pick(others).id(), new Rng(rng.next()));
    long length = Math.min(left - SECOND, rng.between(5 * SECOND, 50 * SECOND));
    begin(fault, now + length);
    long next = rng.chance(0.3) ? rng.between(SECOND, length) : length + rng.around(15 * SECOND);
    world.scheduler().after(next, this::happen);
  }

  private void begin(GrayFault fault, long endNanos) {
    fault.begin();
    if (isPlain(fault.kind())) {
      world.oracles().evacuations().fails(fault.node(), world.scheduler().nowNanos());
    }
    world
        .scheduler()
        .at(
            endNanos,
            () -> {
              fault.end();
              world.oracles().evacuations().works(fault.node());
            });
  }

  /** Whether the detectors must notice this failure within seconds. */
  private static boolean isPlain(Kind kind) {
    return switch (kind) {
      case SLOW_DISK, SLOW_PROCESSOR, LOSSY_NETWORK, CLOCK_AHEAD, CLOCK_STEP -> true;
      default -> false;
    };
  }
}
