package dev.palisade.cli.detect;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.detect.DetectionTrials.Result;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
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
    mixinStandardHelpOptions = true,
    description = {
      "Make real nodes and links fail partially, and measure how soon a majority of the nodes names the failure.",
      "",
      "Each failure gets a temporary cluster of three processes on this machine, with 20 puts a second. A trial takes about 20 s; every other one hits the leader."
    },
    footer = {
      "",
      "Exit codes: 0 every failure was named within 10 s in 95 %% of its trials, 7 otherwise."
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
    options.show(
        () -> Json.object().put("failures", results.stream().map(DetectCommand::json).toList()),
        () -> text(results));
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

  private static String text(List<Result> results) {
    Table table = new Table("FAILURE", "NAMED", "WITHIN 10 S", "FALSELY ACCUSED", "ELECTIONS");
    for (Result each : results) {
      table.row(
          each.fault().sentence(),
          each.named(),
          each.named().within(IN_TIME),
          each.accusations().size(),
          each.elections());
    }
    return table.toString();
  }

  private static Json json(Result result) {
    return Json.object()
        .put("failure", nameOf(result.fault()))
        .put("trials", result.named().trials())
        .put("named_after_seconds", result.named().seconds())
        .put("false_accusations", result.accusations())
        .put("elections", result.elections());
  }
}
