package dev.palisade.cli.leases;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures locks that pass from one client to the next, renewals, and leases that end. */
@Command(
    name = "leases",
    description = {
      "Measure locks and leases on a temporary cluster of three processes.",
      "",
      "Three runs, one after the other: a lock passes through a long queue; one client renews many"
          + " leases; many leases end at the same moment while a client writes."
    })
public final class LeaseBenchCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int FEW_WAITERS = 10;

  private final GlobalOptions options;

  @Option(
      names = "--waiters",
      paramLabel = "N",
      defaultValue = "1000",
      description = "How many wait for the lock (default: ${DEFAULT-VALUE}).")
  private int waiters;

  @Option(
      names = "--renewed",
      paramLabel = "N",
      defaultValue = "10000",
      description = "How many leases one client renews (default: ${DEFAULT-VALUE}).")
  private int renewed;

  @Option(
      names = "--ending",
      paramLabel = "N",
      defaultValue = "100000",
      description = "How many leases end at once (default: ${DEFAULT-VALUE}).")
  private int ending;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "10",
      description = "How long each steady load is measured (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      defaultValue = "45",
      description = "Seconds of the same loads before the first run (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  /** With the options of all commands. */
  public LeaseBenchCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (waiters < 1 || renewed < 1 || ending < 1 || seconds < 1) {
      throw new IllegalArgumentException(
          "--waiters, --renewed, --ending and --seconds must be at least 1");
    }
    try (RigCluster cluster = ClusterSetup.palisade(Map.of()).start()) {
      ProcessHandle leader = cluster.processes().get(cluster.awaitLeader() - 1);
      LongAdder calls = new LongAdder();
      try (PalisadeClient client =
          cluster
              .client(TIMEOUT)
              .onCalls(
                  _ -> {
                    calls.increment();
                    return (_, _) -> {};
                  })
              .build()) {
        LeaseLoad load = new LeaseLoad(client, calls::sum);
        options.progress("warming up …");
        load.warmUp(waiters, warmUpSeconds);
        options.progress("measuring …");
        LockRelay.Result few = load.handOvers(FEW_WAITERS);
        LockRelay.Result many = load.handOvers(waiters);
        LeaseLoad.Share core = load.renewals(renewed, seconds, leader);
        show(few, many, core, load.ending(ending, seconds));
      }
    }
    return ExitCode.OK;
  }

  private static double millis(Histogram latencies, double percentile) {
    return Math.round(latencies.getValueAtPercentile(percentile) / 1e4) / 100.0;
  }

  private void show(
      LockRelay.Result few, LockRelay.Result many, LeaseLoad.Share core, LeaseLoad.Ending ended) {
    Histogram handOvers = many.times();
    options.show(
        () ->
            Json.object()
                .put("waiters", waiters)
                .put("hand_over_p50_ms", millis(handOvers, 50))
                .put("hand_over_p99_ms", millis(handOvers, 99))
                .put("calls_per_hand_over", many.callsEach())
                .put("calls_per_hand_over_with_10_waiters", few.callsEach())
                .put("renewed", renewed)
                .put("leader_core_share", Math.round(core.busy() * 1_000) / 1_000.0)
                .put("leader_core_share_idle", Math.round(core.idle() * 1_000) / 1_000.0)
                .put("ending", ending)
                .put("gone_after_ms", ended.goneNanos() / 1_000_000)
                .put("put_p50_ms_before", millis(ended.before(), 50))
                .put("put_p99_ms_before", millis(ended.before(), 99))
                .put("put_p99_ms_meanwhile", millis(ended.meanwhile(), 99)),
        () ->
            String.format(
                Locale.ROOT,
                """
                hand-over of a lock with %,d waiters: p50 %.2f ms, p99 %.2f ms, max %.2f ms; a single put: p50 %.2f ms
                calls for each hand-over: %.1f; with %d waiters: %.1f
                %,d leases renewed by one client: the leader uses %.1f %% of a core, idle %.1f %%
                %,d leases ended at once: gone after %.2f s; p99 of puts %.2f ms before and %.2f ms during that time
                """,
                waiters,
                millis(handOvers, 50),
                millis(handOvers, 99),
                millis(handOvers, 100),
                millis(ended.before(), 50),
                many.callsEach(),
                FEW_WAITERS,
                few.callsEach(),
                renewed,
                core.busy() * 100,
                core.idle() * 100,
                ending,
                ended.goneNanos() / 1e9,
                millis(ended.before(), 99),
                millis(ended.meanwhile(), 99)));
  }
}
