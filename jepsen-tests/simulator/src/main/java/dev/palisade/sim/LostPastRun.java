package dev.palisade.sim;

import dev.palisade.kv.state.command.Command;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.replica.Replica;
import dev.palisade.sim.oracle.TokensOfAllHistories;
import dev.palisade.sim.world.FolderCopy;
import dev.palisade.sim.world.OwnProposal;
import dev.palisade.sim.world.Reactions;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimClock;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run in which a cluster without an archive loses its past several times, with clocks that are
 * wrong. Each time, all folders are copied, the cluster goes on, and then a majority returns to the
 * copies. One node may sit that history out, and keep its process: it is cut off, and perhaps
 * paused. The other nodes return to their copies later. In some runs, a new cluster has first
 * replaced one that lost all folders.
 *
 * <p>In a <em>brief</em> run, the clocks are right, and the past is lost within a second. The
 * leader that sat it out then still leads, and only the restart of a voter warns it. Not
 * thread-safe.
 */
final class LostPastRun {
  private static final long SECOND = 1_000_000_000L;
  private static final long UNTIL_RESUMED = 3_600 * SECOND;
  private static final int LOSSES = 3;

  /** The manual allows so much. The drift of a run adds the rest. */
  private static final long MAX_CLOCK_ERROR_MILLIS = 5_000;

  /** Longer than two clocks differ. */
  private static final long DOWNTIME = 11 * SECOND;

  private static final long BRIEF_DOWNTIME = SECOND / 5;

  private record Copy(SimNode node, FolderCopy folder) {}

  private final Scenario scenario;
  private final Rng rng;
  private final Settings settings;
  private final @Nullable Consumer<String> listener;
  private final TokensOfAllHistories tokens = new TokensOfAllHistories();
  private final boolean isBrief;
  private World world;

  /** How long ago the first cluster began, when this world did. */
  private long earlierMillis;

  /** The node that takes no part in the history that will be lost. */
  private @Nullable SimNode absent;

  private boolean isRequesting = true;

  LostPastRun(Scenario scenario, @Nullable Consumer<String> listener) {
    this.scenario = scenario;
    rng = Rng.of(scenario.seed(), "lost past");
    Settings usual = Settings.ordinary(rng);
    int nodes = rng.pick(List.of(1, 3, 3, 3, 5));
    settings = usual.forDetection(nodes, 0, usual.detectors(), 1);
    isBrief = Rng.of(scenario.seed(), "brief loss").chance(0.2);
    this.listener = listener;
    world = new World(scenario.seed(), settings, scenario.settings(), listener);
  }

  RunReport run() {
    RunReport.Failure failure = new Phases(world).failureOf(this::found);
    if (failure == null && rng.chance(0.25)) {
      earlierMillis = (world.scheduler().nowNanos() + DOWNTIME) / 1_000_000;
      tokens.replaced();
      world = new World(scenario.seed(), settings, scenario.settings(), listener);
      world.trace().note("all folders are lost, and a new cluster begins");
      failure = new Phases(world).failureOf(this::found);
    }
    failure = failure != null ? failure : new Phases(world).failureOf(this::live);
    return RunReport.of(scenario, failure, world, Map.of("grant", tokens.granted()), 0, Map.of());
  }

  private void found() {
    world.reactions(Reactions.DEFAULT);
    world.oracles().applied().judgeBy(tokens::applied);
    world.nodes().forEach(this::startWithWrongClock);
    request();
    awaitToken();
  }

  private void live() {
    for (int loss = 0; loss < LOSSES; loss++) {
      disturb();
      chooseAbsent();
      long sharedIndex = world.oracles().applied().lastIndex();
      List<Copy> copies = copyFolders();
      awaitToken();
      if (!isBrief) {
        disturb();
      }
      returnTo(copies, sharedIndex);
    }
    isRequesting = false;
    new Phases(world).awaitEqualStates();
  }

  /** Every node that believes that it leads gets requests; a paused one reads them later. */
  private void request() {
    for (SimNode node : world.nodes()) {
      if (node.leads()
          && node.replica() instanceof Replica<?> replica
          && replica.membership().featureLevel() == FeatureLevel.newest()) {
        node.deliver(() -> OwnProposal.at(node, nextCommand()));
      }
    }
    if (isRequesting) {
      world.scheduler().after(rng.around(SECOND / 10), this::request);
    }
  }

