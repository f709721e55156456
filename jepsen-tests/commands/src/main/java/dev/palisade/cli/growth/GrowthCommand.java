package dev.palisade.cli.growth;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures puts while one thing grows. */
@Command(
    name = "growth",
    description = {
      "Measure puts as the load, the data, the log or the cluster grows, and over a long time.",
      "",
      "Starts temporary clusters on this machine, which must run Linux. Each curve varies one thing"
          + " and keeps the rest: three nodes, 100,000 keys, values of 128 bytes, 256 puts in flight."
          + " 'start' compares new nodes with warm ones, 'restart' kills nodes whose log grows, and"
          + " 'time' keeps a million keys under full load.",
      "",
      "The default curves take about 25 minutes on two cores, and need 10 GB of disk."
    })
public final class GrowthCommand implements Callable<Integer> {
  static final int LEAST_KEYS = 10_000;

  private final GlobalOptions options;

  @Option(
      names = "--of",
      split = ",",
      paramLabel = "CURVE,…",
      description = "What grows: ${COMPLETION-CANDIDATES} (default: all but time).")
  private @Nullable List<Variable> variables;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "10",
      description = "How long each point is measured (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      defaultValue = "30",
      description =
          "Seconds of load before a cluster is measured; four times as many for in-flight and start"
              + " (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  @Option(
      names = "--time-seconds",
      paramLabel = "S",
      defaultValue = "3600",
      description = "How long 'time' runs (default: ${DEFAULT-VALUE}).")
  private int longSeconds;

  @Option(
      names = "--most-keys",
      paramLabel = "K",
      defaultValue = "10000000",
      description =
          "Leave out points with more keys, revisions or log entries (default: ${DEFAULT-VALUE}).")
  private int mostKeys;

  @Option(
      names = "--out",
      paramLabel = "FOLDER",
      description = "Write growth.md and a picture of each curve into this folder.")
  private @Nullable String out;

  /** With the options of all commands. */
  public GrowthCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, TimeoutException {
    OptionRange.check("--seconds", seconds, 1, 3_600);
    OptionRange.check("--warm-up", warmUpSeconds, 0, 3_600);
    OptionRange.check("--time-seconds", longSeconds, 2, 6 * 3_600);
    OptionRange.check("--most-keys", mostKeys, LEAST_KEYS, 100_000_000);
    if (!Files.exists(Path.of("/proc/vmstat"))) {
      throw new CommandFailed(
          ExitCode.ERROR,
          "cannot measure what nodes use: there is no /proc/vmstat; run this command on Linux");
    }
    Curves curves =
        new Curves(options, new Curves.Plan(seconds, warmUpSeconds, longSeconds, mostKeys));
    List<Curve> measured = new ArrayList<>();
    write(measured); // Before the first measurement, so that a bad path does not waste an hour.
    for (Variable variable : chosen()) {
      for (Curve curve : curves.measure(variable)) {
        measured.add(curve);
        if (!options.wantsJson()) {
          options.environment().out().println(curve.title() + "\n" + curve.table().text());
          options.environment().out().flush();
        }
      }
      write(measured);
    }
    if (options.wantsJson()) {
      Json all = Json.object().put("curves", measured.stream().map(Curve::json).toList());
      options.environment().out().println(all);
      options.environment().out().flush();
    }
    return ExitCode.OK;
  }

  private List<Variable> chosen() {
    return variables == null
        ? Arrays.stream(Variable.values()).filter(each -> each != Variable.TIME).toList()
        : variables.stream().distinct().toList();
  }

  private void write(List<Curve> curves) throws IOException {
    if (out == null) {
      return;
    }
    Path folder = options.environment().path(out);
    try {
      Files.createDirectories(folder);
      if (curves.isEmpty()) {
        return;
      }
      Files.writeString(
          folder.resolve("growth.md"),
          curves.stream()
              .map(Curve::markdown)
              .collect(Collectors.joining("\n", "# Growth\n\n", "")));
      for (Curve curve : curves) {
        if (curve.hasPicture()) {
          Files.writeString(folder.resolve(curve.pictureName()), CurvePicture.of(curve));
        }
      }
    } catch (IOException e) {
      throw Reasons.whileTrying("cannot write the curves into " + folder, e);
    }
  }
}
