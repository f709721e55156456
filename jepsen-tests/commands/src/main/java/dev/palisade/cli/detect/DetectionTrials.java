package dev.palisade.cli.detect;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.cli.rig.Times;
import dev.palisade.client.Bytes;
import dev.palisade.client.ObservedHealth.Failure;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.harness.fault.Injection;
import dev.palisade.harness.fault.PartialFault;
import dev.palisade.harness.net.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Injects one partial fault into a cluster of real processes, again and again, and measures how
 * soon a majority of the nodes names it. Every other trial hits the leader. Not thread-safe.
 */
final class DetectionTrials {
  private static final long WATCHED_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final long SETTLE_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** The nodes learn what is usual in this time, and compile their code. */
  private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LOOK_MILLIS = 250;
  private static final int PUTS_OF_A_LOOK = 5;

  /** A node allows a write 10 ms and 20 waits for a processor, so this wait hides 100 ms. */
  private static final long HIDING_WAIT_MICROS = 4_500;

  /** Larger than a packet. */
  private static final String VALUE = "v".repeat(2_000);

  /**
   * What the trials of one fault showed.
   *
   * @param named the times until the fault was named
   * @param accusations verdicts about healthy nodes, once for each trial in which they appeared
   * @param elections trials in which a new term began before the fault was named
   */
  record Result(PartialFault fault, Times named, List<String> accusations, int elections) {}

  private final PartialFault fault;
  private final BreakableNodes nodes;
  private final RigCluster cluster;
  private final PalisadeClient client;
  private final Set<String> accused = new TreeSet<>();

  private DetectionTrials(
      PartialFault fault, BreakableNodes nodes, RigCluster cluster, PalisadeClient client) {
    this.fault = fault;
    this.nodes = nodes;
    this.cluster = cluster;
    this.client = client;
  }

  /** Runs the trials in a new cluster that is removed afterwards. */
  static Result run(PartialFault fault, int trials, Consumer<String> progress)
      throws IOException, InterruptedException {
    BreakableNodes nodes = new BreakableNodes();
    try (TemporaryFolder folder = TemporaryFolder.create();
        RigCluster cluster = nodes.setup(fault, folder.path()).startIn(folder);
        PalisadeClient client = cluster.client(Duration.ofSeconds(1)).build()) {
      return new DetectionTrials(fault, nodes, cluster, client).run(trials, progress);
    }
  }

  private Result run(int trials, Consumer<String> progress) throws InterruptedException {
    Times named = new Times();
    List<String> accusations = new ArrayList<>();
    int elections = 0;
    awaitQuiet(WARM_UP_NANOS, _ -> {});
    for (int trial = 0; trial < trials; trial++) {
      Link link = victim(trial);
      long term = cluster.term();
      accused.clear();
      long began = System.nanoTime();
      Injection injection = fault.begin(cluster.nodes(), link, nodes, ThreadLocalRandom.current());
      try {
        OptionalLong nanos = awaitNamed(link, began);
        named.add(nanos);
        requireReached(injection, link.from());
        if (nanos.isEmpty() && fault == PartialFault.SLOW_DISK) {
          requireNoticeable(link.from());
        }
        elections += cluster.term() > term ? 1 : 0;
      } finally {
        injection.heal();
      }
      awaitQuiet(QUIET_NANOS, failure -> noteIfWrong(failure, link));
      accusations.addAll(accused);
      progress.accept("%s: %s; falsely accused: %s".formatted(fault.sentence(), named, accused));
    }
    return new Result(fault, named, accusations, elections);
  }

  private void requireReached(Injection injection, int node) {
    // A stalling disk is not among these, because each stall resets the count.
    boolean isCounted =
        Set.of(PartialFault.SLOW_DISK, PartialFault.VERY_SLOW_DISK, PartialFault.FULL_DISK)
            .contains(fault);
    if (injection.isMissed() || (isCounted && cluster.nodes().preloaded(node).touched() == 0)) {
      throw new CommandFailed(
          ExitCode.UNDECIDED,
          "undecided: the failure '%s' did not reach node %d; lower --jobs, or choose others with --failure"
              .formatted(fault.sentence(), node));
    }
  }

