package dev.palisade.sim;

import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.sim.client.Applications;
import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.SimClient;
import dev.palisade.sim.client.SimLeaseKeeper;
import dev.palisade.sim.client.SimLockUser;
import dev.palisade.sim.client.SimWatcher;
import dev.palisade.sim.client.Witness;
import dev.palisade.sim.fault.Drill;
import dev.palisade.sim.fault.Fault.Family;
import dev.palisade.sim.fault.FaultInjector;
import dev.palisade.sim.fault.GrayFaults;
import dev.palisade.sim.fault.Hardship;
import dev.palisade.sim.fault.Installer;
import dev.palisade.sim.fault.LostDisks;
import dev.palisade.sim.fault.OldCopies;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.fault.StuckApplier;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Pins;
import dev.palisade.sim.world.Reactions;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimArchive;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One run: a whole cluster with its clients in one thread, determined by one seed. First, the
 * faults of the plan happen. Then they end, and the cluster must recover. Then one drill is run. At
 * the end, all replicas must be equal.
 *
 * <pre>
 *   RunReport report = Simulation.run(42, Profile.EVERYTHING, null);
 *   report.isClean()     // if false, report.violation() says why
 * </pre>
 *
 * <p>The same {@link Scenario} gives the same run on every machine. Runs share nothing and can run
 * in parallel; one run is not thread-safe.
 */
public final class Simulation {
  private static final long SECOND = 1_000_000_000L;
  private static final long STEP = SECOND / 20;
  private static final int WATCHERS = 3;
  private static final int OWNERS = 6;
  private static final int HOLDERS = 3;
  private static final long RARELY = 20 * SECOND;

  private final Scenario scenario;
  private final World world;
  private final FaultInjector chaos;
  private final Plan plan;
  private final boolean isSlow;
  private final OutcomeCounts counts = new OutcomeCounts();
  private final List<SimClient> clients = new ArrayList<>();
  private final List<SimWatcher> watchers = new ArrayList<>();

  /** Only with {@link Profile#LEASES}. */
  private final List<SimLockUser> owners = new ArrayList<>();

  /** Only with {@link Profile#HOLDERS} and {@link Profile#ENDURANCE}. */
  private final List<SimLeaseKeeper> holders = new ArrayList<>();

  /** Only with {@link Profile#APPLICATIONS}. */
  private final @Nullable Applications applications;

  /** Only with {@link Profile#INSTALLER}. */
  private final @Nullable Installer installer;

  /** Only with {@link Profile#LOST_DISKS}. */
  private final @Nullable LostDisks disks;

  private Simulation(Scenario scenario, Plan plan, @Nullable Consumer<String> listener) {
    this.scenario = scenario;
    long seed = scenario.seed();
    Profile profile = scenario.profile().baseOf(seed);
    Rng rng = Rng.of(seed, "settings " + profile);
    boolean clocks = profile.families().contains(Family.CLOCK) && rng.chance(0.6);
    long drift = clocks ? 500 : 0;
    long offset = clocks ? rng.pick(List.of(0L, 200L, 5_000L)) : 0;
    this.plan = plan;
    Settings settings = Settings.of(rng, drift, offset);
    boolean grows = Plan.growsFromOne(seed, profile);
    boolean isWhole = profile == Profile.TRANSACTIONS;
    boolean isWatched = isWhole || profile == Profile.WATCHES;
    boolean isLong = profile == Profile.ENDURANCE;
    isSlow = profile == Profile.STARVED || profile == Profile.ZONES;
    settings =
        withSpares(profile == Profile.APPLICATIONS ? settings.forMoreWrites() : settings, profile);
    settings =
        grows ? settings.grownFromOne() : isLong || isSlow ? settings.forLongRuns() : settings;
    world = new World(seed, settings, scenario.settings(), listener);
    if (scenario.profile() == Profile.FORWARDING) {
      world.pinClients();
    }
    world.reactions(
        profile == Profile.SPARES ? new Reactions(true, 2 * SECOND) : Reactions.DEFAULT);
    chaos =
        new FaultInjector(
            world, plan, (writeAt, readAt) -> new Witness(world, writeAt, readAt, counts).begin());
    int count = 1 + rng.below(5);
    long think = rng.pick(List.of(50_000_000L, 300_000_000L, 1_500_000_000L));
    for (int i = 1; i <= count; i++) {
      clients.add(new SimClient(world, i, isLong ? RARELY : think, counts));
    }
    clients.forEach(client -> client.start(1 + rng.below(3)));
    for (int i = 1; isWatched && i <= WATCHERS; i++) {
      watchers.add(new SimWatcher(world, i, counts));
    }
    watchers.forEach(SimWatcher::start);
    if (isWhole || profile == Profile.LEASES) {
      for (int i = 1; i <= OWNERS; i++) {
        owners.add(new SimLockUser(world, i, counts));
      }
      owners.forEach(SimLockUser::start);
      new StuckApplier(world, plan.chaosNanos()).begin();
    }
    for (int i = 1; (isLong || profile == Profile.HOLDERS) && i <= HOLDERS; i++) {
      SimLeaseKeeper.Load load = isLong ? SimLeaseKeeper.Load.MANY : SimLeaseKeeper.Load.FEW;
      holders.add(new SimLeaseKeeper(world, i, load, counts));
    }
    holders.forEach(holder -> holder.start(plan.chaosNanos()));
    if (isWhole) {
      clients.forEach(SimClient::useWholeOperations);
      owners.forEach(SimLockUser::chooseLeaseIds);
    }
    applications = profile == Profile.APPLICATIONS ? new Applications(world, counts) : null;
    installer = profile == Profile.INSTALLER ? new Installer(world) : null;
    disks = profile == Profile.LOST_DISKS ? new LostDisks(world) : null;
    beginConditions(profile);
  }

