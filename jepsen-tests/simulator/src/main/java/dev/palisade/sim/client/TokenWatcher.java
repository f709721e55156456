package dev.palisade.sim.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.client.internal.engine.WatchEngine;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.WatchStart;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/**
 * Watches everything while a token is live, like a holder that must not act on later changes. Not
 * thread-safe.
 */
final class TokenWatcher {
  private final World world;
  private final Rng rng;
  private final String name;
  private final WatchEngine engine;
  private final List<SimWatch> watches = new ArrayList<>();

  TokenWatcher(World world, String name, OutcomeCounts counts) {
    this.world = world;
    this.rng = Rng.of(world.seed(), "watches of " + name);
    this.name = name;
    engine =
        new WatchEngine(
            new EngineSettings(world.nodes().stream().map(SimNode::endpoint).toList(), 500, 250, 0),
            new SimTimers(world.scheduler()),
            rng::next,
            new SimStreams(world, rng, counts),
            endpoint -> new SimChangeStream(world, rng, SimWatcher.nodeAt(world, endpoint)));
  }

  /** Sometimes watches until this token of an exclusive lock ends. */
  void granted(String lock, long token) {
    if (rng.chance(0.5)) {
      WatchStart start =
          WatchStart.newBuilder()
              .setRangeEnd(ByteString.copyFrom(new byte[1]))
              .addUntilFenced(Guard.newBuilder().setFence(lock).setToken(token))
              .build();
      SimWatch watch = new SimWatch(world, rng, engine, name, start);
      watches.add(watch);
      engine.start(watch);
    }
  }

  /** Whether each watch has ended, as it must when no token is live. */
  boolean isIdle() {
    return watches.stream().allMatch(SimWatch::isOver);
  }
}
