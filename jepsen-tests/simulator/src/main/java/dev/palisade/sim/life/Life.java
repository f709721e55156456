package dev.palisade.sim.life;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.world.Backup;
import dev.palisade.sim.world.Reactions;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.World;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A cluster with small limits, and what all who work in it share. Not thread-safe. */
public final class Life {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;

  /** About what a place with a short name costs. */
  private static final long PLACE_BYTES = 380;

  private final World world;
  private final Rng rng;
  private final Tally tally = new Tally();
  private final Excuses excuses;
  private final Reference reference;
  private final Disks disks;
  private final boolean enforcesRoles;
  private long names;
  private long earlierLeaders;
  private boolean isOver;

  /**
   * @param plan the faults, which the caller injects
   * @param listener gets the trace as text; null for none
   */
  public Life(long seed, ServerSettings server, Plan plan, @Nullable Consumer<String> listener) {
    rng = Rng.of(seed, "ordinary life");
    world = new World(seed, Settings.ordinary(rng), server, listener);
    world.reactions(Reactions.DEFAULT);
    world.bounds(bounds(rng));
    enforcesRoles = rng.chance(0.7);
    excuses = new Excuses(world.scheduler(), plan);
    reference = new Reference(world.bounds(), tally);
    world.oracles().applied().judgeBy(reference::applied);
    disks = new Disks(world, reference, excuses);
  }

  /** Each leaves room for what well-behaved users need at once. Seeds differ in the scarcest. */
  private static Bounds bounds(Rng rng) {
    return new Bounds(
        rng.pick(List.of(24, 32, 48)),
        8 << 10,
        rng.pick(List.of(16 << 10, 64 << 10)),
        rng.pick(List.of(128, 192)),
        rng.pick(List.of(48, 64)),
        4 << 10,
        rng.pick(List.of(30, 40)),
        32 * PLACE_BYTES,
        1_000);
  }

  public World world() {
    return world;
  }

  public Tally tally() {
    return tally;
  }

  /** The number of terms that had a leader, in all clusters. */
  public long leaders() {
    return earlierLeaders + world.oracles().elections().count();
  }

  /** Nobody begins new work from now on. */
  public void end() {
    isOver = true;
  }

  boolean isOver() {
    return isOver;
  }

  Rng rng() {
    return rng;
  }

  Excuses excuses() {
    return excuses;
  }

  Reference reference() {
    return reference;
  }

  Disks disks() {
    return disks;
  }

  boolean enforcesRoles() {
    return enforcesRoles;
  }

  /** A name that nobody has used. Names do not sort by age, so nothing can rely on that. */
  String newName(String prefix) {
    return prefix + (char) ('a' + rng.below(26)) + ++names;
  }

  long nowNanos() {
    return world.scheduler().nowNanos();
  }

  void after(long nanos, Runnable action) {
    world.scheduler().after(nanos, action);
  }

  /** Begins new work after a random pause with this mean, unless the run is over by then. */
  void sometime(long meanNanos, Runnable work) {
    after(
        rng.around(meanNanos),
        () -> {
          if (!isOver) {
            work.run();
          }
        });
  }

  /** Replaces the cluster by one that starts from this backup. */
  void restore(Backup backup) {
    earlierLeaders = leaders();
    excuses.outage();
    reference.restore(backup);
    backup.restore(world);
    tally.count(Tally.Limit.END_OF_CLUSTER);
  }
}
