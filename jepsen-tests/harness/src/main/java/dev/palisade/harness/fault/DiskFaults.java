package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.cluster.Preloaded;
import dev.palisade.harness.cluster.Preloaded.Disk;
import dev.palisade.harness.cluster.UnsyncedWrites;
import dev.palisade.harness.fault.Fault.Exclusive;
import dev.palisade.harness.fault.Fault.Span;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/** Disk faults. None of them loses data whose sync has succeeded. */
final class DiskFaults {
  private static final NodeFault.Kind SHIM =
      new NodeFault.Kind(Family.DISK, Set.of(Preload.DISK), Set.of(Exclusive.FILES), Span.LONG);
  private static final NodeFault.Kind FLIP =
      new NodeFault.Kind(
          Family.DISK, Set.of(), Set.of(Exclusive.FILES, Exclusive.COPY), new Span(1_000, 4_000));

  /** After this time without a write, a node has nothing to lose. */
  private static final long UNSYNCED_MILLIS = 500;

  private DiskFaults() {}

  static List<Fault> all() {
    return List.of(
        shim("disk-full", "One node's disk is full.", Disk.FULL, "disk of n%d full"),
        shim(
            "disk-stalled",
            "One node's writes and syncs hang.",
            Disk.STALLED,
            "disk of n%d stalled"),
        shim(
            "disk-slow",
            "Each sync of one node takes 100 ms longer.",
            Disk.SLOW,
            "syncs of n%d take 100 ms longer"),
        new NodeFault(
            "disk-stalling",
            "One node's disk hangs for 0.2 to 5 s, again and again.",
            SHIM.lasting(Span.SHORT),
            NodeFault.toOne(DiskFaults::stalling)),
        shim("disk-sync-fails", "One node's syncs fail.", Disk.SYNC_FAILS, "syncs of n%d fail"),
        new NodeFault(
            "disk-torn-tail",
            "One node is killed before a sync returns, and part of what it wrote is lost.",
            SHIM,
            NodeFault.toOne(DiskFaults::tornTail)),
        new NodeFault(
            "disk-power-loss",
            "All nodes lose power at the same moment, and each loses part of its unsynced writes.",
            SHIM,
            PowerLoss::begin),
        new NodeFault(
            "disk-flip-log",
            "One bit of a stopped node's log is flipped before it restarts; healing restores it.",
            FLIP,
            NodeFault.toOne((cluster, node, rng) -> flip(cluster, node, rng, true))),
        new NodeFault(
            "disk-flip-state",
            "One bit of a stopped node's state is flipped before it restarts; healing restores it.",
            FLIP,
            NodeFault.toOne((cluster, node, rng) -> flip(cluster, node, rng, false))));
  }

  private static Fault shim(String name, String explanation, Disk what, String text) {
    return new NodeFault(
        name,
        explanation,
        SHIM,
        NodeFault.toOne((cluster, node, _) -> set(cluster, node, what, text.formatted(node))));
  }

  static Injection set(Cluster cluster, int node, Disk what, String text) {
    cluster.preloaded(node).setDisk(what);
    return Injected.nodes(text, List.of(node), () -> heal(cluster, node));
  }

  static Injection stalling(Cluster cluster, int node, RandomGenerator rng) {
    RandomGenerator own = new SplittableRandom(rng.nextLong());
    Repeating stalls =
        Repeating.inTurns(
            "disk-stalling",
            () -> {
              cluster.preloaded(node).setDisk(Disk.STALLED);
              return Math.round(200 * Math.pow(25, own.nextDouble()));
            },
            () -> {
              cluster.preloaded(node).setDisk(Disk.FINE);
              return own.nextLong(200, 1_500);
            });
    return Injected.nodes(
        "disk of n%d stalls again and again".formatted(node),
        List.of(node),
        () -> stalls.stopAnd(() -> heal(cluster, node)));
  }

  private static void heal(Cluster cluster, int node) {
    cluster.preloaded(node).setDisk(Disk.FINE);
    cluster.start(node); // It may have stopped itself, which is correct.
  }

  private static Injection tornTail(Cluster cluster, int node, RandomGenerator rng) {
    Preloaded files = cluster.preloaded(node);
    UnsyncedWrites unsynced = files.unsynced();
    unsynced.forget();
    Optional<String> torn;
    try {
      files.setDisk(Disk.UNSYNCED);
      awaitWrites(files);
      cluster.kill(node);
      torn = unsynced.tear(cluster.system().logDirectory(cluster.plan(node)), rng);
    } finally {
      files.setDisk(Disk.FINE);
      unsynced.forget();
    }
    Runnable undo = () -> cluster.start(node);
    return torn.map(
            lost -> Injected.nodes("n%d killed, %s".formatted(node, lost), List.of(node), undo))
        .orElseGet(() -> Injected.missed("n%d killed with nothing unsynced".formatted(node), undo));
  }

  private static void awaitWrites(Preloaded files) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(UNSYNCED_MILLIS);
    // Two calls: a recorded write, and the sync that waits for it.
    while (files.touched() < 2 && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
    }
  }

  private static Injection flip(Cluster cluster, int node, RandomGenerator rng, boolean log) {
    NodePlan plan = cluster.plan(node);
    cluster.kill(node);
    Path below = log ? cluster.system().logDirectory(plan) : cluster.system().stateDirectory(plan);
    FlippedBit flipped = FlippedBit.somewhere(below, rng);
    cluster.start(node);
    String done = "n" + node + " restarted with " + flipped;
    if (!flipped.isFlipped()) {
      return Injected.missed(done);
    }
    return Injected.nodes(
        done,
        List.of(node),
        () -> {
          if (cluster.plan(node).equals(plan)) { // Otherwise it was replaced, including its files.
            cluster.kill(node);
            flipped.putBack();
            cluster.start(node);
          }
        });
  }
}
