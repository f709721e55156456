package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.sim.client.SimCall.Ending;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The production client, used by a simulated user. The user runs one operation or a few at a time,
 * and sometimes closes the client and continues with a new one. The oracles get all answers. Not
 * thread-safe.
 */
public final class SimClient {
  private static final double CLOSE_CHANCE = 0.004;
  private static final double BATCH_CHANCE = 0.3;
  private static final int MOST_EXTRA_CALLS = 10;
  private static final long CONNECT_MILLIS = 500;
  private static final long LEADER_SILENCE_MILLIS = 250;
  private static final long NO_SESSION = 0;

  private final World world;
  private final Rng rng;
  private final String name;
  private final OperationGenerator generator;
  private final OutcomeCounts counts;
  private final OracleReporter reports;
  private final long meanThinkNanos;
  private final long sessionTtlMillis;
  private SimStreams streams;
  private ClientEngine engine;
  private long session = NO_SESSION;
  private @Nullable WholeOperations whole;
  private boolean stopping;
  private boolean puttingLast;
  private boolean hasPutLast;
  private int busy;

  /**
   * @param meanThinkNanos mean pause between two operations
   */
  public SimClient(World world, int number, long meanThinkNanos, OutcomeCounts counts) {
    this.world = world;
    this.rng = Rng.of(world.seed(), "client " + number);
    this.name = "c" + number;
    this.generator =
        new OperationGenerator(
            rng, name, world.settings().largeValueChance(), world.oracles().applied()::lastHlc);
    this.counts = counts;
    this.reports = new OracleReporter(world.oracles());
    this.meanThinkNanos = meanThinkNanos;
    // Some sessions expire while the cluster has no leader; some clients use no session.
    this.sessionTtlMillis = rng.pick(List.of(0L, 1_000L, 3_000L, 60_000L, 60_000L, 60_000L));
    this.streams = new SimStreams(world, rng, counts);
    this.engine = newEngine();
  }

  /** Makes half of its operations those of feature level 4, once the cluster has that. */
  public void useWholeOperations() {
    whole = new WholeOperations(rng, name, generator);
  }

  /** Starts, with this many concurrent operations. */
  public void start(int slots) {
    for (int i = 0; i < slots; i++) {
      thinkThenAct();
    }
  }

  /** Starts no more operations; pending ones continue. */
  public void stop() {
    stopping = true;
  }

  public boolean isIdle() {
    return busy == 0;
  }

  /**
   * After a stop, or instead of a start: puts a value, and tries again until the put is
   * acknowledged.
   */
  public void putLast() {
    puttingLast = true;
    begin(generator.put());
  }

  /** Whether the last put was acknowledged. */
  public boolean hasPutLast() {
    return hasPutLast;
  }

  private ClientEngine newEngine() {
    List<String> endpoints = new ArrayList<>();
    for (int remaining = world.nodes().size(); remaining > 0; remaining--) {
      endpoints.add(world.nodes().get(remaining - 1).endpoint());
    }
    endpoints.add(0, endpoints.remove(rng.below(endpoints.size())));
    EngineSettings settings =
        new EngineSettings(endpoints, CONNECT_MILLIS, LEADER_SILENCE_MILLIS, sessionTtlMillis);
    return new ClientEngine(settings, new SimTimers(world.scheduler()), rng::next, streams);
  }

  private void thinkThenAct() {
    world.scheduler().after(rng.around(meanThinkNanos), this::act);
  }

  private void act() {
    if (stopping) {
      return;
    }
    if (rng.chance(CLOSE_CHANCE)) {
      replaceEngine();
    }
    // Only a pinned client's batches have an order to check.
    if (whole != null && streams.isPinned() && rng.chance(BATCH_CHANCE)) {
      for (int left = 1 + rng.below(MOST_EXTRA_CALLS); left > 0; left--) {
        add(rng.chance(0.3) ? generator.swapLong() : nextOperation(), this::report);
      }
    }
    begin(nextOperation());
  }

  private ClientOperation nextOperation() {
    return whole != null && rng.chance(0.5) ? whole.next() : generator.next();
  }

  private void replaceEngine() {
    world.trace().note(name + " closes its client and opens a new one");
    ClientEngine old = engine;
    SimStreams oldStreams = streams;
    streams = new SimStreams(world, rng, counts);
    engine = newEngine();
    session = NO_SESSION;
    old.close(oldStreams::closeAll);
  }

  private void begin(ClientOperation operation) {
    add(operation, this::ended);
    engine.flush();
  }

  private void add(ClientOperation operation, SimCall.Listener ended) {
    busy++;
    long timeout = rng.between(2_000_000_000L, 6_000_000_000L);
    engine.add(new SimCall(world, name, operation, timeout, this::usesSession, ended));
  }

  /** Requires that a client changes its session only after the old one has ended. */
  private void usesSession(long used) {
    if (used != session
        && session != NO_SESSION
        && world.oracles().applied().isSessionOpen(session)) {
      throw new Violation(
          Oracle.LIVE_SESSIONS,
          "%s continues in session %d although its session %d is still open"
              .formatted(name, used, session));
    }
    session = used;
  }

  private void report(SimCall call, Ending ending) {
    String how = reports.report(call, ending);
    world.trace().note(4, how.hashCode(), () -> call + ": " + how);
    counts.count(call, ending);
    if (ending instanceof Ending.Answered(var result)) {
      generator.learn(call.operation(), result);
    }
    busy--;
  }

  private void ended(SimCall call, Ending ending) {
    report(call, ending);
    if (ending instanceof Ending.Answered) {
      hasPutLast = puttingLast;
    }
    if (puttingLast && !hasPutLast) {
      // Later, as a user would, because the engine is still ending other calls.
      world.scheduler().after(0, this::putLast);
    } else {
      thinkThenAct();
    }
  }
}
