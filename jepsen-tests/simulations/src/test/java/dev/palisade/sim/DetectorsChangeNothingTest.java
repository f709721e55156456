package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.SimClient;
import dev.palisade.sim.fault.FaultInjector;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.world.Pins;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Detectors only observe: as long as no leader hands over, timeouts are fixed, and no gap waits for
 * the majority's time, a run is the same with and without them.
 */
class DetectorsChangeNothingTest {
  private static final int SEEDS = Integer.getInteger("sim.detected.seeds", 1);

  @Test
  @Tag("long")
  void aRunHasTheSameEventsWithAndWithoutDetectors() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      World without = run(seed, "detectors=0");
      World with = run(seed, "detectors=1");
      assertThat(with.trace().hash()).as("seed %d", seed).isEqualTo(without.trace().hash());
      assertThat(with.oracles().applied().lastIndex())
          .isEqualTo(without.oracles().applied().lastIndex())
          .isPositive();
      assertThat(with.nodes()).anyMatch(node -> node.health() != null);
      assertThat(without.nodes()).allMatch(node -> node.health() == null);
    }
  }

  private static World run(long seed, String detectors) {
    Settings settings =
        Settings.of(Rng.of(seed, "detected"), 0, 0)
            .withDetectors(new DetectorSettings(8, 500, false));
    Pins pins = Pins.parse("max-election-timeout-millis=0," + detectors);
    World world = new World(seed, settings, ServerSettings.draw(seed, pins), null);
    world.trustClocks();
    Plan plan = Plan.of(seed, Profile.NETWORK);
    world.membership().voters().forEach(voter -> world.node(voter).join());
    new SimClient(world, 1, 50_000_000, new OutcomeCounts()).start(2);
    FaultInjector chaos = new FaultInjector(world, plan, (SimNode _, SimNode _) -> {});
    chaos.begin();
    world.scheduler().runUntil(plan.chaosNanos());
    chaos.end();
    world.scheduler().runUntil(plan.chaosNanos() + 5_000_000_000L);
    return world;
  }
}
