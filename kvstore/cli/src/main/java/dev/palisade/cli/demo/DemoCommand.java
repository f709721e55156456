package dev.palisade.cli.demo;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.local.TemporaryCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.cli.output.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows in less than a minute, on this machine, what Palisade does. */
@Command(
    name = "demo",
    description = {
      "Show step by step, on a temporary cluster of three processes, what Palisade does.",
      "",
      "Puts and gets, takes a fence, protects a prefix, lets a paused holder write, kills the"
          + " leader under load, and compares the replicas. Deletes everything that it created."
          + " Exits with 1 if a step fails."
    })
public final class DemoCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Option(
      names = "--watch",
      description =
          "Open the console in a browser, and wait after each step, so that you can watch what"
              + " happens.")
  private boolean isWatched;

  /** With the options of all commands. */
  public DemoCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintStream narration = options.wantsJson() ? silence() : options.environment().out();
    DemoOutput output =
        new DemoOutput(narration, options.environment().isTerminal() && !options.wantsJson());
    narration.println("Palisade: three nodes as processes on this machine, removed at the end.\n");
    long start = System.nanoTime();
    try (TemporaryCluster throwAway = TemporaryCluster.create(3);
        DemoScenario told =
            new DemoScenario(
                output,
                throwAway.cluster(),
                new Audience(options.environment(), output, isWatched),
                LocalClusterStart.patience(options))) {
      told.tell();
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    String summary =
        String.format(
            Locale.ROOT,
            "%d of %d steps succeeded in %.0f s.",
            output.held(),
            DemoScenario.STEPS,
            seconds);
    if (options.wantsJson()) {
      Json json = Json.object().put("held", output.held()).put("steps", output.json());
      options.environment().out().println(json.put("seconds", Math.round(seconds)));
      options.environment().out().flush();
    }
    if (output.held() < DemoScenario.STEPS) {
      throw new CommandFailed(ExitCode.ERROR, summary);
    }
    narration.println(summary + " All processes and files are removed.");
    narration.flush();
    return ExitCode.OK;
  }

  private static PrintStream silence() {
    return new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
  }
}
