package dev.palisade.cli.failover;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.DurationText;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.bench.Workload;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.cli.rig.MeasuredSystem;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.NodeView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Makes one leader after another fail under a steady load, and measures how long puts fail. */
@Command(
    name = "failover",
    description = {
      "Measure how long puts fail when the leader is killed, paused or cut off.",
      "",
      "Starts temporary clusters of three processes on this machine. A client writes every 5 ms,"
          + " whether or not earlier puts were answered. The result is the longest time without an"
          + " acknowledgement, from the fault to the first put that is sent after it and succeeds."
    },
    footer = {"", "Exits with 8 if five attempts in a row replace no leader that took puts."})
public final class FailoverCommand implements Callable<Integer> {
  private static final Duration LONGEST_GAP = Duration.ofSeconds(30);
  private static final int MOST_FAULTS = 10_000;
  private static final int MOST_MISSES = 5;

  /** A put that waits longer fails; the next one tries again. */
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  private final GlobalOptions options;

  @Option(
      names = "--kills",
      paramLabel = "N",
      defaultValue = "50",
      description = "How many leaders fail, for each kind of fault (default: ${DEFAULT-VALUE}).")
  private int kills;

  @Option(
      names = "--by",
      split = ",",
      paramLabel = "FAULT,…",
      defaultValue = "kill,stop,cut",
      description =
          "How the leader fails: kill (SIGKILL), stop (SIGSTOP), cut (disconnected from the other"
              + " nodes; default: ${DEFAULT-VALUE}).")
  private List<LeaderFault> by = new ArrayList<>();

  @Option(
      names = "--system",
      paramLabel = "SYSTEM",
      defaultValue = "palisade",
      description =
          "What to measure: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). etcd must be"
              + " installed, and runs with its default settings.")
  private MeasuredSystem system = MeasuredSystem.palisade;

  @Option(
      names = "--etcd-api",
      description = "Call Palisade as etcd is called: through etcd's API, on all nodes in turn.")
  private boolean etcdApi;

  @Option(
      names = "--election-timeout",
      paramLabel = "MS",
      description =
          "The nodes' election timeout, from 50 to 1500, with five heartbeats in it (default: the"
              + " system's own, 300 for Palisade and 1000 for etcd).")
  private @Nullable Integer electionMillis;

  @Option(
      names = "--settle",
      paramLabel = "MS",
      defaultValue = "1500",
      description =
          "Milliseconds from the recovery of the cluster to the next fault (default:"
              + " ${DEFAULT-VALUE}). A node that was killed needs longer to warm up.")
  private int settleMillis;

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      converter = DurationText.class,
      description =
          "Puts before the first fault of each cluster (default: none). New JVMs keep a"
              + " small machine busy for about 30s, and timeouts grow meanwhile.")
  private Duration warmUp = Duration.ZERO;

  @Option(names = "--json", description = "The same as -o json.")
  private boolean json;

  /** With the options of all commands. */
  public FailoverCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    OptionRange.check("--kills", kills, 1, MOST_FAULTS);
    OptionRange.check("--settle", settleMillis, 0, 3_600_000);
    if (electionMillis != null) {
      OptionRange.check("--election-timeout", electionMillis, 50, 1_500);
    }
    List<Gaps> all = new ArrayList<>();
    for (LeaderFault fault : by) {
      all.add(measure(fault));
    }
    if (json || options.wantsJson()) {
      options.environment().out().println(Json.object().put("failover", Gaps.table(all).json()));
    } else {
      options.environment().out().print(Gaps.table(all).text());
    }
    options.environment().out().flush();
    return ExitCode.OK;
  }

  private Gaps measure(LeaderFault fault) throws IOException, InterruptedException {
    List<Long> gaps = new ArrayList<>();
    options.progress("starting three nodes …");
    try (RigCluster cluster = setup(fault).start();
        SteadyPuts puts = new SteadyPuts(client(cluster))) {
      Thread.sleep(warmUp);
      while (gaps.size() < kills) {
        gaps.add(lose(cluster, puts, fault));
        options.progress(
            "%s, %d of %d: %d ms"
                .formatted(fault.title(), gaps.size(), kills, gaps.getLast() / 1_000_000));
      }
    }
    return new Gaps(fault, gaps);
  }

  private ClusterSetup setup(LeaderFault fault) throws IOException {
    List<String> flags = electionMillis == null ? List.of() : system.timingFlags(electionMillis);
    ClusterSetup setup =
        (etcdApi ? system.setup().withEtcdApi() : system.setup()).flags(_ -> flags);
    return fault == LeaderFault.cut ? setup.proxied() : setup;
  }

  private Workload client(RigCluster cluster) {
    return etcdApi
        ? MeasuredSystem.etcd.connect(cluster.etcdEndpoints(), DEADLINE)
        : system.connect(cluster.endpoints(), DEADLINE);
  }

  /** Replaces the leader once and returns the gap in nanoseconds. */
  private long lose(RigCluster cluster, SteadyPuts puts, LeaderFault fault)
      throws InterruptedException {
    for (int misses = 0; misses < MOST_MISSES; misses++) {
      OptionalLong gap = strike(cluster, puts, fault);
      if (gap.isPresent()) {
        return gap.getAsLong();
      }
    }
    throw new CommandFailed(
        ExitCode.UNDECIDED,
        "undecided: %d attempts in a row (%s) replaced no leader that took puts; run it again when this machine is less busy"
            .formatted(MOST_MISSES, fault.title()));
  }

  /** Empty if no put succeeded before the fault, or the fault missed the leader. */
  private OptionalLong strike(RigCluster cluster, SteadyPuts puts, LeaderFault fault)
      throws InterruptedException {
    cluster.awaitReady();
    // A client that is still connecting would add its own start to the gap.
    puts.begin();
    if (puts.awaitGap(LONGEST_GAP) < 0) {
      return OptionalLong.empty();
    }
    // So that faults occur at any moment between two heartbeats, in a cluster that has settled.
    TimeUnit.MILLISECONDS.sleep(
        ThreadLocalRandom.current().nextLong(settleMillis, settleMillis + 500));
    Cluster nodes = cluster.nodes();
    int leader = cluster.awaitLeader();
    NodeView before = nodes.observe(leader);
    if (!before.leads()) {
      return OptionalLong.empty();
    }
    puts.begin();
    Runnable heal = fault.inject(nodes, leader);
    long gap = puts.awaitGap(LONGEST_GAP);
    boolean isReplaced =
        nodes.nodes().stream()
            .anyMatch(node -> node != leader && nodes.observe(node).term() > before.term());
    heal.run();
    if (gap < 0) {
      throw new CommandFailed(
          ExitCode.UNHEALTHY,
          "after the leader, node %d, failed (%s), no put was acknowledged within %d s"
              .formatted(leader, fault.title(), LONGEST_GAP.toSeconds()));
    }
    return isReplaced ? OptionalLong.of(gap) : OptionalLong.empty();
  }
}
