package dev.palisade.sim.lasting;

import dev.palisade.raft.core.CoreConfig;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The clients that must be served while the conditions last, and what they share. Not thread-safe.
 */
public final class Clients {
  private static final long LOOK_NANOS = 50 * Conditions.MILLI;

  private final World world;
  private final Rng rng;
  private final ProgressBounds bounds;
  private final Tenure tenure;
  private final Deadlines deadlines;
  private final EtcdCalls calls;
  private final int smallClients;
  private boolean isOver;

  /**
   * @param served gets the number of answers of each kind
   */
  public Clients(
      World world,
      Conditions conditions,
      List<SimNode> majority,
      CoreConfig.Timeouts timeouts,
      Map<String, Long> served) {
    this.world = world;
    rng = Rng.of(world.seed(), "clients under lasting conditions");
    bounds = ProgressBounds.of(world, conditions, timeouts);
    tenure = new Tenure(world, majority, bounds, conditions);
    deadlines = new Deadlines(world.scheduler(), tenure);
    calls = new EtcdCalls(world, tenure, deadlines, rng, served);
    // A read in a large cluster needs a round of heartbeats. On long links, such rounds overlap.
    smallClients = conditions.nodes() > 3 && conditions.roundTripNanos() > 0 ? 4 : 1;
  }

  /** Returns when each client has been served. Every wait has a deadline that an oracle checks. */
  public void run() {
    world.trace().remark(bounds::toString);
    look();
    for (int i = 0; i < smallClients; i++) {
      new SmallCalls(this).begin();
    }
    runUntil(tenure::isSettled);
    // A new leader does not hand over for a minute.
    long leastSeconds = bounds.load().isNone() && rng.chance(0.1) ? 80 : 5;
    long untilNanos = nowNanos() + leastSeconds * Conditions.SECOND;
    List<EagerWatcher> watchers =
        List.of(
            new EagerWatcher(this, SmallCalls.PREFIX), new EagerWatcher(this, HeavyCalls.FILES));
    watchers.forEach(EagerWatcher::begin);
    HeavyCalls heavy = new HeavyCalls(this);
    heavy.begin();
    DeadHolder lock = new DeadHolder(this);
    lock.begin();
    after(rng.between(0, leastSeconds * Conditions.SECOND), new NewClients(this)::arrive);
    runUntil(() -> nowNanos() > untilNanos && lock.hasPassedOn() && heavy.hasCleanedUp());
    isOver = true;
    watchers.forEach(EagerWatcher::expectLastChange);
    runUntil(deadlines::areAllMet);
  }

  private void runUntil(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      world.scheduler().runUntil(nowNanos() + LOOK_NANOS);
    }
  }

  private void look() {
    long term = tenure.term();
    tenure.check();
    if (tenure.term() != term) {
      calls.reconnect();
    }
    deadlines.check();
    world.scheduler().after(LOOK_NANOS, this::look);
  }

  /** Begins work later, unless the run is over by then. */
  void after(long nanos, Runnable work) {
    world
        .scheduler()
        .after(
            nanos,
            () -> {
              if (!isOver) {
                work.run();
              }
            });
  }

  /** Makes a call that needs at most one entry. */
  <Q, R> void call(MethodDescriptor<Q, R> method, Q request, Consumer<R> answered) {
    calls.within(Oracle.CALL_ANSWERED, bounds.callNanos(), method, request, answered, _ -> false);
  }

  long nowNanos() {
    return world.scheduler().nowNanos();
  }

  World world() {
    return world;
  }

  Rng rng() {
    return rng;
  }

  ProgressBounds bounds() {
    return bounds;
  }

  Tenure tenure() {
    return tenure;
  }

  Deadlines deadlines() {
    return deadlines;
  }

  EtcdCalls calls() {
    return calls;
  }
}
