package dev.palisade.sim.storm;

import com.google.protobuf.ByteString;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.session.SessionView;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.CostModel;
import dev.palisade.sim.world.OwnProposal;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.Reactions;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster at 70 % of its capacity, which a {@link Trigger} disturbs for some time. The load is
 * open: users make calls at a fixed rate, however long the answers take.
 *
 * <pre>
 *   │start│ before  │     trigger     │ recovery │ after  │
 *     3 s     5 s      10 s, or more      10 s      3 s
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class StormRun {
  private static final long SECOND = 1_000_000_000L;
  private static final long MEASURE = 3 * SECOND;
  private static final long TRIGGER = 8 * SECOND;
  private static final long RECOVERY = 10 * SECOND;

  /** How long a trigger lasts in the runs that a seed chooses. */
  public static final int SHORT_SECONDS = 10;

  /** One entry takes the applier a millisecond. */
  static final int CAPACITY = 1_000;

  private static final CostModel COSTS = new CostModel(30_000, 1_000_000, 5_000_000, 1_000_000);
  private static final int RATE = 700;
  private static final int RATE_OF_STORM = 3 * CAPACITY;
  private static final int RATE_OF_CROWD = 5 * CAPACITY;
  private static final int RANGES_PER_SECOND = 2_000;
  private static final long TICK_NANOS = 5_000_000;
  private static final int CLIENTS = 10;
  private static final int CROWD = 150;
  private static final int READERS = 4;
  private static final int OWNERS = 4;
  private static final int KEYS = 10_000;

  /**
   * The result of a run. Rates are answers in time per second.
   *
   * @param retries how many calls were sent again during the trigger, per call
   * @param refusals puts per second that the nodes refused for overload, in the second half of the
   *     trigger, when clients have had time to slow down
   * @param waiting operations of clients that the nodes hold at the end
   */
  public record Result(
      Trigger trigger,
      ClientKind clients,
      double before,
      double during,
      double after,
      double p99MillisBefore,
      double p99MillisDuring,
      double renewals,
      int leasesLost,
      int elections,
      double retries,
      double refusals,
      long waiting) {}

  /**
   * A result and its judgement.
   *
   * @param fault what is wrong; null if nothing is
   */
  public record Verdict(long seed, Result result, @Nullable String fault) {}

  private final long seed;
  private final Trigger trigger;
  private final ClientKind kind;
  private final long endNanos;
  private final long stopNanos;
  private final World world;
  private final Rng rng;
  private final Calls puts;
  private final Calls renewals;
  private final List<StormClient> clients = new ArrayList<>();
  private final List<Renewals> owners = new ArrayList<>();
  private final List<StormClient> readers = new ArrayList<>();
  private final List<StormClient> newcomers = new ArrayList<>();
  private double due;
  private long made;

  /** Calls that only disturb: their answers do not count. */
  private long disturbingMade;

  /**
   * @param seconds how long the trigger lasts, at least 2
   * @param listener gets the trace as text; null for none
   */
  public StormRun(
      long seed,
      ServerSettings server,
      Trigger trigger,
      ClientKind kind,
      int seconds,
      @Nullable Consumer<String> listener) {
    this.seed = seed;
    this.trigger = trigger;
    this.kind = kind;
    endNanos = TRIGGER + seconds * SECOND;
    stopNanos = endNanos + RECOVERY + MEASURE;
    world = new World(seed, Settings.steady(), server, listener);
    world.reactions(Reactions.DEFAULT);
    world.costs(COSTS);
    rng = Rng.of(seed, "storm");
    puts = new Calls(world.scheduler());
    renewals = new Calls(world.scheduler());
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(client(Rng.of(seed, "storm client " + i), kind));
    }
    for (int i = 0; i < OWNERS; i++) {
      owners.add(new Renewals(world, Rng.of(seed, "storm owner " + i), renewals));
    }
  }

  private StormClient client(Rng own, ClientKind kind) {
    return kind == ClientKind.OURS
        ? new ProductionClient(world, own)
        : new RetryingClient(world, own, kind);
  }

  /** The run of a seed, which also chooses the trigger and the clients. */
  public static StormRun ofSeed(
      long seed, ServerSettings server, @Nullable Consumer<String> listener) {
    Rng choice = Rng.of(seed, "kind of storm");
    return new StormRun(
        seed,
        server,
        choice.pick(List.of(Trigger.values())),
        choice.pick(List.of(ClientKind.values())),
        SHORT_SECONDS,
        listener);
  }

  /**
   * Runs it.
   *
   * @throws Violation if an oracle detects a violation; slow answers are not one
   */
  public Result run() {
    world.nodes().forEach(SimNode::join);
    world.scheduler().runUntil(SECOND);
    owners.forEach(Renewals::begin);
    tick();
    world.scheduler().runUntil(TRIGGER);
    int elections = world.oracles().elections().count();
    world.trace().note("STORM " + trigger);
    long retriesBefore = retries();
    begin();
    long halfNanos = (endNanos - TRIGGER) / 2;
    world.scheduler().runUntil(endNanos - halfNanos);
    long refusedBefore = ofEdges(ProcessEdge::putsRefusedForOverload);
    world.scheduler().runUntil(endNanos);
    long refused = ofEdges(ProcessEdge::putsRefusedForOverload) - refusedBefore;
    double retries =
        (double) (retries() - retriesBefore) / (puts.made(TRIGGER, endNanos) + disturbingMade);
    world.trace().note("the storm is over");
    end();
    world.scheduler().runUntil(stopNanos);
    // The clients of a crowd need some seconds until they have enough answers to slow down.
    long settledNanos = trigger == Trigger.CROWD ? endNanos - halfNanos : TRIGGER + SECOND;
    return new Result(
        trigger,
        kind,
        puts.goodput(MEASURE, TRIGGER),
        puts.goodput(settledNanos, endNanos),
        puts.goodput(endNanos + RECOVERY, stopNanos - SECOND),
        puts.p99Millis(MEASURE, TRIGGER),
        puts.p99Millis(settledNanos, endNanos),
        renewals.share(MEASURE, stopNanos - SECOND),
        owners.stream().mapToInt(Renewals::lost).sum(),
        world.oracles().elections().count() - elections,
        retries,
        (double) refused * SECOND / halfNanos,
        ofEdges(edge -> edge.figures().operations().used()));
  }

  private long retries() {
    return Stream.of(clients, readers, newcomers)
        .flatMap(List::stream)
        .mapToLong(StormClient::retries)
        .sum();
  }

  /** The sum over the nodes that run. */
  private long ofEdges(ToLongFunction<ProcessEdge> figure) {
    long all = 0;
    for (SimNode node : world.nodes()) {
      ProcessEdge edge = node.edge();
      all += edge == null ? 0 : figure.applyAsLong(edge);
    }
    return all;
  }

  /** Runs it, and judges the result. */
  public Verdict judged() {
    Result result = run();
    return new Verdict(seed, result, StormVerdict.of(result, (endNanos - TRIGGER) / SECOND));
  }

  /** The simulated world, for its counters. */
  public World world() {
    return world;
  }

  /** How many calls were answered in time. */
  public long answered() {
    return Math.round(puts.goodput(0, stopNanos) * stopNanos / SECOND);
  }

  private void tick() {
    long now = world.scheduler().nowNanos();
    boolean isStorm = now >= TRIGGER && now < endNanos;
    int rate = isStorm && trigger == Trigger.LOAD ? RATE_OF_STORM : RATE;
    due += rate * (TICK_NANOS / 1e9);
    for (; due >= 1; due--) {
      putOfUser(rng.pick(clients));
    }
    clients.forEach(StormClient::flush);
    if (isStorm) {
      readRanges();
      putOfNewcomers();
    }
    if (now < stopNanos) {
      world.scheduler().after(TICK_NANOS, this::tick);
    }
  }

  private void putOfUser(StormClient client) {
    long began = puts.began();
    put(client, () -> puts.succeeded(began));
  }

  /** A crowd consists of users. The answers to a greedy client do not count. */
  private void putOfNewcomers() {
    if (newcomers.isEmpty()) {
      return;
    }
    boolean isCrowd = trigger == Trigger.CROWD;
    int rate = (isCrowd ? RATE_OF_CROWD : RATE_OF_STORM) - RATE;
    for (int i = 0; i < rate * TICK_NANOS / SECOND; i++) {
      if (isCrowd) {
        putOfUser(rng.pick(newcomers));
      } else {
        disturbingMade++;
        put(newcomers.getFirst(), () -> {});
      }
    }
    newcomers.forEach(StormClient::flush);
  }

  private void put(StormClient client, Runnable succeeded) {
    ByteString key = ByteString.copyFromUtf8("k" + rng.below(KEYS));
    long call = ++made;
    client.call(
        operation ->
            operation.setPut(PutRequest.newBuilder().setKey(key).setValue(value(client, call))),
        _ -> succeeded.run());
  }

  /**
   * Oracles distinguish writes by their values. Without a session, each attempt may be a separate
   * write.
   */
  private ByteString value(StormClient client, long call) {
    return ByteString.copyFromUtf8(
        client instanceof ProductionClient
            ? "value " + call
            : "value " + call + " attempt " + ++made);
  }

  private void readRanges() {
    if (readers.isEmpty()) {
      return;
    }
    for (int i = 0; i < RANGES_PER_SECOND * TICK_NANOS / SECOND; i++) {
      disturbingMade++;
      rng.pick(readers)
          .call(
              operation ->
                  operation.setRange(
                      RangeRequest.newBuilder()
                          .setRangeEnd(ByteString.copyFrom(new byte[1]))
                          .setLimit(100)),
              _ -> {});
    }
    readers.forEach(StormClient::flush);
  }

  private void begin() {
    SimNode leader = leader();
    switch (trigger) {
      case LOAD -> {}
      case LEADER -> restart(leader, SECOND);
      case NODE -> {
        SimNode follower =
            world.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
        restart(follower, endNanos - TRIGGER);
      }
      case SLOW_DISK -> leader.hardware().slowDisk(50_000_000);
      case RANGES -> {
        for (int i = 0; i < READERS; i++) {
          ClientKind reader = kind == ClientKind.OURS ? kind : ClientKind.NAIVE;
          readers.add(client(Rng.of(seed, "storm reader " + i), reader));
        }
      }
      case SESSIONS -> leader.deliver(() -> expireSessions(leader));
      case RESTART -> world.nodes().forEach(node -> restart(node, SECOND / 2));
      case CROWD -> addNewcomers(CROWD, ClientKind.OURS);
      case GREEDY -> addNewcomers(1, kind);
    }
  }

  private void addNewcomers(int count, ClientKind theirKind) {
    for (int i = 0; i < count; i++) {
      newcomers.add(client(Rng.of(seed, "storm newcomer " + i), theirKind));
    }
  }

  private void end() {
    world.nodes().forEach(node -> node.hardware().slowDisk(0));
    readers.clear();
    newcomers.clear();
  }

  private void restart(SimNode node, long afterNanos) {
    node.kill();
    world.scheduler().after(afterNanos, node::start);
  }

  private static void expireSessions(SimNode leader) {
    KvStateMachine machine = leader.machine();
    if (machine != null) {
      List<Long> all = machine.sessions().stream().map(SessionView::id).toList();
      OwnProposal.at(leader, new Command.ExpireSessions(all));
    }
  }

  private SimNode leader() {
    SimNode leader = world.leader();
    if (leader == null) {
      throw new Violation(Oracle.PROGRESS, "no leader after 8 s without faults");
    }
    return leader;
  }
}
