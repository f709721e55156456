package dev.palisade.cli.detect;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.detect.DetectionTrials.Result;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.rig.TrialOptions;
import dev.palisade.harness.fault.PartialFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs trials of the failure detectors with real processes. */
@Command(
    name = "detect",
    description = {
      "Make real nodes and links fail partially, and measure how soon a majority of the nodes names the failure.",
      "",
      "Each failure gets a temporary cluster of three processes on this machine, with 20 puts a second. A trial takes about 20 s; every other one hits the leader."
    },
    footer = {
      "",
      "Exit codes: 0 every failure was named within 10 s in 95 %% of its trials, 7 it was not, 8 a failure did not reach its node, or the machine was too busy."
    })
public final class DetectCommand implements Callable<Integer> {
  private static final Duration IN_TIME = Duration.ofSeconds(10);

  private final GlobalOptions options;

  @Mixin private TrialOptions trials = new TrialOptions();

  @Option(
      names = "--failure",
      split = ",",
      paramLabel = "NAME,…",
      description = "Only these failures, for example slow-disk,lossy-link,tls (default: all).")
  private List<String> names = new ArrayList<>();

  /** With the options of all commands. */
  public DetectCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws InterruptedException {
    List<PartialFault> faults =
        names.isEmpty()
            ? List.of(PartialFault.values())
            : names.stream().map(DetectCommand::named).toList();
    List<Callable<Result>> tasks = new ArrayList<>();
    for (PartialFault fault : faults) {
      tasks.add(() -> DetectionTrials.run(fault, trials.trials(), options::progress));
    }
    List<Result> results = trials.run(tasks);
    ResultTable<Result> table = table(results);
    options.show(() -> Json.object().put("failures", table.json()), table.text()::toString);
    return results.stream()
            .allMatch(each -> each.named().within(IN_TIME) >= 0.95 * each.named().trials())
        ? ExitCode.OK
        : ExitCode.VIOLATION;
  }

  private static PartialFault named(String name) {
    List<PartialFault> all = List.of(PartialFault.values());
    return all.stream()
        .filter(fault -> nameOf(fault).equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown failure '%s'; expected one of %s"
                        .formatted(
                            name,
                            String.join(", ", all.stream().map(DetectCommand::nameOf).toList()))));
  }

  private static String nameOf(PartialFault fault) {
    return fault.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static ResultTable<Result> table(List<Result> results) {
    return new ResultTable<>(results)
        .column("failure", each -> each.fault().sentence())
        .field("failure", each -> nameOf(each.fault()))
        .column("named", Result::named)
        .field("trials", each -> each.named().trials())
        .column("within 10 s", each -> each.named().within(IN_TIME))
        .field("named_after_seconds", each -> each.named().seconds())
        .column("falsely accused", each -> each.accusations().size())
        .field("false_accusations", Result::accusations)
        .column("elections", "elections", Result::elections);
  }
}
