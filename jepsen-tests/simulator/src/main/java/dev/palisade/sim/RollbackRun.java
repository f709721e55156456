package dev.palisade.sim;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.sim.fault.FaultInjector;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.oracle.ArchivedTokens;
import dev.palisade.sim.world.Backup;
import dev.palisade.sim.world.FolderCopy;
import dev.palisade.sim.world.KeptHistory;
import dev.palisade.sim.world.OwnProposal;
import dev.palisade.sim.world.Reactions;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimArchive;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run in which all machines stop amid other faults, and return with their folders or with older
 * copies. The cluster must serve if it has all that its archive has, and otherwise grant no token
 * once it can see the archive. Not thread-safe.
 */
final class RollbackRun {
  private static final long SECOND = 1_000_000_000L;

  /** No message outlives it. */
  private static final long DOWNTIME = 10 * SECOND;

  /** Longer than a start waits for the target. */
  private static final long LONG_OUTAGE = 25 * SECOND;

  /**
   * @param committed the last index that any node had applied at that moment
   * @param logged at least the last index of the copy's log
   */
  private record Copy(SimNode node, Runnable putBack, long committed, long logged) {}

  private final Scenario scenario;
  private final Plan plan;
  private final Rng rng;
  private final World world;
  private final FaultInjector faults;
  private final ArchivedTokens tokens = new ArchivedTokens();
  private final List<Copy> copies = new ArrayList<>();
  private SimArchive archive;
  private long loggedIndex;

  RollbackRun(Scenario scenario, Plan plan, @Nullable Consumer<String> listener) {
    this.scenario = scenario;
    this.plan = plan;
    rng = Rng.of(scenario.seed(), "rollback");
    Settings usual = Settings.ordinary(rng);
    Settings settings = usual.forDetection(rng.pick(List.of(1, 3, 3, 5)), 0, usual.detectors(), 1);
    world = new World(scenario.seed(), settings, scenario.settings(), listener);
    world.reactions(Reactions.DEFAULT);
    archive = SimArchive.intact(world);
    world.archive(archive);
    world.oracles().applied().judgeBy(tokens::applied);
    faults = new FaultInjector(world, plan, (_, _) -> {});
  }

  RunReport run() {
    Phases phases = new Phases(world);
    RunReport.Failure failure = phases.failureOf(() -> live(phases));
    return RunReport.of(
        scenario, failure, world, Map.of("grant", tokens.granted()), 0, faults.injected());
  }

  private void live(Phases phases) {
    world.nodes().forEach(SimNode::join);
    phases.await("the newest feature level on all nodes", this::haveAllTheNewestLevel);
    if (Rng.of(scenario.seed(), "restored first").chance(0.25)) {
      archive = SimArchive.intact(world);
      world.archive(archive);
      Backup.of(world.nodes().getFirst()).restore(world);
      phases.await("the same after a restore", this::haveAllTheNewestLevel);
    }
    grantTokens();
    faults.begin();
    boolean isOneMoment = rng.chance(0.6);
    if (rng.chance(0.8)) {
      copyFolders(isOneMoment);
    }
    if (rng.chance(0.2)) {
      archive.beAway(rng.between(0, 8 * SECOND));
    }
    pass(rng.around(4 * SECOND));
    boolean mustServe = isOneMoment ? returnFromOneMoment() : returnFromSeveralMoments();
    pass(Math.max(LONG_OUTAGE, plan.chaosNanos() - world.scheduler().nowNanos()));
    faults.end();
    pass(5 * SECOND);
    tokens.excuse(false);
    observe(phases, mustServe);

    archive.beAway(Long.MAX_VALUE / 2);
    world.nodes().forEach(SimNode::losePower);
    world.nodes().forEach(SimNode::start);
    observe(phases, mustServe);
    if (mustServe && world.nodes().size() > 1) {
      goOnWithoutOne(phases);
    }
  }

