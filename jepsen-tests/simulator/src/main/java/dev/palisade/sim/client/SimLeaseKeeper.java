package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.ClockReading;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.client.internal.engine.LeaseKeeper;
import dev.palisade.client.internal.engine.LeaseLoss;
import dev.palisade.client.internal.engine.LeaseWindow;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.sim.oracle.LeaseOracle;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A client that keeps leases with the production {@link LeaseKeeper}, on a {@link ClientMachine}
 * with many faults. It must notice the end of each lease before the store can give the lease's
 * locks to another client. Not thread-safe.
 */
public final class SimLeaseKeeper {
  /** How many leases each client keeps, and for how long they live. */
  public enum Load {
    FEW(20, List.of(300L, 1_000L, 2_500L, 6_000L), 3_000),
    MANY(10_000, List.of(120_000L, 600_000L, 600_000L, 600_000L), 600_000);

    private final int leases;
    private final List<Long> ttlsMillis;
    private final long faultEveryMillis;

    Load(int leases, List<Long> ttlsMillis, long faultEveryMillis) {
      this.leases = leases;
      this.ttlsMillis = ttlsMillis;
      this.faultEveryMillis = faultEveryMillis;
    }
  }

  private static final long MILLI = 1_000_000;
  private static final long CALL_NANOS = 3_000 * MILLI;

  /** The most requests for leases that are in flight at the same time. */
  private static final int AT_ONCE = 50;

  /** A short run takes fewer leases, because the naive model reads all of them for each grant. */
  private static final long NANOS_PER_LEASE = 100_000_000;

  private final World world;
  private final Load load;
  private final String name;
  private final Rng rng;
  private final LeaseOracle holders;
  private final ClientMachine machine;
  private final ClientEngine engine;
  private final LeaseKeeper keeper;

  private final MachineFaults faults;
  private final TreeMap<Long, Held> held = new TreeMap<>();
  private long wanted;
  private int asked;
  private boolean stopping;

  public SimLeaseKeeper(World world, int number, Load load, OutcomeCounts counts) {
    this.world = world;
    this.load = load;
    this.name = "h" + number;
    this.rng = Rng.of(world.seed(), "holder " + number);
    this.holders = world.oracles().holders();
    faults = new MachineFaults(world, name, rng, this::resumed);
    machine = faults.machine();
    engine =
        new ClientEngine(
            new EngineSettings(
                world.nodes().stream().map(SimNode::endpoint).toList(), 500, 250, 60_000),
            machine,
            rng::next,
            new PausedStreams(new SimStreams(world, rng, counts), machine));
    keeper =
        new LeaseKeeper(
            machine,
            machine::read,
            call -> {
              engine.add(call);
              // Not now: the keeper may be in the middle of notifying holders.
              machine.schedule(engine::flush, 0);
            });
  }

  /** Takes the first leases soon, for a run of about this length. */
  public void start(long runNanos) {
    wanted = Math.min(load.leases, runNanos / NANOS_PER_LEASE);
    machine.schedule(this::takeLeases, rng.around(300 * MILLI));
    faults.start(load.faultEveryMillis);
  }

  /** Stops renewing. */
  public void stop() {
    stopping = true;
    faults.stop();
    List.copyOf(held.values()).forEach(Held::forget);
  }

  public boolean isIdle() {
    return asked == 0;
  }

  /** The longest time that a lease lives without a renewal. */
  public long longestNanos() {
    return load.ttlsMillis.getLast() * MILLI;
  }

  private void takeLeases() {
    while (!stopping && asked < AT_ONCE && held.size() + asked < wanted) {
      takeLease();
    }
    engine.flush();
  }

  private void takeLease() {
    asked++;
    long ttlMillis = rng.pick(load.ttlsMillis);
    // A later attempt may get the answer to the first one.
    AtomicReference<@Nullable ClockReading> firstSent = new AtomicReference<>();
    engine.add(
        new OwnerCall(
            Call.Kind.MUTATION,
            machine.nanoTime() + CALL_NANOS,
            operation -> {
              firstSent.compareAndSet(null, machine.read());
              operation.setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(ttlMillis));
            },
            result -> {
              asked--;
              ClockReading sent = firstSent.get();
              if (result != null && sent != null && !stopping) {
                keep(result, new LeaseWindow(sent, ttlMillis * MILLI));
              }
              machine.schedule(this::takeLeases, result == null ? rng.around(300 * MILLI) : 0);
            }));
  }

  private void keep(Result result, LeaseWindow window) {
    Held lease = new Held(result.getGrantLease().getLease(), window);
    held.put(lease.id, lease);
    world.trace().note(8, lease.id, () -> name + " has lease " + lease.id);
    lease.kept = keeper.keep(lease.id, 0, window, lease);
    holders.renewed(lease.id, name, window.ttlNanos(), machine.timeOf(window.sent()));
    holders.claimed(lease.id, lease);
  }

  /** Before it does anything else, the process may check whether it still has its leases. */
  private void resumed() {
    held.keySet().forEach(holders::checkClaim);
  }

  /** One lease, and what the client believes about it. */
  private final class Held implements LeaseKeeper.Holder, LeaseOracle.Claim {
    private final long id;
    private LeaseWindow window;
    private LeaseKeeper.@Nullable Kept kept;
    private final long keptNanos = world.scheduler().nowNanos();
    private boolean isOver;

    Held(long id, LeaseWindow window) {
      this.id = id;
      this.window = window;
    }

    void forget() {
      isOver = true;
      held.remove(id);
      if (kept != null) {
        kept.forget();
      }
    }

    @Override
    public boolean wantsRenewal() {
      return true;
    }

    @Override
    public void renewed(LeaseWindow next) {
      window = next;
      long sent = machine.timeOf(next.sent());
      world
          .trace()
          .note(8, id, () -> name + " renewed lease " + id + " at " + sent / 1_000 + " µs");
      holders.renewed(id, name, next.ttlNanos(), sent);
    }

    @Override
    public void lost(LeaseLoss loss) {
      isOver = true;
      held.remove(id);
      world.trace().note(name + " lost lease " + id + ": " + loss);
      machine.schedule(SimLeaseKeeper.this::takeLeases, 0);
    }

    @Override
    public @Nullable String fault() {
      if (isOver || machine.isStopped()) {
        return null;
      }
      long sureNanos = window.remainingNanos(machine.read());
      if (sureNanos > 0) {
        return "relies on it for another " + sureNanos / 1_000 + " µs";
      }
      long now = world.scheduler().nowNanos();
      // The answer to a grant may come so late that the keeper finds out at once.
      boolean isNew = now - keptNanos < MILLI;
      return isNew || faults.delaysNews() ? null : "was not told";
    }
  }
}
