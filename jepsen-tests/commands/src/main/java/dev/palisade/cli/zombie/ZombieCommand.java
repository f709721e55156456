package dev.palisade.cli.zombie;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.local.TemporaryCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.zombie.ZombieTrials.Violation;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Stops a holder past its lease, and shows that its late writes are refused. */
@Command(
    name = "zombie",
    description = {
      "Show what happens to a lock holder that is stopped for too long.",
      "",
      "A process takes a lock and writes to the store, to an SQL table and to a file service."
          + " SIGSTOP freezes it until its lease has ended, and another worker takes the lock and"
          + " writes. SIGCONT wakes the first one, which continues to write, and all three must"
          + " refuse it. Runs on a temporary cluster of three processes; exits with 7 if a late"
          + " write lands, or if the first one is not told of its loss, and with 8 if it makes no"
          + " late write."
    })
final class ZombieCommand implements Callable<Integer> {

  /** Rounds without a single refusal after which something else must be wrong. */
  private static final int MOST_EMPTY_ROUNDS = 5;

  private final GlobalOptions options;

  @Option(
      names = "--trials",
      paramLabel = "N",
      defaultValue = "1",
      description = "How many holders are stopped, up to 10 at once (default: ${DEFAULT-VALUE}).")
  private int trials;

  ZombieCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, SQLException, InterruptedException {
    if (trials < 1) {
      throw new CommandFailed(ExitCode.USAGE, "--trials must be at least 1, was " + trials);
    }
    List<String> locks =
        IntStream.rangeClosed(1, Math.min(trials, ZombieTrials.MOST_AT_ONCE))
            .mapToObj(i -> "report-" + i)
            .toList();
    double seconds;
    int repeated;
    long toldMillis;
    try (TemporaryCluster throwAway = TemporaryCluster.create(3)) {
      LocalClusterStart.startAll(throwAway.cluster());
      LocalClusterStart.awaitLeader(throwAway.cluster(), LocalClusterStart.patience(options));
      // Beside a node's files, which go with the cluster, also after Ctrl-C.
      Path reports =
          Files.createDirectory(throwAway.cluster().logFile(1).resolveSibling("reports"));
      List<String> endpoints = throwAway.cluster().file().clientEndpoints();
      long start = System.nanoTime();
      try (ReportServices services = new ReportServices(reports, locks);
          ZombieTrials zombies = new ZombieTrials(endpoints, services, locks)) {
        repeated = run(zombies, locks);
        toldMillis = zombies.longestUntilTold().toMillis();
      } catch (Violation violation) {
        throw new CommandFailed(ExitCode.VIOLATION, String.valueOf(violation.getMessage()));
      }
      seconds = (System.nanoTime() - start) / 1e9;
    }
    PrintStream out = options.environment().out();
    if (options.wantsJson()) {
      out.println(
          Json.object()
              .put("trials", trials)
              .put("refused", trials)
              .put("repeated", repeated)
              .put("told_within_ms", toldMillis)
              .put("seconds", Math.round(seconds * 10) / 10.0));
    } else {
      out.println(
          "%d of %d late holders were refused by the store, the SQL table and the file service (%.0f s)"
              .formatted(trials, trials, seconds));
      out.println(
          "each learned of its loss within %d ms after SIGCONT; its time to live was %d ms"
              .formatted(toldMillis, ZombieTrials.TTL.toMillis()));
      if (repeated > 0) {
        out.println(
            repeated + " trials were repeated: their holder did not write to all three in time");
      }
    }
    out.flush();
    return ExitCode.OK;
  }

  /** Returns how many trials had to be repeated. */
  private int run(ZombieTrials zombies, List<String> locks)
      throws IOException, SQLException, InterruptedException, Violation {
    int atOnce = locks.size();
    Consumer<String> narration = this::tell;
    int refused = 0;
    int repeated = 0;
    int emptyRounds = 0;
    while (refused < trials) {
      int wanted = Math.min(atOnce, trials - refused);
      Set<String> shown = zombies.round(wanted, narration);
      int now = shown.size();
      refused += now;
      repeated += wanted - now;
      emptyRounds = now == 0 ? emptyRounds + 1 : 0;
      if (emptyRounds == MOST_EMPTY_ROUNDS) {
        throw new CommandFailed(
            ExitCode.UNDECIDED,
            "undecided: worker-a wrote nothing in "
                + MOST_EMPTY_ROUNDS
                + " rounds after it was woken; run it again when this machine is less busy");
      }
      if (trials > atOnce) {
        tell(refused + " of " + trials);
      }
      if (shown.contains(locks.getFirst())) {
        narration = _ -> {};
      }
    }
    return repeated;
  }

  private void tell(String line) {
    if (!options.wantsJson()) {
      options.environment().out().println(line);
      options.environment().out().flush();
    }
  }
}
