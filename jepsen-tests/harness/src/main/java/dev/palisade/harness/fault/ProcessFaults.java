package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.Life;
import dev.palisade.harness.fault.Fault.Exclusive;
import dev.palisade.harness.fault.Fault.Span;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Processes that are killed, restarted, frozen or throttled. */
final class ProcessFaults {
  private static final NodeFault.Kind LIFE =
      new NodeFault.Kind(Family.PROCESS, Set.of(), Set.of(), Span.SHORT);
  private static final NodeFault.Kind PAUSES =
      new NodeFault.Kind(Family.PROCESS, Set.of(), Set.of(Exclusive.PAUSES), Span.LONG);

  /** A run may shorten it. */
  private static final Span PAUSE = new Span(1_000, 60_000);

  private static final int SLOW_PERIOD_MILLIS = 40;

  private ProcessFaults() {}

  static List<Fault> all() {
    return List.of(
        new NodeFault(
            "kill",
            "Fewer than half of the nodes are killed by SIGKILL.",
            LIFE,
            ProcessFaults::kill),
        new NodeFault(
            "kill-all", "All nodes are killed at the same time.", LIFE, ProcessFaults::killAll),
        new NodeFault(
            "restart",
            "One node is shut down cleanly and restarted at once.",
            LIFE,
            NodeFault.toOne(ProcessFaults::restart)),
        new NodeFault(
            "pause",
            "Fewer than half of the nodes are paused for 1 to 60 seconds.",
            PAUSES.lasting(PAUSE),
            ProcessFaults::pause),
        new NodeFault(
            "gc-pauses",
            "One node is paused for 200 to 600 ms every second or two, as by a garbage collector.",
            PAUSES.lasting(Span.SHORT),
            NodeFault.toOne(ProcessFaults::gcPauses)),
        new NodeFault(
            "slow-cpu",
            "One node is throttled to 5 to 33 % of its running time.",
            PAUSES,
            NodeFault.toOne(ProcessFaults::slowCpu)));
  }

  private static Injection kill(Cluster cluster, RandomGenerator rng) {
    return killed(Victims.minority(cluster, rng), cluster);
  }

  private static Injection killAll(Cluster cluster, RandomGenerator rng) {
    return killed(Victims.shuffled(cluster, rng), cluster);
  }

  /** Nodes that another fault has killed are left to that fault. */
  static Injection killed(List<Integer> victims, Cluster cluster) {
    List<Integer> killed = victims.stream().filter(cluster::kill).toList();
    return killed.isEmpty()
        ? Injected.missed("none killed: " + Victims.show(victims) + " not running")
        : Injected.nodes(
            Victims.show(killed) + " killed", killed, () -> killed.forEach(cluster::start));
  }

  private static Injection restart(Cluster cluster, int node, RandomGenerator rng) {
    boolean stopped = cluster.stop(node);
    cluster.start(node);
    return stopped
        ? Injected.nodes("n" + node + " restarted", List.of(node), () -> {})
        : Injected.missed("n" + node + " exited before it was stopped");
  }

  private static Injection pause(Cluster cluster, RandomGenerator rng) {
    return paused(Victims.minority(cluster, rng), cluster);
  }

  static Injection paused(List<Integer> victims, Cluster cluster) {
    List<Integer> paused = victims.stream().filter(cluster::pause).toList();
    return paused.isEmpty()
        ? Injected.missed("none paused: " + Victims.show(victims) + " not running")
        : Injected.nodes(
            Victims.show(paused) + " paused", paused, () -> paused.forEach(cluster::resume));
  }

  static Injection gcPauses(Cluster cluster, int node, RandomGenerator rng) {
    RandomGenerator own = new SplittableRandom(rng.nextLong());
    return pauseOften(
        cluster,
        node,
        () -> own.nextLong(200, 601),
        () -> own.nextLong(800, 1_401),
        "n%d paused again and again".formatted(node));
  }

  static Injection slowCpu(Cluster cluster, int node, RandomGenerator rng) {
    int runs = rng.nextInt(SLOW_PERIOD_MILLIS / 20, SLOW_PERIOD_MILLIS / 3 + 1);
    String text = "n%d runs %d %% of the time".formatted(node, 100 * runs / SLOW_PERIOD_MILLIS);
    return pauseOften(cluster, node, () -> SLOW_PERIOD_MILLIS - runs, () -> runs, text);
  }

  private static Injection pauseOften(
      Cluster cluster,
      int node,
      LongSupplier pausedMillis,
      LongSupplier runningMillis,
      String text) {
    if (cluster.life(node) != Life.UP) {
      return Injected.missed("n" + node + " was not running");
    }
    Repeating pauses =
        Repeating.inTurns(
            "pauses",
            () -> {
              cluster.pause(node);
              return pausedMillis.getAsLong();
            },
            () -> {
              cluster.resume(node);
              return runningMillis.getAsLong();
            });
    return Injected.nodes(text, List.of(node), () -> pauses.stopAnd(() -> cluster.resume(node)));
  }
}
