package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;

/**
 * A client that takes a lease from a leader, and renews it at the same node after another node has
 * become leader. If the old leader answers, the client relies on a lease that the new leader will
 * end. Not thread-safe.
 */
public final class Lessee {
  private static final String NAME = "lessee";
  private static final long MILLI = 1_000_000;
  private static final long TTL_MILLIS = 2_500;
  private static final long CALL_NANOS = 2_000 * MILLI;

  private final World world;
  private final SimNode lessor;
  private final OutcomeCounts counts;
  private final Rng rng;

  /** 0 before it has one. */
  private long lease;

  /**
   * @param lessor the current leader
   */
  public Lessee(World world, SimNode lessor, OutcomeCounts counts) {
    this.world = world;
    this.lessor = lessor;
    this.counts = counts;
    this.rng = Rng.of(world.seed(), NAME);
  }

  /** Takes the lease, soon. */
  public void takeLease() {
    long sent = world.scheduler().nowNanos();
    ClientEngine client = connect();
    client.add(
        new OwnerCall(
            Call.Kind.MUTATION,
            sent + CALL_NANOS,
            operation ->
                operation.setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(TTL_MILLIS)),
            result -> {
              if (result != null) {
                lease = result.getGrantLease().getLease();
                renewed(sent);
              }
            }));
    client.flush();
  }

  /** Renews it with a new connection to the same node. */
  public void renew() {
    long sent = world.scheduler().nowNanos();
    if (lease == 0) {
      return;
    }
    ClientEngine client = connect();
    client.add(
        new OwnerCall(
            Call.Kind.REPEATABLE,
            sent + CALL_NANOS,
            operation -> operation.setRenewLeases(RenewLeasesRequest.newBuilder().addLeases(lease)),
            result -> {
              if (result != null && result.getRenewLeases().getEndedCount() == 0) {
                renewed(sent);
              }
            }));
    client.flush();
  }

  private void renewed(long sentNanos) {
    world.trace().note(NAME + " has lease " + lease);
    world.oracles().holders().renewed(lease, NAME, TTL_MILLIS * MILLI, sentNanos);
  }

  private ClientEngine connect() {
    return new ClientEngine(
        new EngineSettings(List.of(lessor.endpoint()), 500, 250, 0),
        new SimTimers(world.scheduler()),
        rng::next,
        new SimStreams(world, rng, counts));
  }
}
