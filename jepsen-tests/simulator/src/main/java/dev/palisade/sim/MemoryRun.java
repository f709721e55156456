package dev.palisade.sim;

import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.sim.fault.FaultInjector;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.memory.Crowd;
import dev.palisade.sim.memory.MemoryOracle;
import dev.palisade.sim.memory.SmallNode;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.Reactions;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run in which a crowd calls small nodes, while parts of those are slow or hang. Its calls must
 * stay within the memory plan. Afterwards they must free all room, and succeed. Not thread-safe.
 */
final class MemoryRun {
  private static final long MILLI = 1_000_000;

  private final Scenario scenario;
  private final Plan plan;
  private final Rng rng;
  private final World world;
  private final Crowd crowd;
  private final FaultInjector faults;
  private final Phases phases;

  MemoryRun(Scenario scenario, Plan plan, @Nullable Consumer<String> listener) {
    this.scenario = scenario;
    this.plan = plan;
    rng = Rng.of(scenario.seed(), "small nodes");
    int nodes = rng.pick(List.of(1, 3, 3));
    world = new World(scenario.seed(), SmallNode.cluster(nodes), scenario.settings(), listener);
    world.reactions(Reactions.DEFAULT);
    // The naive model is too slow for so many leases. Replicas are still compared with each other.
    world.oracles().applied().judgeBy((_, _) -> {});
    for (SimNode node : world.nodes()) {
      node.hardware().sizes(StateSizes.STANDARD, SmallNode.PIECE_BYTES, SmallNode::edge);
    }
    crowd = new Crowd(world);
    faults = new FaultInjector(world, plan, (_, _) -> {});
    phases = new Phases(world);
  }

  RunReport run() {
    RunReport.Failure failure = phases.failureOf(this::live);
    return RunReport.of(scenario, failure, world, crowd.served(), 0, faults.injected());
  }

  private void live() {
    world.nodes().forEach(SimNode::join);
    phases.await(
        "a leader at the newest feature level",
        () ->
            world.leader() != null
                && world.oracles().applied().featureLevel() == FeatureLevel.newest());
    crowd.fill(Objects.requireNonNull(world.leader()));
    phases.await("the leases and keys of the crowd", crowd::isFilled);
    MemoryOracle oracle = new MemoryOracle(world, crowd);
    oracle.begin();
    slowDown();
    crowd.begin(plan.chaosNanos(), oracle);
    faults.begin();
    world.scheduler().runUntil(plan.chaosNanos());
    faults.end();
    world.nodes().forEach(node -> node.hardware().longSyncs(0));
    crowd.callOnceMore();
    phases.await(Oracle.PROGRESS, crowd::describeUnserved);
    phases.await(Oracle.DRAINING, this::describeTakenRoom);
    phases.awaitEqualStates();
  }

  /** Slow syncs on some nodes or on all, and appliers and disks that hang for a while. */
  private void slowDown() {
    long syncNanos = rng.pick(List.of(0, 500, 1_500, 3_000, 3_000, 6_000)) * MILLI;
    double share = rng.pick(List.of(0.4, 1.0));
    for (SimNode node : world.nodes()) {
      if (rng.chance(share)) {
        world.trace().note("syncs of " + node.id() + " take " + syncNanos / MILLI + " ms");
        node.hardware().longSyncs(syncNanos);
      }
      if (rng.chance(0.3)) {
        long hangNanos = rng.between(1_000, 8_000) * MILLI;
        long atNanos = rng.between(0, plan.chaosNanos() - hangNanos);
        world.scheduler().at(atNanos, () -> node.stalls().holdApplier(hangNanos));
      }
      if (rng.chance(0.2)) {
        long hangNanos = rng.between(1_000, 14_000) * MILLI;
        long atNanos = rng.between(0, plan.chaosNanos() - hangNanos);
        world.scheduler().at(atNanos, () -> node.hardware().stallDisk(hangNanos));
      }
    }
  }

  private String describeTakenRoom() {
    for (SimNode node : world.nodes()) {
      if (node.edge() instanceof ProcessEdge edge
          && edge.figures().operationBytes().used() + edge.figures().answerBytes().used() > 0) {
        return node.id() + " has no calls, but " + edge.figures();
      }
    }
    return "";
  }
}
