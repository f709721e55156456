package dev.palisade.sim.study;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Verdict;
import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.SimClient;
import dev.palisade.sim.fault.GrayFault;
import dev.palisade.sim.fault.Hardship;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One run of a cluster with one partial failure, which all detectors watch. The failure begins
 * after 15 seconds, and the detectors watch it for another 20. Not thread-safe.
 */
final class DetectionTrial {
  static final long BEFORE_NANOS = 15_000_000_000L;
  static final long WATCHED_NANOS = 20_000_000_000L;
  private static final long STEP_NANOS = 100_000_000;

  /**
   * What happens in a trial.
   *
   * @param kind of failure; null for a healthy cluster
   * @param busyness factor for the time that processes and disks take
   * @param watchedNanos for how long the detectors are watched
   * @param isStarved whether other programs fill the processors
   */
  record Setup(
      GrayFault.@Nullable Kind kind,
      int nodes,
      int busyness,
      long seed,
      long watchedNanos,
      boolean isStarved) {
    Setup(GrayFault.@Nullable Kind kind, int nodes, int busyness, long seed, long watchedNanos) {
      this(kind, nodes, busyness, seed, watchedNanos, false);
    }
  }

  /** The result for one detector. */
  static final class Result {
    /** From the failure until a majority names it; -1 if that never happened. */
    long namedNanos = -1;

    /** Nodes that were accused although they worked, each once. */
    final TreeSet<String> falselyAccused = new TreeSet<>();
  }

  private final Setup setup;
  private final World world;
  private final List<NodeWatchers> watchers = new ArrayList<>();
  private final EnumMap<DetectorKind, Result> results = new EnumMap<>(DetectorKind.class);
  private @Nullable GrayFault fault;

  private DetectionTrial(Setup setup) {
    this.setup = setup;
    Rng rng = Rng.of(setup.seed(), "detection");
    Settings settings =
        Settings.of(rng, 0, 0)
            .forLongRuns()
            .forDetection(setup.nodes(), 0, new DetectorSettings(8, 500, false), setup.busyness());
    world = new World(setup.seed(), settings, ServerSettings.DEFAULT, null);
    if (setup.isStarved()) {
      Hardship.starve(world);
    }
    DetectorKind.all().forEach(each -> results.put(each, new Result()));
    if (setup.kind() != null) {
      world.nodes().forEach(node -> watchers.add(new NodeWatchers(world, node, watchers)));
    }
  }

  static Map<DetectorKind, Result> run(Setup setup) {
    DetectionTrial trial = new DetectionTrial(setup);
    trial.run();
    return trial.results;
  }

  private void run() {
    world.nodes().forEach(SimNode::join);
    watchers.forEach(NodeWatchers::start);
    OutcomeCounts counts = new OutcomeCounts();
    for (int i = 1; i <= 2; i++) {
      new SimClient(world, i, 100_000_000, counts).start(1);
    }
    world.scheduler().runUntil(BEFORE_NANOS);
    begin();
    long end = BEFORE_NANOS + setup.watchedNanos();
    while (world.scheduler().nowNanos() < end) {
      world.scheduler().runUntil(world.scheduler().nowNanos() + STEP_NANOS);
      results.forEach(this::look);
    }
  }

  /** The leader fails in more than half of the trials. */
  private void begin() {
    if (setup.kind() == null) {
      return;
    }
    Rng rng = Rng.of(setup.seed(), "failure");
    SimNode leader = world.leader();
    SimNode node = choose(leader, rng);
    List<SimNode> others = world.nodes().stream().filter(each -> each != node).toList();
    fault = new GrayFault(world, setup.kind(), node, rng.pick(others).id(), rng);
    fault.begin();
  }

  private SimNode choose(@Nullable SimNode leader, Rng rng) {
    if (setup.kind() == GrayFault.Kind.SLOW_ENTRIES) {
      return rng.pick(world.nodes().stream().filter(each -> each != leader).toList());
    }
    return leader != null && rng.chance(0.5) ? leader : rng.pick(world.nodes());
  }

  /** The slow score needs 21 seconds, and only a stalling disk is slow enough for it. */
  static long watchedNanos(GrayFault.Kind kind) {
    return kind == GrayFault.Kind.STALLING_DISK ? 3 * WATCHED_NANOS : WATCHED_NANOS;
  }

  private void look(DetectorKind contender, Result result) {
    int naming = 0;
    for (SimNode node : world.nodes()) {
      naming += names(contender, node, result) ? 1 : 0;
    }
    GrayFault now = fault;
    if (now != null && result.namedNanos < 0 && naming >= needed(contender, now)) {
      result.namedNanos = world.scheduler().nowNanos() - BEFORE_NANOS;
    }
  }

  /**
   * How many nodes must name the failure. Palisade's nodes exchange their findings, so a majority
   * must name it. With the other detectors, one node is enough for a link, because only its ends
   * can know, and for a disk, which only its own node judges.
   */
  private int needed(DetectorKind contender, GrayFault now) {
    boolean isOneEnough =
        contender == DetectorKind.SLOW_SCORE
            || contender != DetectorKind.PALISADE && now.kind().isOfLink();
    return isOneEnough ? 1 : setup.nodes() / 2 + 1 - (isSelfBlind(contender) ? 1 : 0);
  }

  /**
   * These detectors never accuse the node on which they run, so one node fewer can name the
   * failure.
   */
  private static boolean isSelfBlind(DetectorKind contender) {
    return contender != DetectorKind.PALISADE;
  }

  /** Whether this node names the failure; also notes whom it accuses falsely. */
  private boolean names(DetectorKind contender, SimNode node, Result result) {
    boolean isNamed = false;
    if (contender == DetectorKind.PALISADE) {
      Health health = node.health();
      for (Verdict verdict : health == null ? List.<Verdict>of() : health.verdicts()) {
        boolean isRight = isRight(verdict);
        isNamed |= isRight;
        if (!isRight) {
          result.falselyAccused.add(verdict.kind() + " " + verdict.node() + " " + verdict.to());
        }
      }
      return isNamed;
    }
    for (NodeWatchers each : watchers) {
      if (each.node().equals(node.id())) {
        for (NodeId accused : each.accusedBy(contender)) {
          boolean isRight = isRight(accused);
          isNamed |= isRight;
          if (!isRight) {
            result.falselyAccused.add(accused.toString());
          }
        }
      }
    }
    return isNamed;
  }

  /** A failure of a link must be named with its direction. */
  private boolean isRight(Verdict verdict) {
    GrayFault now = fault;
    if (now == null) {
      return false;
    }
    if (now.kind() == GrayFault.Kind.SLOW_PROCESSOR || now.kind() == GrayFault.Kind.PAUSES) {
      // An operator would search the network or the disk in vain.
      return verdict.node().equals(now.node())
          && (verdict.kind() == Verdict.Kind.PROCESS || verdict.kind() == Verdict.Kind.DOWN);
    }
    return now.kind().isOfLink()
        ? verdict.node().equals(now.node()) && now.to().equals(verdict.to())
        : verdict.concerns(now.node());
  }

  /** The other detectors do not know links, so naming either end is right. */
  private boolean isRight(NodeId accused) {
    GrayFault now = fault;
    return now != null
        && (accused.equals(now.node()) || now.kind().isOfLink() && accused.equals(now.to()));
  }
}
