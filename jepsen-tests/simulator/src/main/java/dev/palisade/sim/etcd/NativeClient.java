package dev.palisade.sim.etcd;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.OwnerCall;
import dev.palisade.sim.client.SimStreams;
import dev.palisade.sim.client.SimTimers;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The engine of the Java client, with the certificate of a user. Not thread-safe. */
final class NativeClient {
  private final Workload workload;
  private final ClientEngine engine;

  NativeClient(Workload workload, String user) {
    this.workload = workload;
    World world = workload.world();
    List<String> endpoints = world.nodes().stream().map(SimNode::endpoint).toList();
    engine =
        new ClientEngine(
            new EngineSettings(endpoints, 500, 250, 60_000),
            new SimTimers(world.scheduler()),
            workload.rng()::next,
            new SimStreams(
                world, workload.rng(), new OutcomeCounts(), new Proof.Certificate(user)));
  }

  /** Makes a change; {@code ended} gets null if it failed or its outcome is unknown. */
  void change(Consumer<Operation.Builder> request, Consumer<@Nullable Result> ended) {
    long deadlineNanos = workload.world().scheduler().nowNanos() + 2 * Workload.SECOND;
    Operation.Builder operation = Operation.newBuilder();
    request.accept(operation);
    engine.add(
        new OwnerCall(
            Call.Kind.MUTATION,
            deadlineNanos,
            sent -> sent.mergeFrom(operation.build()),
            result -> {
              if (result != null) {
                workload.count(
                    operation.getRequestCase().name().toLowerCase(Locale.ROOT).replace('_', ' '));
              }
              workload.after(0, () -> ended.accept(result));
            }));
    engine.flush();
  }
}
