package dev.palisade.sim.lasting;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.OwnerCall;
import dev.palisade.sim.client.SimStreams;
import dev.palisade.sim.client.SimTimers;
import dev.palisade.sim.etcd.Messages;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Java clients that start at once. They know all nodes, but not which of them work. Not
 * thread-safe.
 */
final class NewClients {
  private static final long CONNECT_MILLIS = 500;
  private static final long SILENCE_MILLIS = 250;

  private final Clients clients;
  private final World world;

  NewClients(Clients clients) {
    this.clients = clients;
    world = clients.world();
  }

  void arrive() {
    long boundNanos =
        clients
            .bounds()
            .entranceNanos(
                world.nodes().size(), (CONNECT_MILLIS + SILENCE_MILLIS) * Conditions.MILLI);
    for (int i = clients.rng().pick(List.of(1, 3, 3, 20)); i > 0; i--) {
      List<String> endpoints =
          new ArrayList<>(world.nodes().stream().map(SimNode::endpoint).toList());
      Collections.rotate(endpoints, clients.rng().below(endpoints.size()));
      ClientEngine engine =
          new ClientEngine(
              new EngineSettings(endpoints, CONNECT_MILLIS, SILENCE_MILLIS, 60_000),
              new SimTimers(world.scheduler()),
              clients.rng()::next,
              new SimStreams(world, clients.rng(), new OutcomeCounts()));
      put(
          engine,
          boundNanos,
          clients
              .deadlines()
              .expect(
                  Oracle.CLIENT_GETS_IN, "the first put of a client of " + endpoints, boundNanos));
    }
  }

  private void put(ClientEngine engine, long boundNanos, Deadlines.Due due) {
    engine.add(
        new OwnerCall(
            Call.Kind.MUTATION,
            clients.nowNanos() + boundNanos,
            operation -> operation.getPutBuilder().setKey(Messages.bytes("/new")),
            result -> {
              if (result == null) {
                world.scheduler().after(EtcdCalls.RETRY_NANOS, () -> put(engine, boundNanos, due));
              } else {
                clients.calls().count("put");
                due.met();
              }
            }));
    engine.flush();
  }
}