  /** The archive stays away, so the others cannot know what they lack. */
  private void goOnWithoutOne(Phases phases) {
    SimNode keeper = rng.pick(world.nodes());
    keeper.oldCopy().noteCommits();
    copies.clear();
    copyFolders(true);
    copies.removeIf(copy -> copy.node() == keeper);
    long shared = lastCommitted();
    long needed = loggedIndex + 2;
    phases.await("entries that no copy has", () -> ConvergenceCheck.applied(keeper) >= needed);
    EntryId own = world.oracles().applied().idAt(needed);
    pass(SECOND / 2);
    phases.await("a later write", () -> ConvergenceCheck.applied(keeper) > needed + 8);
    KeptHistory history = new KeptHistory(keeper, shared, own);

    tokens.excuse(true);
    putBack(shared);
    archive.beAway(Long.MAX_VALUE / 2);
    copies.forEach(copy -> copy.node().join());
    observe(phases, true);
    keeper.join();
    pass(2 * SECOND);
    observe(phases, true);
    if (world.leader() instanceof SimNode leader) {
      history.require(leader);
    }
  }

  private boolean haveAllTheNewestLevel() {
    return world.nodes().stream()
        .map(SimNode::machine)
        .allMatch(
            state ->
                state != null
                    && !state.awaitsEpoch()
                    && state.featureLevel() == FeatureLevel.newest());
  }

  private void grantTokens() {
    if (world.leader() instanceof SimNode leader) {
      leader.deliver(() -> OwnProposal.at(leader, new Command.Grant("job", "worker", false)));
    }
    world.scheduler().after(rng.around(SECOND / 4), this::grantTokens);
  }

  private void copyFolders(boolean isOneMoment) {
    pass(rng.around(3 * SECOND));
    for (SimNode node : world.nodes()) {
      if (!isOneMoment) {
        pass(rng.around(SECOND));
      }
      for (SimNode each : world.nodes()) {
        long last = each.replica() == null ? 0 : each.replica().status().lastIndex();
        loggedIndex = Math.max(loggedIndex, last);
      }
      long committed = world.oracles().applied().lastIndex();
      if (rng.chance(0.3)) {
        node.kill(); // The copy lacks what the store has not flushed.
      }
      FolderCopy folder = new FolderCopy(node);
      Runnable notes = archive.copyNotes(node.id());
      Runnable putBack =
          () -> {
            node.putBack(folder);
            notes.run();
          };
      copies.add(new Copy(node, putBack, committed, loggedIndex));
    }
    world.nodes().forEach(SimNode::start);
  }

  /** Returns whether the folders certainly have all that the archive has. */
  private boolean returnFromOneMoment() {
    long shared = copies.isEmpty() ? world.oracles().applied().lastIndex() : lastCommitted();
    boolean isWhole = putBack(shared);
    if (rng.chance(0.4)) {
      tokens.excuse(true);
      archive.beAway(rng.between(0, LONG_OUTAGE - 3 * SECOND));
    } else if (world.nodes().size() > 1 && rng.chance(0.4)) {
      archive.hideFrom(rng.pick(world.nodes()).id());
    }
    world.nodes().forEach(SimNode::join);
    return isWhole;
  }

  /**
   * One node may keep its folder. Raft cannot reconcile copies that differ beyond the archive's
   * end, so none of these is put back.
   */
  private boolean returnFromSeveralMoments() {
    if (copies.isEmpty() || archive.endIndex() <= copies.getLast().logged()) {
      copies.clear();
      return returnFromOneMoment();
    }
    long shared = lastCommitted();
    SimNode kept = rng.pick(world.nodes());
    if (rng.chance(0.4) && kept.machine() instanceof KvStateMachine state) {
      copies.removeIf(copy -> copy.node() == kept);
      shared = Math.max(shared, state.appliedIndex());
    }
    boolean isWhole = putBack(shared);
    world.nodes().forEach(SimNode::join);
    return isWhole;
  }

  private long lastCommitted() {
    return copies.getLast().committed();
  }

  private boolean putBack(long sharedIndex) {
    world.nodes().forEach(SimNode::takeAway);
    long archived = archive.endIndex();
    world
        .trace()
        .note(
            "all stop; %d folders go back, and the archive ends at %d"
                .formatted(copies.size(), archived));
    copies.forEach(copy -> copy.putBack().run());
    pass(DOWNTIME);
    archive.beAway(0);
    tokens.wentBack(archived);
    world.goBack(sharedIndex);
    return archived <= sharedIndex;
  }

  private void observe(Phases phases, boolean mustServe) {
    long before = tokens.granted();
    if (mustServe) {
      phases.await("a token from folders that lack nothing", () -> tokens.granted() > before);
    } else {
      pass(LONG_OUTAGE);
    }
  }

  private void pass(long nanos) {
    world.scheduler().runUntil(world.scheduler().nowNanos() + nanos);
  }
}
