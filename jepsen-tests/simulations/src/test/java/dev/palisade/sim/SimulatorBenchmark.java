package dev.palisade.sim;

import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.SimClient;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import org.junit.jupiter.api.Test;

/**
 * Measures simulated time against the processor time of the simulating thread, in the clusters of
 * the first seeds and without faults. Run by {@code -Dtest=SimulatorBenchmark}, never with the
 * other tests.
 */
class SimulatorBenchmark {
  private static final long SECOND = 1_000_000_000L;
  private static final long RUN_NANOS = 120 * SECOND;
  private static final long THINK_NANOS = 3 * SECOND / 10;
  private static final int SEEDS = 40;

  /** The first rounds warm the JVM up. */
  private static final int ROUNDS = 4;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  @Test
  void measure() {
    for (int round = 1; round <= ROUNDS; round++) {
      measure(round, 0);
      measure(round, 3);
    }
  }

  private static void measure(int round, int clients) {
    long events = 0;
    long began = THREADS.getCurrentThreadCpuTime();
    for (long seed = 1; seed <= SEEDS; seed++) {
      World world =
          new World(seed, Settings.of(Rng.of(seed, "speed"), 0, 0), ServerSettings.DEFAULT, null);
      world.membership().voters().stream().map(world::node).forEach(SimNode::join);
      for (int i = 1; i <= clients; i++) {
        new SimClient(world, i, THINK_NANOS, new OutcomeCounts()).start(1);
      }
      world.scheduler().runUntil(RUN_NANOS);
      events += world.scheduler().ran();
    }
    double nanos = THREADS.getCurrentThreadCpuTime() - began;
    System.out.printf(
        "round %d, %d clients: %,.0f times real time, %,d events a simulated second, %,.0f ns each%n",
        round,
        clients,
        SEEDS * RUN_NANOS / nanos,
        events / (SEEDS * RUN_NANOS / SECOND),
        nanos / events);
  }
}
