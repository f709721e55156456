package dev.palisade.sim.client;

import dev.palisade.client.SimulatedClient;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.ClockReading;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.client.internal.engine.Platform;
import dev.palisade.sim.oracle.Claims;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The process of an application that uses the public locks and elections of the Java client, on a
 * machine that drifts, pauses and sleeps. Not thread-safe.
 */
final class SimApplication implements Platform {
  static final long MILLI = 1_000_000;

  /** Shorter than most outages, so that the client has to repeat calls. */
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final long FAULT_EVERY_MILLIS = 6_000;
  private static final long SESSION_MILLIS = 60_000;

  private final World world;
  private final String name;
  private final Rng rng;
  private final MachineFaults faults;
  private final ClientMachine machine;
  private final SimulatedClient client;
  private long resumedNanos;
  private boolean isStopping;

  SimApplication(World world, int number, OutcomeCounts counts) {
    this.world = world;
    name = "a" + number;
    rng = Rng.of(world.seed(), "application " + number);
    faults = new MachineFaults(world, name, rng, this::resumed);
    machine = faults.machine();
    resumedNanos = machine.nanoTime();
    client =
        new SimulatedClient(connect(SESSION_MILLIS, counts), connect(0, counts), this, TIMEOUT);
    faults.start(FAULT_EVERY_MILLIS);
  }

  private SimEngineThread connect(long sessionMillis, OutcomeCounts counts) {
    List<String> endpoints = world.nodes().stream().map(SimNode::endpoint).toList();
    EngineSettings settings = new EngineSettings(endpoints, 500, 250, sessionMillis);
    return new SimEngineThread(
        new ClientEngine(
            sessionMillis == 0 ? settings.frugal() : settings,
            machine,
            rng::next,
            new PausedStreams(new SimStreams(world, rng, counts), machine)),
        machine);
  }

  private void resumed() {
    resumedNanos = machine.nanoTime();
    claims().check();
  }

  String name() {
    return name;
  }

  Rng rng() {
    return rng;
  }

  SimulatedClient client() {
    return client;
  }

  Claims claims() {
    return world.oracles().applied().claims();
  }

  void note(String what) {
    world.trace().note(name + " " + what);
  }

  /** Ends the run, even from within a callback of a future, which would swallow an exception. */
  void violated(Oracle oracle, String what) {
    callBack(
        () -> {
          throw new Violation(oracle, name + " " + what);
        });
  }

  /** Ends the faults of the machine. The application starts no new work. */
  void stop() {
    isStopping = true;
    faults.stop();
  }

  boolean isStopping() {
    return isStopping;
  }

  Duration anyTtl() {
    return Duration.ofMillis(rng.pick(List.of(300L, 1_000L, 2_500L, 10_000L)));
  }

  /** Whether the process has run without a pause since this value of {@link #nanoTime}. */
  boolean ranSince(long nanos) {
    return resumedNanos - nanos < 0;
  }

  /**
   * What the application believes about a lock that it has just got.
   *
   * @param isHeld what the client answers
   * @param isOver whether the application has released the lock, or was told of its loss
   */
  Claims.Holder holder(BooleanSupplier isHeld, BooleanSupplier isOver) {
    long sinceNanos = nanoTime();
    return () -> {
      if (isOver.getAsBoolean()) {
        return Claims.Belief.OVER;
      }
      if (machine.isStopped()) {
        return Claims.Belief.NOT_RUNNING;
      }
      if (isHeld.getAsBoolean()) {
        return Claims.Belief.HELD;
      }
      // A listener runs in an event of its own.
      boolean isEarly = nanoTime() - Math.max(sinceNanos, resumedNanos) < MILLI;
      return isEarly || faults.delaysNews() ? Claims.Belief.NOT_RUNNING : Claims.Belief.NOT_TOLD;
    };
  }

  @Override
  public long nanoTime() {
    return machine.nanoTime();
  }

  @Override
  public ClockReading clocks() {
    return machine.read();
  }

  @Override
  public long between(long from, long toExclusive) {
    return rng.between(from, toExclusive);
  }

  @Override
  public void after(long millis, Runnable task) {
    machine.schedule(task, millis * MILLI);
  }

  @Override
  public void callBack(Runnable listener) {
    machine.schedule(listener, 0);
  }
}
