package dev.palisade.cli.evacuate;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.evacuate.EvacuationTrials.Failure;
import dev.palisade.cli.evacuate.EvacuationTrials.Result;
import dev.palisade.cli.evacuate.EvacuationTrials.Store;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.rig.TrialOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares how real clusters deal with a leader whose disk fails. */
@Command(
    name = "evacuate",
    description = {
      "Make the disk of a real leader hang or slow down for 30 s, and measure how long it leads and how long puts take meanwhile.",
      "",
      "Each system and failure gets a temporary cluster of three processes on this machine. A plain gRPC client makes 20 puts a second, and tries the next node after a failure or 500 ms. A trial takes a minute, because a new leader does not hand over sooner."
    },
    footer = {"", "Exits with 8 if no leader stays long enough, or the fault misses its disk."})
public final class EvacuateCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Mixin private TrialOptions trials = new TrialOptions();

  @Option(
      names = "--system",
      split = ",",
      paramLabel = "NAME,…",
      defaultValue = "palisade,passive",
      description =
          "palisade, passive (Palisade without evacuation) or the etcd of this machine (default: ${DEFAULT-VALUE}).")
  private List<Store> systems = new ArrayList<>();

  @Option(
      names = "--failure",
      split = ",",
      paramLabel = "NAME,…",
      defaultValue = "stalled,slow",
      description =
          "stalled (writes hang) or slow (each sync takes 100 ms longer; default: ${DEFAULT-VALUE}).")
  private List<Failure> failures = new ArrayList<>();

  /** With the options of all commands. */
  public EvacuateCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws InterruptedException {
    List<Callable<Result>> tasks = new ArrayList<>();
    for (Failure failure : failures) {
      for (Store system : systems) {
        tasks.add(() -> EvacuationTrials.run(system, failure, trials.trials(), options::progress));
      }
    }
    ResultTable<Result> table =
        new ResultTable<>(trials.run(tasks))
            .column("disk", "disk", each -> each.failure().name())
            .column("system", "system", each -> each.system().name())
            .column("leader replaced", Result::replaced)
            .field("trials", each -> each.replaced().trials())
            .field("replaced_after_seconds", each -> each.replaced().seconds())
            .column("p50 ms", "p50_ms", each -> each.millis().getValueAtPercentile(50))
            .column("p90 ms", "p90_ms", each -> each.millis().getValueAtPercentile(90))
            .column("p99 ms", "p99_ms", each -> each.millis().getValueAtPercentile(99));
    options.show(() -> Json.object().put("leaders", table.json()), table.text()::toString);
    return ExitCode.OK;
  }
}
