package dev.palisade.sim;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.sim.etcd.Messages;
import dev.palisade.sim.etcd.Rpc;
import dev.palisade.sim.fault.FaultInjector;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.lasting.Clients;
import dev.palisade.sim.lasting.Conditions;
import dev.palisade.sim.lasting.HeavyLoad;
import dev.palisade.sim.world.Reactions;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run whose bad conditions never end. After the faults of the plan, only a majority is
 * repaired, and it must serve its clients. Not thread-safe.
 */
final class LastingRun {
  private final Scenario scenario;
  private final Plan plan;
  private final Conditions conditions;
  private final World world;
  private final FaultInjector faults;
  private final Phases phases;
  private final TreeMap<String, Long> served = new TreeMap<>();

  LastingRun(Scenario scenario, Plan plan, @Nullable Consumer<String> listener) {
    this.scenario = scenario;
    this.plan = plan;
    conditions = Conditions.draw(scenario.seed(), scenario.settings());
    Rng rng = Rng.of(scenario.seed(), "settings under lasting conditions");
    Settings sizes = conditions.load().isNone() ? Settings.ordinary(rng) : Settings.steady();
    DetectorSettings usual = sizes.detectors();
    // A follower pays for its rows between turns, so to detectors only the leader's would seem
    // slow.
    DetectorSettings detectors =
        new DetectorSettings(
            usual.phiThreshold(), usual.maxClockOffsetMillis(), conditions.load().isNone());
    world =
        new World(
            scenario.seed(),
            sizes.forDetection(conditions.nodes(), 0, detectors, 1),
            scenario.settings(),
            listener);
    world.reactions(Reactions.DEFAULT);
    world.bounds(Bounds.STANDARD.withSweptChanges(HeavyLoad.STEP_KEYS / 4)); // Four are in flight.
    // The naive model is too slow for so many keys. Replicas are still compared with each other.
    world.oracles().applied().judgeBy((_, _) -> {});
    StateSizes state = new StateSizes(1 << 20, 0, HeavyLoad.STEP_KEYS);
    int pieceBytes = rng.pick(List.of(16 << 10, 256 << 10));
    world.nodes().forEach(node -> node.hardware().sizes(state, pieceBytes));
    faults = new FaultInjector(world, plan, (_, _) -> {});
    phases = new Phases(world);
  }

  RunReport run() {
    RunReport.Failure failure = phases.failureOf(this::live);
    return RunReport.of(scenario, failure, world, served, 0, faults.injected());
  }

  private void live() {
    world.nodes().forEach(SimNode::join);
    phases.await(
        "the newest feature level",
        () -> world.oracles().applied().featureLevel() == FeatureLevel.newest());
    faults.begin();
    writeDuringFaults();
    world.scheduler().runUntil(plan.chaosNanos());
    List<SimNode> majority = conditions.impose(world, faults);
    new Clients(world, conditions, majority, scenario.settings().timeouts(), served).run();
  }

  /** So the logs differ when the conditions begin. */
  private void writeDuringFaults() {
    long pauseNanos = 200_000_000;
    for (long at = world.scheduler().nowNanos(); at < plan.chaosNanos(); at += pauseNanos) {
      world
          .scheduler()
          .at(at, () -> world.nodes().stream().filter(SimNode::leads).forEach(this::put));
    }
  }

  private void put(SimNode node) {
    Rpc<PutRequest, ?> call =
        new Rpc<>(
            world,
            node,
            KVGrpc.getPutMethod(),
            new Rpc.Headers(Proof.NOTHING, true, List.of(), 1_000_000_000),
            _ -> {},
            _ -> {});
    call.send(PutRequest.newBuilder().setKey(Messages.bytes("/early")).build());
    call.halfClose();
  }
}
