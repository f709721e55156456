package dev.palisade.cli.compare;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Operation;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares stores of the size that a large cluster of Kubernetes has. */
@Command(
    name = ScenarioDriver.LARGE,
    description = {
      "Measure Palisade and etcd with a large store: fill, update, watch, get, list and restart.",
      "",
      "The systems take turns, as three nodes on this machine. One client calls all nodes in turn"
          + " through etcd's API. It fills the store with values of 2 KiB, in transactions of 100."
          + " Updates and gets have 64 calls in flight; an update compares and puts a key, and ends"
          + " when one of 100 watches has its event. Results are medians over the rounds; memory and"
          + " files are those of the largest node. If etcd is not installed, Palisade runs alone."
    })
public final class LargeStoreCommand implements Callable<Integer> {
  private static final int IN_FLIGHT = 64;
  private static final int VALUE_BYTES = 2_048;

  /** The client keeps the revision of every key in its heap. */
  private static final int MOST_KEYS = 2_000_000;

  /** The last step reads the revision of the fill, which a node keeps for ten minutes. */
  private static final int MOST_SECONDS = 60;

  private final GlobalOptions options;

  @Mixin private RoundOptions run = new RoundOptions();

  @Option(
      names = "--keys",
      paramLabel = "K",
      defaultValue = "500000",
      description = "Number of keys, up to 2,000,000 (default: ${DEFAULT-VALUE}).")
  private int keys;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "15",
      description = "How long updates and gets are each measured (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      defaultValue = "15",
      description = "Seconds of each before that (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  /** With the options of all commands. */
  public LargeStoreCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    OptionRange.check("--keys", keys, SpreadEtcdClient.WATCHES, MOST_KEYS);
    OptionRange.check("--seconds", seconds, 1, MOST_SECONDS);
    OptionRange.check("--warm-up", warmUpSeconds, 0, MOST_SECONDS);
    DriverPlan plan =
        new DriverPlan(
            List.of(Operation.update, Operation.get),
            List.of(IN_FLIGHT),
            seconds,
            warmUpSeconds,
            0,
            VALUE_BYTES,
            keys);
    String note =
        "%s values of 2 KiB, through etcd's API. For rates more is better, otherwise less."
            .formatted(Figure.text(keys));
    new Scenario(ScenarioDriver.LARGE, plan, figures -> figures.bars(note)).run(options, run);
    return ExitCode.OK;
  }
}
