package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.ClientProcess;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.SmallDisks;
import dev.palisade.harness.fault.Condition.Effect;
import dev.palisade.harness.fault.Condition.Imposed;
import dev.palisade.harness.net.Address;
import dev.palisade.harness.net.Commands;
import dev.palisade.harness.net.Impairment;
import dev.palisade.harness.net.Link;
import dev.palisade.internal.processes.JavaProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lasting conditions, for three nodes behind proxies. Each works the same on every system. */
public final class Conditions {
  private static final int LOOPS = 8;
  private static final long CROWD = 1_000;
  private static final long FREE_BYTES = 5L << 30;

  /** Without the file system's own tables, 3 % of it are a little more than 5 GiB. */
  private static final int DISK_MIB = 172 << 10;

  private static final Condition FULL_DISK =
      new Condition(
          "disk-97",
          Family.DISK,
          "Other files fill 97 % of each disk, and 5 GiB are free.",
          SmallDisks::unavailableReason,
          Conditions::fillDisks);

  /** A young leader may bear a mild fault, so those lie far apart. The worst come last. */
  private static final List<Condition> ALL =
      List.of(
          new Condition(
              "calm",
              Family.PROCESS,
              "Nothing disturbs the cluster.",
              Optional::empty,
              (cluster, _) -> new Imposed(cluster.nodes(), () -> new Effect(true, "no fault"))),
          roundTrips(50),
          FULL_DISK,
          syncs(20, false),
          syncs(20, true),
          roundTrips(400),
          links(
              "loss-10",
              "10 % of the packets between nodes are lost.",
              new Impairment.Loss(0.1),
              Conditions::allLinks),
          syncs(500, false),
          syncs(500, true),
          new Condition(
              "busy-loops",
              Family.PROCESS,
              "Eight busy loops compete for the processors.",
              Conditions::idleProcessors,
              Conditions::busyLoops),
          new Condition(
              "tls-crowd",
              Family.HOSTILE,
              "1,000 clients with TLS arrive at the leader at once.",
              Optional::empty,
              Conditions::crowd),
          links(
              "one-follower",
              "The leader reaches only one follower.",
              new Impairment.Cut(),
              Conditions::linksToAFollower),
          syncs(3_000, false),
          syncs(3_000, true));

  private Conditions() {}

  /** All of them, in the order of a run. */
  public static List<Condition> all() {
    return ALL;
  }

  /**
   * Finds one by its name.
   *
   * @throws IllegalArgumentException for an unknown name; lists the known ones
   */
  public static Condition named(String name) {
    List<String> names = ALL.stream().map(Condition::name).toList();
    if (!names.contains(name)) {
      throw new IllegalArgumentException(
          "unknown condition '%s'; expected one of %s".formatted(name, String.join(", ", names)));
    }
    return ALL.get(names.indexOf(name));
  }

  /** The size of the disk that each node needs for this plan; 0 for none. */
  public static int diskMib(FaultPlan plan) {
    return plan.faults().contains(FULL_DISK) ? DISK_MIB : 0;
  }

  private static Condition syncs(int millis, boolean onAll) {
    return new Condition(
        "sync-" + millis + "ms-" + (onAll ? "all" : "leader"),
        Family.DISK,
        "Each sync of %s takes %,d ms longer."
            .formatted(onAll ? "all nodes" : "the leader", millis),
        DelayedSyncs::unavailableReason,
        (cluster, undo) -> {
          List<Integer> nodes = onAll ? cluster.nodes() : List.of(leader(cluster));
          List<DelayedSyncs> disks = new ArrayList<>();
          for (int node : nodes) {
            disks.add(DelayedSyncs.of(cluster, node, Duration.ofMillis(millis)));
            undo.accept(disks.getLast()::close);
          }
          return new Imposed(
              nodes,
              () ->
                  noneIsZero(
                      "delayed syncs of each slow node",
                      disks.stream().map(DelayedSyncs::count).toList()));
        });
  }

  private static Condition roundTrips(int millis) {
    return links(
        "round-trip-" + millis + "ms",
        "A round trip between nodes takes " + millis + " ms.",
        new Impairment.Delay(millis / 2, 0),
        Conditions::allLinks);
  }

  private static Condition links(
      String name, String explanation, Impairment impairment, Function<Cluster, List<Link>> which) {
    return new Condition(
        name,
        Family.NETWORK,
        explanation,
        Optional::empty,
        (cluster, undo) -> {
          List<Link> links = which.apply(cluster);
          LongSupplier heldUp = () -> links.stream().mapToLong(cluster.net()::timesHeldUp).sum();
          long before = heldUp.getAsLong();
          undo.accept(cluster.net().impair(links, impairment)::off);
          return new Imposed(
              links.stream().map(Link::from).toList(),
              () ->
                  noneIsZero(
                      "times that a proxy held up data", List.of(heldUp.getAsLong() - before)));
        });
  }

