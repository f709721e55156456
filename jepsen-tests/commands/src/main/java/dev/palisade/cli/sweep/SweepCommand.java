package dev.palisade.cli.sweep;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.output.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Times every feature. */
@Command(
    name = "sweep",
    description = {
      "Time each feature through each interface, at two sizes, beside etcd and Curator.",
      "",
      "Each system runs as three new nodes on this machine. The interfaces are the Java client,"
          + " etcd's API as gRPC and as JSON, and the command. They take short turns at a usual"
          + " size and at ten times that, and the table shows medians over the rounds.",
      "",
      "MS is the time of one step, and NODE CPU MS what all nodes used meanwhile. GROWTH is the"
          + " time of the large size divided by that of the usual one; above 10, the time grows"
          + " faster than the work. RATIO is the peer's time divided by Palisade's, so more is"
          + " better. If a peer cannot run, the command says why and measures the others."
    })
public final class SweepCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "FEATURE,…",
      description = "Some of: ${COMPLETION-CANDIDATES}.")
  private List<Feature> only = new ArrayList<>();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "How often each step is timed (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      defaultValue = "3",
      description =
          "Seconds of each feature and interface before the rounds (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Chooses the keys and values (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(names = "--alone", description = "Leave out etcd and Curator.")
  private boolean alone;

  /** With the options of all commands. */
  public SweepCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    OptionRange.check("--rounds", rounds, 1, 1_000);
    OptionRange.check("--warm-up", warmUpSeconds, 0, 3_600);
    List<Feature> features =
        List.copyOf(only.isEmpty() ? EnumSet.allOf(Feature.class) : EnumSet.copyOf(only));
    try (Subjects subjects = new Subjects(options);
        Sweep sweep = new Sweep(seed, options)) {
      subjects.startPalisade();
      if (!alone) {
        subjects.startEtcd();
        subjects.startCurator();
      }
      ResultTable<?> table =
          sweep.run(features, subjects.all(), rounds, Duration.ofSeconds(warmUpSeconds)).table();
      options.show(
          () -> Json.object().put("seed", seed).put("results", table.json()),
          () -> table.text().toString());
      if (sweep.hasPalisadeFailed()) {
        throw new CommandFailed(ExitCode.ERROR, "some steps of Palisade failed; see above");
      }
    }
    return ExitCode.OK;
  }
}
