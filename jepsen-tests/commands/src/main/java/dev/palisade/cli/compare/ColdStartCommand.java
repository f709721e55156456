package dev.palisade.cli.compare;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Operation;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares how new nodes gain speed. */
@Command(
    name = ScenarioDriver.COLD,
    description = {
      "Measure the first puts of new clusters of Palisade and etcd, and a restart.",
      "",
      "The systems take turns, as three nodes on this machine. A new client puts values of 128"
          + " bytes to 100,000 keys through etcd's API, on all nodes in turn. Then all nodes are"
          + " killed and started again. Results are medians over the rounds; memory and files are"
          + " those of the largest node. If etcd is not installed, Palisade runs alone."
    })
public final class ColdStartCommand implements Callable<Integer> {
  private static final int VALUE_BYTES = 128;
  private static final int KEYS = 100_000;

  private final GlobalOptions options;

  @Mixin private RoundOptions run = new RoundOptions();

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      defaultValue = "256",
      description = "Puts in flight (default: ${DEFAULT-VALUE}).")
  private int inFlight;

  @Option(
      names = "--intervals",
      paramLabel = "N",
      defaultValue = "6",
      description = "How many intervals are measured (default: ${DEFAULT-VALUE}).")
  private int intervals;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "10",
      description = "How long each interval takes (default: ${DEFAULT-VALUE}).")
  private int seconds;

  /** With the options of all commands. */
  public ColdStartCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    OptionRange.check("--in-flight", inFlight, 1, 4_096);
    OptionRange.check("--intervals", intervals, 1, 1_000);
    OptionRange.check("--seconds", seconds, 1, 3_600);
    DriverPlan plan =
        new DriverPlan(
            List.of(Operation.put),
            Collections.nCopies(intervals, inFlight),
            seconds,
            0,
            0,
            VALUE_BYTES,
            KEYS);
    String note =
        "New nodes and a new client, %d puts in flight through etcd's API.".formatted(inFlight);
    new Scenario(
            ScenarioDriver.COLD,
            plan,
            figures -> figures.timeline(intervals, seconds, "puts a second", note))
        .run(options, run);
    return ExitCode.OK;
  }
}