  private static List<Link> allLinks(Cluster cluster) {
    return Link.oneWay(cluster.nodes(), cluster.nodes());
  }

  private static List<Link> linksToAFollower(Cluster cluster) {
    List<Integer> leader = List.of(leader(cluster));
    return Link.between(leader, Victims.others(cluster, leader).subList(0, 1));
  }

  private static Imposed fillDisks(Cluster cluster, Consumer<Runnable> undo) throws IOException {
    List<FileStore> disks = new ArrayList<>();
    for (int node : cluster.nodes()) {
      Path file = cluster.fillDisk(node, FREE_BYTES);
      undo.accept(() -> Commands.run(List.of("rm", file.toString()), ""));
      disks.add(Files.getFileStore(file));
    }
    return new Imposed(
        cluster.nodes(),
        () -> {
          long free = 0;
          for (FileStore disk : disks) {
            free = Math.max(free, disk.getUsableSpace());
          }
          long percent = Math.round(100 - 100.0 * free / disks.getFirst().getTotalSpace());
          return new Effect(
              percent >= 97,
              "the emptiest disk was %d %% full, with %,d MiB free".formatted(percent, free >> 20));
        });
  }

  private static Optional<String> idleProcessors() {
    return Runtime.getRuntime().availableProcessors() > LOOPS
        ? Optional.of("eight loops leave processors idle; start the command with taskset -c 0,1")
        : Optional.empty();
  }

  private static Imposed busyLoops(Cluster cluster, Consumer<Runnable> undo) {
    List<String> whileThisRuns = List.of("/bin/sh", "-c", "while kill -0 $PPID; do :; done");
    List<ClientProcess> loops = new ArrayList<>();
    for (int i = 0; i < LOOPS; i++) {
      loops.add(start(cluster, "busy-loop", whileThisRuns, undo));
    }
    return new Imposed(
        cluster.nodes(),
        () ->
            noneIsZero(
                "ms of processor time of each loop",
                loops.stream().map(Conditions::processorMillis).toList()));
  }

  private static long processorMillis(ClientProcess loop) {
    return ProcessHandle.of(loop.pid())
        .flatMap(process -> process.info().totalCpuDuration())
        .map(Duration::toMillis)
        .orElse(0L);
  }

  private static Imposed crowd(Cluster cluster, Consumer<Runnable> undo) throws IOException {
    int leader = leader(cluster);
    Address port = cluster.system().etcdAddress(cluster.plan(leader));
    List<String> arguments =
        Stream.of(CROWD, String.valueOf(cluster.clientTls().folder()), port.host(), port.port())
            .map(String::valueOf)
            .toList();
    List<String> line = new ArrayList<>(JavaProgram.line(CrowdProgram.class, 512, arguments));
    line.remove("-XX:TieredStopAtLevel=1"); // Handshakes need the optimizing compiler.
    BufferedReader output =
        new BufferedReader(
            new InputStreamReader(
                start(cluster, "crowd", line, undo).output(), StandardCharsets.UTF_8));
    long arrived = nextNumber(output);
    return new Imposed(
        List.of(leader),
        () -> {
          long connected = nextNumber(output);
          long served = nextNumber(output);
          long millis = nextNumber(output);
          return new Effect(
              connected > 0,
              "%,d new clients connected, and %,d were served within %,d ms"
                  .formatted(connected, served, millis),
              Map.of("crowd", arrived, "crowdServed", served));
        });
  }

  /** The JVM may print warnings in between. */
  private static long nextNumber(BufferedReader crowd) throws IOException {
    return crowd
        .lines()
        .filter(line -> line.matches("\\d+"))
        .findFirst()
        .map(Long::valueOf)
        .orElseThrow(() -> new IOException("the crowd's process has ended; see crowd.log"));
  }

  private static ClientProcess start(
      Cluster cluster, String name, List<String> line, Consumer<Runnable> undo) {
    ClientProcess process =
        cluster.startClient(name, line, cluster.plan(1).directory().resolveSibling(name + ".log"));
    undo.accept(process::close);
    return process;
  }

  private static int leader(Cluster cluster) {
    return cluster.leader().orElseThrow(() -> new ClusterException("no node leads"));
  }

  private static Effect noneIsZero(String what, List<Long> counts) {
    return new Effect(
        !counts.contains(0L),
        what + ": " + counts.stream().map(String::valueOf).collect(Collectors.joining(", ")));
  }
}
