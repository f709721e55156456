package dev.palisade.sim.storm;

import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.proto.kv.Result;
import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.SimStreams;
import dev.palisade.sim.client.SimTimers;
import dev.palisade.sim.client.SuccessCall;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;
import java.util.function.Consumer;

/** The production engine of the client. Not thread-safe. */
final class ProductionClient implements StormClient {
  private static final long SESSION_MILLIS = 60_000;

  private final World world;
  private final ClientEngine engine;

  ProductionClient(World world, Rng rng) {
    this.world = world;
    List<String> endpoints = world.nodes().stream().map(SimNode::endpoint).toList();
    engine =
        new ClientEngine(
            new EngineSettings(endpoints, 500, 250, SESSION_MILLIS),
            new SimTimers(world.scheduler()),
            rng::next,
            new SimStreams(world, rng, new OutcomeCounts()));
  }

  @Override
  public void call(Request request, Consumer<Result> succeeded) {
    engine.add(
        new SuccessCall(
            request::fill, succeeded, world.scheduler().nowNanos() + Calls.PATIENCE_NANOS));
  }

  @Override
  public void flush() {
    engine.flush();
  }

  /** How many calls it has sent again. */
  @Override
  public long retries() {
    return engine.counts().retries();
  }
}
