package dev.palisade.cli.storm;

import dev.palisade.cli.rig.MeasuredSystem;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.Preloaded.Disk;
import dev.palisade.sim.storm.ClientKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Disturbs a cluster at 70 % of its capacity, and measures whether it recovers. The load is open:
 * users make calls at a fixed rate, however long the answers take. Runs once.
 *
 * <pre>
 *   0     1          5           5 + length      + 10      + 4 s
 *   │start│  before  │  trigger  │   recovery    │  after  │
 * </pre>
 */
final class StormDrill {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /** Long enough to include a compaction. */
  private static final long CAPACITY = 8 * SECOND;

  private static final long MEASURE = SECOND;
  private static final long TRIGGER = 5 * SECOND;
  private static final long RECOVERY = 10 * SECOND;
  private static final long AFTER = 4 * SECOND;

  private static final double OFFERED = 0.7;
  private static final double STORM = 3;
  private static final double FLOOD = 10;

  /**
   * What all runs share.
   *
   * @param gauges null for a system other than Palisade
   * @param progress gets a line when the next step begins
   */
  record Stage(
      MeasuredSystem system,
      RigCluster cluster,
      StormLoad load,
      @Nullable NodeGauges gauges,
      Consumer<String> progress) {}

  private final Stage stage;
  private final Trigger trigger;
  private final ClientKind kind;
  private final long endNanos;
  private final long stopNanos;
  private final Goodput puts;
  private final Goodput renewals;
  private volatile long beganNanos;

  /** The answers that the trigger's own clients got: ranges or sessions. */
  private volatile long answersToTrigger;

  private boolean hasDelayedSyncs;

  /**
   * @param length of the trigger
   */
  StormDrill(Stage stage, Trigger trigger, ClientKind kind, Duration length) {
    this.stage = stage;
    this.trigger = trigger;
    this.kind = kind;
    endNanos = TRIGGER + length.toNanos();
    stopNanos = endNanos + RECOVERY + AFTER;
    puts = new Goodput(() -> System.nanoTime() - beganNanos, stopNanos);
    renewals = new Goodput(() -> System.nanoTime() - beganNanos, stopNanos);
  }

  /** Makes puts and renews leases, so that no drill is the first to run this code. */
  static void warmUp(Stage stage, long nanos) throws InterruptedException, TimeoutException {
    try (LeaseHolders holders =
        new LeaseHolders(stage.system().protocol(), stage.cluster().endpoints())) {
      holders.grant();
      CompletableFuture<Void> renewals =
          inParallel(() -> holders.renew(nanos, new Goodput(() -> 0, 0)));
      stage.load().warmUp(nanos);
      renewals.join();
    }
  }

  StormResult run() throws InterruptedException, TimeoutException {
    stage.cluster().awaitReady();
    stage.progress().accept("measuring the capacity …");
    double capacity = stage.load().capacity(CAPACITY);
    double unloaded = stage.load().unloadedP99Millis(SECOND);
    int rate = Math.max(1, (int) (OFFERED * capacity));
    try (LeaseHolders holders =
        new LeaseHolders(stage.system().protocol(), stage.cluster().endpoints())) {
      holders.grant();
      stage.progress().accept("%,d calls per second …".formatted(rate));
      beganNanos = System.nanoTime();
      List<CompletableFuture<Void>> clients =
          List.of(
              inParallel(() -> stage.load().users(rate, stopNanos, puts)),
              inParallel(() -> holders.renew(stopNanos, renewals)),
              inParallel(() -> more(capacity, rate)));
      long termBefore = stage.cluster().term();
      Optional<NodeGauges.Sample> first = sample();
      sleepUntil(TRIGGER);
      stage.progress().accept("the trigger begins …");
      int leader = stage.cluster().awaitLeader();
      long struckNanos = Math.min(endNanos, System.nanoTime() - beganNanos);
      Runnable heal = disturb(leader);
      long neededTerm =
          switch (trigger) {
            case leader, restart -> stage.cluster().term();
            case disk -> termBefore + 1;
            case load, flood, node, ranges, sessions -> termBefore;
          };
      Optional<StormResult.Nodes> nodes = watch(first, heal);
      clients.forEach(CompletableFuture::join);
      long extra = Math.max(0, stage.cluster().term() - neededTerm);
      Effect effect =
          switch (trigger) {
            case load, flood -> Effect.ofLoad(puts.madePerSecond(TRIGGER, endNanos), capacity);
            case leader, restart -> Effect.ofKill(termBefore, neededTerm);
            case node ->
                Effect.ofCount(
                    puts.made(struckNanos, endNanos),
                    "puts were made while a follower was missing");
            case disk ->
                new Effect(
                    hasDelayedSyncs,
                    hasDelayedSyncs ? "the leader's syncs were delayed" : "no sync was delayed");
            case ranges -> Effect.ofCount(answersToTrigger, "large ranges were read");
            case sessions -> Effect.ofCount(answersToTrigger, "sessions were opened");
          };
      return new StormResult(
          stage.system(),
          trigger,
          effect,
          kind,
          rates(capacity, rate),
          unloaded,
          puts.p99Millis(MEASURE, TRIGGER),
          puts.p99Millis(TRIGGER, endNanos),
          new StormResult.Harm(extra, holders.lost(), renewedShare()),
          nodes);
    }
  }