  private void requireNoticeable(int node) {
    long waitMicros =
        client
            .status(cluster.nodes().clientAddress(node).toString())
            .surroundings()
            .processorWaitMicros();
    if (waitMicros >= HIDING_WAIT_MICROS) {
      throw new CommandFailed(
          ExitCode.UNDECIDED,
          "undecided: node %d waits %d ms for a processor, which would explain its slow syncs; lower --jobs, or use --failure very-slow-disk"
              .formatted(node, waitMicros / 1_000));
    }
  }

  /** From the leader or a follower to the next follower. */
  private Link victim(int trial) throws InterruptedException {
    int leader = cluster.awaitLeader();
    int first = leader % 3 + 1;
    boolean hitsLeader = trial % 2 == 0 && fault != PartialFault.SLOW_ENTRIES;
    return new Link(hitsLeader ? leader : first, first % 3 + 1);
  }

  private OptionalLong awaitNamed(Link link, long beganNanos) throws InterruptedException {
    // A restart or a busy machine alone makes a node silent, so these verdicts must give the cause.
    String cause =
        switch (fault) {
          case TLS, DNS -> fault.name();
          case SLOW_DISK, VERY_SLOW_DISK -> "disk";
          case CLOCK_AHEAD, CLOCK_DRIFT, CLOCK_STEP -> "clock";
          default -> "";
        };
    while (System.nanoTime() - beganNanos < WATCHED_NANOS) {
      int naming = 0;
      boolean hasCause = false;
      for (List<Failure> failures : look(link.from())) {
        failures.forEach(failure -> noteIfWrong(failure, link));
        List<Failure> right = failures.stream().filter(each -> names(each, link)).toList();
        naming += right.isEmpty() ? 0 : 1;
        hasCause |= right.stream().anyMatch(each -> each.sentence().contains(cause));
      }
      if (naming >= 2 && hasCause) {
        return OptionalLong.of(System.nanoTime() - beganNanos);
      }
    }
    return OptionalLong.empty();
  }

  /** A failure of a link must be named with its direction. */
  private boolean names(Failure failure, Link link) {
    return failure.node() == link.from() && (!fault.isOfLink() || failure.to() == link.to());
  }

  private void noteIfWrong(Failure failure, Link link) {
    if (failure.node() != link.from() && failure.to() != link.from()) {
      accused.add(failure.sentence().split(":", 2)[0]);
    }
  }

  /** Waits until all nodes have answered for this long without a verdict. */
  private void awaitQuiet(long nanos, Consumer<Failure> seen) throws InterruptedException {
    cluster.awaitReady();
    long began = System.nanoTime();
    long quietSince = began;
    while (System.nanoTime() - quietSince < nanos) {
      List<List<Failure>> views = look(0);
      List<Failure> all = views.stream().flatMap(List::stream).toList();
      all.forEach(seen);
      if (views.size() < 3 || !all.isEmpty()) {
        quietSince = System.nanoTime();
        cluster.nodes().revive();
      }
      if (quietSince - began > SETTLE_NANOS) {
        throw new CommandFailed(
            ExitCode.UNHEALTHY,
            "the nodes still observe failures after two minutes without a fault: " + all);
      }
    }
  }

  /**
   * Makes some puts, waits, and returns the verdicts of each node that answers.
   *
   * @param victim a node that is not asked if the fault pauses it; 0 for none
   */
  private List<List<Failure>> look(int victim) throws InterruptedException {
    for (int i = 0; i < PUTS_OF_A_LOOK; i++) {
      var unused = client.putAsync(Bytes.of("trial/" + i), Bytes.of(VALUE));
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS / PUTS_OF_A_LOOK);
    }
    List<List<Failure>> views = new ArrayList<>();
    for (int node : cluster.nodes().nodes()) {
      if (node != victim || fault != PartialFault.PAUSES) {
        failuresAt(node).ifPresent(views::add);
      }
    }
    return views;
  }

  private Optional<List<Failure>> failuresAt(int node) {
    try {
      return Optional.of(
          client.status(cluster.nodes().clientAddress(node).toString()).observed().failures());
    } catch (PalisadeException unanswered) {
      return Optional.empty();
    }
  }
}
