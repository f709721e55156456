package dev.palisade.cli.compare;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the stores under the load that most clusters have. */
@Command(
    name = "everyday",
    description = {
      "Measure Palisade and etcd on an ordinary day: light load over TLS, and memory.",
      "",
      "The systems take turns, as three new nodes on this machine with mutual TLS. Half of the calls get one of 2,000 values of 2 KiB, and half compare and put one; a watch follows them. Results are medians over the rounds; memory and CPU are the mean of the nodes. If etcd is not installed, Palisade runs alone."
    })
public final class EverydayCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Mixin private RoundOptions run = new RoundOptions();

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "20",
      description = "How long a phase takes (default: ${DEFAULT-VALUE}).")
  private int seconds;

  /** With the options of all commands. */
  public EverydayCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    OptionRange.check("--seconds", seconds, 1, 3_600);
    new Scenario(
            "everyday",
            new EverydaySteps(seconds),
            figures -> figures.bars("Three nodes with mutual TLS, through etcd's API."))
        .run(options, run);
    return ExitCode.OK;
  }
}
