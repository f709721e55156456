package dev.palisade.cli.storm;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.DurationText;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.rig.MeasuredSystem;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.cli.storm.StormResult.Judgement;
import dev.palisade.cli.storm.StormResult.Verdict;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.net.NetException;
import dev.palisade.sim.storm.ClientKind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs drills, and prints what clients saw. */
@Command(
    name = "storm",
    description = {
      "Disturb a cluster at 70 %% of its capacity for a while, and measure whether it recovers.",
      "",
      "Starts a temporary cluster of three processes on this machine. For each run, it measures the"
          + " capacity, and makes 70 %% as many calls per second, however long the answers take. A"
          + " cluster passes if, 10 s after the trigger, it answers at least 90 %% as many calls"
          + " within 500 ms as before, no lease was lost, and no needless election took place."
    },
    footer = {
      "",
      "Exit codes: 0 passed, 7 failed, 8 undecided: the machine is too busy, or the trigger had no effect."
    })
public final class StormCommand implements Callable<Integer> {
  private static final Duration SHORTEST = Duration.ofSeconds(2);

  private final GlobalOptions options;

  @Option(
      names = "--trigger",
      split = ",",
      paramLabel = "TRIGGER,…",
      defaultValue = "load",
      description =
          "What disturbs the cluster: load (three times what it can answer), flood (ten times), leader (killed), node"
              + " (a follower is missing), disk (the leader's syncs take 100 ms longer), ranges"
              + " (clients read as many large ranges as they can), sessions (clients open as many"
              + " sessions as they can, and these expire), restart (all nodes are killed; default:"
              + " ${DEFAULT-VALUE}).")
  private List<Trigger> triggers = new ArrayList<>();

  @Option(
      names = "--length",
      paramLabel = "TIME",
      defaultValue = "30s",
      converter = DurationText.class,
      description = "How long the trigger lasts, at least 2s (default: ${DEFAULT-VALUE}).")
  private Duration length = Duration.ofSeconds(30);

  @Option(
      names = "--clients",
      paramLabel = "KIND",
      description =
          "ours (the Java client), grpc (plain gRPC calls with a retry policy) or naive (plain gRPC"
              + " calls, repeated until they succeed). Default: ours, and grpc for etcd.")
  private @Nullable ClientKind clients;

  @Option(
      names = "--system",
      paramLabel = "NAME",
      defaultValue = "palisade",
      description = "palisade, or the etcd of this machine (default: ${DEFAULT-VALUE}).")
  private MeasuredSystem system = MeasuredSystem.palisade;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "1",
      description = "How often each trigger disturbs the cluster (default: ${DEFAULT-VALUE}).")
  private int runs = 1;

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      defaultValue = "60s",
      converter = DurationText.class,
      description = "Full load before the first run (default: ${DEFAULT-VALUE}).")
  private Duration warmUp = Duration.ofSeconds(60);

  @Option(names = "--json", description = "The same as -o json.")
  private boolean json;

  /** With the options of all commands. */
  public StormCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (length.compareTo(SHORTEST) < 0) {
      throw new IllegalArgumentException(
          "--length is " + length.toMillis() + "ms; expected at least 2s");
    }
    if (runs < 1) {
      throw new IllegalArgumentException("--runs is " + runs + "; expected at least 1");
    }
    boolean isEtcd = system == MeasuredSystem.etcd;
    ClientKind kind =
        Objects.requireNonNullElse(clients, isEtcd ? ClientKind.GRPC : ClientKind.OURS);
    if (isEtcd && (kind == ClientKind.OURS || triggers.contains(Trigger.flood))) {
      throw new IllegalArgumentException(
          "--clients ours and --trigger flood use Palisade's protocol; choose others for --system etcd");
    }
    List<StormResult> results;
    try {
      results = drills(kind);
    } catch (ClusterException | NetException | TimeoutException e) {
      throw new CommandFailed(ExitCode.ERROR, String.valueOf(e.getMessage()));
    }
    if (json || options.wantsJson()) {
      options
          .environment()
          .out()
          .println(Json.object().put("storms", StormResult.table(results).json()));
    } else {
      options.environment().out().print(text(results));
    }
    options.environment().out().flush();
    return exitCode(results);
  }

  /** All runs, in a new cluster that is removed afterwards. */
  private List<StormResult> drills(ClientKind kind)
      throws IOException, InterruptedException, TimeoutException {
    Consumer<String> progress = options::progress;
    progress.accept("starting three nodes …");
    Set<Preload> preloads = triggers.contains(Trigger.disk) ? Set.of(Preload.DISK) : Set.of();
    try (RigCluster cluster = system.setup().preloads(preloads).start();
        StormLoad load = new StormLoad(system.protocol(), cluster.endpoints(), kind);
        NodeGauges gauges =
            system == MeasuredSystem.palisade ? new NodeGauges(cluster.endpoints()) : null) {
      progress.accept("warming up …");
      if (gauges != null) {
        gauges.sample(); // A node's first scrape loads many classes.
      }
      StormDrill.Stage stage = new StormDrill.Stage(system, cluster, load, gauges, progress);
      StormDrill.warmUp(stage, warmUp.toNanos());
      List<StormResult> results = new ArrayList<>();
      for (Trigger trigger : triggers) {
        for (int run = 1; run <= runs; run++) {
          progress.accept("%s, run %d of %d".formatted(trigger, run, runs));
          results.add(new StormDrill(stage, trigger, kind, length).run());
          progress.accept(
              text(List.of(results.getLast())).lines().skip(1).findFirst().orElseThrow());
        }
      }
      return results;
    }
  }

  static String text(List<StormResult> results) {

    StringBuilder reasons = new StringBuilder();
    for (StormResult each : results) {
      Judgement judgement = each.judge();

      String said =
          judgement.verdict() == Verdict.PASSED ? each.effect().sentence() : judgement.reason();
      reasons.append(each.trigger()).append(": ").append(said).append('\n');
    }
    return StormResult.table(results).text()
        + "\nCalls per second. MADE: during the trigger. BEFORE, DURING, AFTER: answered within 500 ms.\n"
        + "P99 MS: without load, and of the calls that were answered in time before and during the trigger.\n"
        + reasons;
  }

  static int exitCode(List<StormResult> results) {
    List<Verdict> verdicts = results.stream().map(each -> each.judge().verdict()).toList();
    if (verdicts.contains(Verdict.FAILED)) {
      return ExitCode.VIOLATION;
    }
    return verdicts.contains(Verdict.UNDECIDED) ? ExitCode.UNDECIDED : ExitCode.OK;
  }
}