  private Command nextCommand() {
    return rng.chance(0.8) ? tokens.grant() : tokens.openSession();
  }

  /** Elections and restarts, among the nodes that take part. */
  private void disturb() {
    for (int faults = rng.below(4); faults > 0; faults--) {
      List<SimNode> present = world.nodes().stream().filter(node -> node != absent).toList();
      SimNode leader = present.stream().filter(SimNode::leads).findFirst().orElse(null);
      SimNode node = leader != null && rng.chance(0.6) ? leader : rng.pick(present);
      node.kill();
      pass(rng.around(SECOND));
      startWithWrongClock(node);
      pass(rng.around(SECOND));
    }
    pass(rng.around(SECOND));
  }

  /** A leader that is only cut off appends entries that no other node gets. */
  private void chooseAbsent() {
    if (world.nodes().size() == 1 || rng.chance(0.25)) {
      return;
    }
    awaitToken();
    SimNode node =
        world.leader() instanceof SimNode leader && rng.chance(0.75)
            ? leader
            : rng.pick(world.nodes());
    absent = node;
    world.trace().note(node.id() + " is cut off");
    for (SimNode other : world.nodes()) {
      world.network().cut(node.id(), other.id());
      world.network().cut(other.id(), node.id());
    }
    if (isBrief) {
      throttle(node);
    }
    pass(rng.between(SECOND / 20, SECOND / 5)); // The last messages arrive.
    if (!isBrief && rng.chance(0.6)) {
      node.stalls().pause(UNTIL_RESUMED);
    }
  }

  /** Each pause is shorter than the election timeout, so a leader excuses its silent peers. */
  private void throttle(SimNode node) {
    if (node == absent) {
      long pauseNanos = rng.between(SECOND / 5, SECOND / 4);
      node.stalls().pause(pauseNanos);
      world.scheduler().after(pauseNanos + SECOND / 1_000, () -> throttle(node));
    }
  }

  private List<Copy> copyFolders() {
    return world.nodes().stream()
        .filter(node -> node != absent)
        .map(node -> new Copy(node, new FolderCopy(node)))
        .toList();
  }

  private void returnTo(List<Copy> copies, long sharedIndex) {
    world.trace().note(copies.size() + " folders go back to entry " + sharedIndex);
    copies.forEach(copy -> copy.node().takeAway());
    copies.forEach(copy -> copy.node().putBack(copy.folder()));
    pass(isBrief ? BRIEF_DOWNTIME : DOWNTIME);
    world.goBack(sharedIndex);
    if (!isBrief) {
      tokens.lost();
    }

    List<SimNode> late = new ArrayList<>(copies.stream().map(Copy::node).toList());
    int first = world.nodes().size() / 2 + (absent == null ? 1 : 0);
    first = rng.chance(0.3) ? late.size() : first;
    for (; first > 0; first--) {
      startWithWrongClock(late.remove(rng.below(late.size())));
    }
    world.network().mendAll();
    if (absent instanceof SimNode node) {
      absent = null;
      node.stalls().end();
    }
    if (isBrief) {
      // Until the leader hears of the restart, its tokens are new, but lower than the lost ones.
      pass(SECOND / 2);
      tokens.lost();
    }
    pass(rng.around(3 * SECOND));
    late.forEach(this::startWithWrongClock);
    awaitToken();
  }

  private void startWithWrongClock(SimNode node) {
    SimClock clock = node.hardware().clock();
    long error =
        rng.chance(0.5)
            ? rng.pick(List.of(-MAX_CLOCK_ERROR_MILLIS, 0L, MAX_CLOCK_ERROR_MILLIS))
            : rng.between(-MAX_CLOCK_ERROR_MILLIS, MAX_CLOCK_ERROR_MILLIS);
    node.stepClock(clock.trueMillis() + earlierMillis + (isBrief ? 0 : error) - clock.wallMillis());
    node.join();
  }

  private void awaitToken() {
    long before = tokens.granted();
    new Phases(world).await("a token", () -> tokens.granted() > before);
  }

  private void pass(long nanos) {
    world.scheduler().runUntil(world.scheduler().nowNanos() + nanos);
  }
}