  private static Settings withSpares(Settings settings, Profile profile) {
    return switch (profile) {
      case SPARES ->
          settings.forDetection(settings.nodes(), 2, new DetectorSettings(8, 500, false), 1);
      case INSTALLER -> settings.forDetection(3, Installer.SPARES, settings.detectors(), 1);
      case LOST_DISKS ->
          settings.forDetection(
              Math.clamp(settings.nodes(), 3, 5), LostDisks.SPARES, settings.detectors(), 1);
      default -> settings;
    };
  }

  private void beginConditions(Profile profile) {
    switch (profile) {
      case GRAY -> new GrayFaults(world, plan.chaosNanos()).begin();
      case STARVED -> Hardship.starve(world);
      case ARCHIVE -> world.archive(new SimArchive(world, plan.chaosNanos()));
      case OLD_COPIES -> new OldCopies(world, plan.chaosNanos()).begin();
      case ZONES -> Hardship.spread(world);
      default -> {}
    }
  }

  /**
   * Runs the plan of the seed, with the settings that it draws.
   *
   * @param listener gets the trace line by line; null for none
   */
  public static RunReport run(long seed, Profile profile, @Nullable Consumer<String> listener) {
    return run(Scenario.of(seed, profile, Pins.NONE), listener);
  }

  /** The same with the settings of the scenario. */
  public static RunReport run(Scenario scenario, @Nullable Consumer<String> listener) {
    return run(scenario, Plan.of(scenario.seed(), scenario.profile()), listener);
  }

  /** Runs another plan with everything else as the scenario decides. */
  public static RunReport run(Scenario scenario, Plan plan, @Nullable Consumer<String> listener) {
    if (scenario.profile() == Profile.FOUNDING) {
      return FoundingRun.of(scenario, listener);
    }
    if (scenario.profile() == Profile.VIEWS) {
      return new ViewRun(scenario, plan, listener).run();
    }
    if (scenario.profile() == Profile.MEMORY) {
      return new MemoryRun(scenario, plan, listener).run();
    }
    if (scenario.profile() == Profile.ROLLBACK) {
      return new RollbackRun(scenario, plan, listener).run();
    }
    if (scenario.profile() == Profile.LOST_PAST) {
      return new LostPastRun(scenario, listener).run();
    }
    if (scenario.profile() == Profile.STORM) {
      return StormReport.of(scenario, listener);
    }
    if (scenario.profile().baseOf(scenario.seed()) == Profile.ORDINARY_LIFE) {
      return new LifeRun(scenario, plan, listener).run();
    }
    if (scenario.profile().baseOf(scenario.seed()).hasEtcdClients()) {
      return new EtcdRun(scenario, plan, listener).run();
    }
    if (scenario.profile().baseOf(scenario.seed()) == Profile.LASTING) {
      return new LastingRun(scenario, plan, listener).run();
    }
    return new Simulation(scenario, plan, listener).run();
  }

  private RunReport run() {
    RunReport.Failure failure = new Phases(world).failureOf(this::live);
    return new RunReport(
        scenario,
        failure,
        world.trace().hash(),
        world.scheduler().nowNanos(),
        world.scheduler().ran(),
        world.leaders(),
        counts.done() + counts.refused() + counts.unknown(),
        counts.kinds(),
        counts.unknown(),
        world.counts().snapshotsTaken(),
        world.counts().snapshotsInstalled(),
        world.counts().membershipsChanged(),
        world.counts().lossesRepaired(),
        world.counts().quarantines(),
        world.counts().comparisons(),
        world.oracles().applied().lastIndex(),
        world.oracles().holders().leaseNanos(),
        world.oracles().holders().zombies(),
        chaos.injected(),
        Map.of());
  }

