package dev.palisade.sim.client;

import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimClock;
import dev.palisade.sim.world.World;
import java.util.List;

/**
 * Makes a {@link ClientMachine}, and pauses it, lets it sleep or sets its clock. Not thread-safe.
 */
final class MachineFaults {
  private static final long MILLI = 1_000_000;
  private static final int MOST_DRIFT_PPM = 500;

  /** A client compares the clocks once a second, and ignores differences of up to a second. */
  private static final long NOTICES_SLEEP_NANOS = 2_200 * MILLI;

  private final World world;
  private final String name;
  private final Rng rng;
  private final ClientMachine machine;

  /**
   * Whether the machine sleeps; otherwise, its wall clock is stepped. It never does both, because a
   * clock that was set back can hide a sleep.
   */
  private final boolean sleeps;

  private long everyMillis;
  private long sleptUntilNanos = -NOTICES_SLEEP_NANOS;
  private boolean stopping;

  /**
   * @param resumed runs first when the process continues
   */
  MachineFaults(World world, String name, Rng rng, Runnable resumed) {
    this.world = world;
    this.name = name;
    this.rng = rng;
    sleeps = rng.chance(0.5);
    long driftPpm = rng.between(-MOST_DRIFT_PPM, MOST_DRIFT_PPM + 1);
    machine =
        new ClientMachine(world.scheduler(), new SimClock(world.scheduler(), driftPpm, 0), resumed);
  }

  ClientMachine machine() {
    return machine;
  }

  /** Causes a fault about this often, until it is stopped. */
  void start(long everyMillis) {
    this.everyMillis = everyMillis;
    disturbLater();
  }

  void stop() {
    stopping = true;
  }

  /** Whether a recent fault explains why the client has not called a listener yet. */
  boolean delaysNews() {
    return machine.isCatchingUp()
        || world.scheduler().nowNanos() - sleptUntilNanos < NOTICES_SLEEP_NANOS;
  }

  private void disturbLater() {
    world.scheduler().after(rng.around(everyMillis * MILLI), this::disturb);
  }

  private void disturb() {
    if (stopping) {
      return;
    }
    long nanos = 1 + rng.around(rng.pick(List.of(100L, 500L, 2_000L)) * MILLI);
    if (rng.chance(0.5)) {
      world.trace().note(name + " is paused");
      machine.pause(nanos);
    } else if (sleeps) {
      world.trace().note(name + " sleeps");
      if (!machine.isStopped()) {
        machine.sleep(nanos);
        sleptUntilNanos = world.scheduler().nowNanos() + nanos;
      }
    } else {
      world.trace().note(name + " has its clock set");
      machine.setClock(rng.chance(0.5) ? nanos / MILLI : -nanos / MILLI);
    }
    disturbLater();
  }
}