  /**
   * Makes a node or its disk fail, if this is what the trigger does.
   *
   * @return heals it
   */
  private Runnable disturb(int leader) throws InterruptedException {
    Cluster nodes = stage.cluster().nodes();
    switch (trigger) {
      case load, flood, ranges, sessions -> {}
      case leader -> {
        nodes.kill(leader);
        TimeUnit.SECONDS.sleep(1);
        nodes.start(leader);
      }
      case node -> {
        int follower = leader % nodes.nodes().size() + 1;
        nodes.kill(follower);
        return () -> nodes.start(follower);
      }
      case disk -> {
        Runnable heal = stage.system().failDisk(nodes, leader, Disk.SLOW);
        return () -> {
          hasDelayedSyncs = stage.system().hasMetDiskFault(nodes, leader);
          heal.run();
        };
      }
      case restart -> {
        nodes.nodes().forEach(nodes::kill);
        nodes.nodes().forEach(nodes::start);
      }
    }
    return () -> {};
  }

  /** Ends the trigger in time, and samples the nodes during and after it. */
  private Optional<StormResult.Nodes> watch(Optional<NodeGauges.Sample> first, Runnable heal)
      throws InterruptedException {
    sleepUntil(TRIGGER + (endNanos - TRIGGER) / 2);
    Optional<NodeGauges.Sample> halfway = sample();
    sleepUntil(endNanos);
    heal.run();
    stage.progress().accept("the trigger is over …");
    Optional<NodeGauges.Sample> atEnd = sample();
    List<NodeGauges.Sample> later = new ArrayList<>();
    for (long at = endNanos + RECOVERY; at < stopNanos; at += SECOND) {
      sleepUntil(at);
      sample().ifPresent(later::add);
    }
    if (first.isEmpty() || halfway.isEmpty() || atEnd.isEmpty() || later.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new StormResult.Nodes(
            List.of(
                first.get().residentMib(), halfway.get().residentMib(), atEnd.get().residentMib()),
            later.stream().mapToLong(NodeGauges.Sample::waiting).min().orElseThrow(),
            trigger.restartsNodes()
                ? 0
                : atEnd.get().missedHeartbeats() - first.get().missedHeartbeats()));
  }

  private Optional<NodeGauges.Sample> sample() throws InterruptedException {
    NodeGauges gauges = stage.gauges();
    return gauges == null ? Optional.empty() : gauges.sample();
  }

  private StormResult.Rates rates(double capacity, int offered) {
    double before = puts.perSecond(MEASURE, TRIGGER);
    long recovery = puts.nanosUntil(StormResult.RECOVERED * before, endNanos, stopNanos);
    return new StormResult.Rates(
        capacity,
        offered,
        puts.madePerSecond(TRIGGER, endNanos),
        before,
        puts.perSecond(TRIGGER, endNanos),
        puts.perSecond(endNanos + RECOVERY, stopNanos - SECOND),
        recovery < 0 ? -1 : TimeUnit.NANOSECONDS.toMillis(recovery),
        puts.seconds(stopNanos - SECOND));
  }

  private double renewedShare() {
    double made = renewals.madePerSecond(TRIGGER, endNanos);
    return made == 0 ? 0 : renewals.perSecond(TRIGGER, endNanos) / made;
  }

  /** What further clients do during the trigger. */
  private void more(double capacity, int rate) throws InterruptedException, TimeoutException {
    String leader = stage.cluster().endpoints().get(stage.cluster().awaitLeader() - 1);
    sleepUntil(TRIGGER);
    long nanos = endNanos - TRIGGER;
    switch (trigger) {
      case load -> stage.load().users(Math.max(1, (int) (STORM * capacity) - rate), nanos, puts);
      case flood -> stage.load().flood(leader, (int) (FLOOD * capacity) - rate, nanos, puts);
      case ranges -> answersToTrigger = stage.load().ranges(nanos);
      case sessions -> answersToTrigger = stage.load().sessions(nanos);
      case leader, node, disk, restart -> {}
    }
  }

  private interface Task {
    void run() throws InterruptedException, TimeoutException;
  }

  private static CompletableFuture<Void> inParallel(Task task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .name("storm-clients")
        .start(
            () -> {
              try {
                task.run();
                done.complete(null);
              } catch (InterruptedException | TimeoutException | RuntimeException e) {
                done.completeExceptionally(new CompletionException(e));
              }
            });
    return done;
  }

  private void sleepUntil(long nanosOfDrill) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(beganNanos + nanosOfDrill - System.nanoTime());
  }
}