  private void live() {
    if (disks != null) {
      disks.begin(plan.chaosNanos());
    } else if (installer == null) {
      world.membership().voters().forEach(voter -> world.node(voter).join());
    } else {
      installer.begin(plan.chaosNanos());
    }
    chaos.begin();
    world.scheduler().runUntil(plan.chaosNanos());
    chaos.end();
    if (installer != null) {
      await(Oracle.FEATURE_LEVEL, 20 * SECOND, "the level for named members", installer::hasLevel);
      await(Oracle.MEMBERSHIP, 60 * SECOND, "all names and promotions", installer::settle);
      // A leader that was paused takes its requests only now, and may add another member.
      world.scheduler().runUntil(world.scheduler().nowNanos() + 2 * SECOND);
      await(Oracle.MEMBERSHIP, 60 * SECOND, "members that were added late", installer::settle);
    }
    if (disks != null) {
      disks.settle();
      world.scheduler().runUntil(world.scheduler().nowNanos() + 2 * SECOND); // Applications expire.
      await(Oracle.MEMBERSHIP, 60 * SECOND, "full strength", disks::settle);
      recover();
      disks.requireThatTwinsWait();
    }
    if (isSlow) {
      CalmCheck.run(world); // While clients write, its followers always lag.
    } else {
      recover();
    }
    world.stopPinning(); // A drill breaks one node, and its clients must get past it.
    new DrillRun(world, counts).run(plan.drill());
    if (plan.drill() != Drill.NONE) {
      chaos.end();
      recover();
    }
    finish();
  }

  /** Without faults, the nodes must elect a leader, catch up, and remain stable. */
  private void recover() {
    awaitLeader();
    // Waits for what was still in progress when the faults ended, such as a pause or a late
    // message.
    world.scheduler().runUntil(world.scheduler().nowNanos() + 2 * SECOND);
    awaitLeader();
  }

  private void awaitLeader() {
    await(
        20 * SECOND,
        "a leader that all survivors follow",
        () -> {
          SimNode leader = world.leader();
          return leader != null
              && world.survivors().stream()
                  .allMatch(node -> ConvergenceCheck.follows(node, leader));
        });
  }

  private void finish() {
    clients.forEach(SimClient::stop);
    watchers.forEach(SimWatcher::stop);
    owners.forEach(SimLockUser::stop);
    holders.forEach(SimLeaseKeeper::stop);
    if (applications != null) {
      applications.finish((oracle, what, condition) -> await(oracle, 30 * SECOND, what, condition));
    }
    if (!owners.isEmpty() || !holders.isEmpty() || applications != null) {
      long longest = holders.stream().mapToLong(SimLeaseKeeper::longestNanos).max().orElse(0);
      await(
          Oracle.NO_LEFTOVERS,
          longest + 20 * SECOND,
          "everything that leases hold ends with them",
          this::isNothingOwned);
    }
    await(20 * SECOND, "pending operations end", () -> all(SimClient::isIdle));
    clients.forEach(SimClient::putLast);
    await(20 * SECOND, "a last put of each client", () -> all(SimClient::hasPutLast));
    await(
        20 * SECOND,
        "all replicas apply everything",
        () -> {
          long last = world.oracles().applied().lastIndex();
          return world.survivors().stream()
              .allMatch(node -> ConvergenceCheck.applied(node) == last);
        });
    if (!watchers.isEmpty()) {
      await(
          20 * SECOND,
          "every watch shows the last changes",
          () -> watchers.stream().allMatch(SimWatcher::hasEverything));
    }
    ConvergenceCheck.requireEqualStates(world);
    ConvergenceCheck.requireOneMembership(world);
    long last = world.oracles().applied().lastIndex();
    world
        .archive()
        .ifPresent(
            archive ->
                await(
                    Oracle.ARCHIVE,
                    120 * SECOND, // Two full checks of a long archive.
                    "the archive has everything, and has passed a full check",
                    () -> archive.reaches(last)));
  }

  private boolean isNothingOwned() {
    return owners.stream().allMatch(SimLockUser::isIdle)
        && holders.stream().allMatch(SimLeaseKeeper::isIdle)
        && world.survivors().stream()
            .map(SimNode::machine)
            .allMatch(machine -> machine != null && ConvergenceCheck.ownsNothing(machine));
  }

  private boolean all(Predicate<SimClient> condition) {
    return clients.stream().allMatch(condition);
  }

  private void await(long limitNanos, String what, BooleanSupplier condition) {
    await(Oracle.PROGRESS, limitNanos, what, condition);
  }

  private void await(Oracle oracle, long limitNanos, String what, BooleanSupplier condition) {
    long deadline = world.scheduler().nowNanos() + limitNanos;
    while (!condition.getAsBoolean()) {
      if (world.scheduler().nowNanos() >= deadline) {
        throw new Violation(
            oracle,
            "no success within "
                + limitNanos / SECOND
                + " s without faults; waited for: "
                + what
                + "; "
                + ConvergenceCheck.show(world));
      }
      world.scheduler().runUntil(world.scheduler().nowNanos() + STEP);
    }
  }
}
