package dev.palisade.cli.sim;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.sim.Campaign;
import dev.palisade.sim.RunReport;
import dev.palisade.sim.Scenario;
import dev.palisade.sim.Shrinker;
import dev.palisade.sim.Simulation;
import dev.palisade.sim.mutant.Mutant;
import dev.palisade.sim.mutant.MutantHunt;
import dev.palisade.sim.mutant.Probe;
import dev.palisade.sim.storm.ClientKind;
import dev.palisade.sim.storm.Trigger;
import dev.palisade.sim.study.DetectionStudy;
import dev.palisade.sim.study.EvacuationStudy;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Simulates whole clusters in one thread each. */
@Command(
    name = "sim",
    description = {
      "Simulate whole clusters with many faults, each in one thread and from one seed.",
      "",
      "Replicas, log, state, the server's edge and the client are the code that runs in production;"
          + " time, network, disks and clocks are simulated. The same seed gives the same run on"
          + " any machine. Exit code 7 if a guarantee does not hold."
    })
public final class SimCommand extends ParentCommand {
  private static final String SEED_TEXT = "Seed of the run.";

  private final GlobalOptions options;

  /** With the options of all commands. */
  public SimCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(name = "run", description = "Run many seeds, until all are done or the time is up.")
  int runSeeds(
      @Mixin SimOptions choices,
      @Mixin PinOptions set,
      @Option(
              names = "--seeds",
              paramLabel = "N",
              description = "Number of seeds (default: 1000, or unlimited with --minutes).")
          @Nullable Long seeds,
      @Option(names = "--minutes", paramLabel = "M", description = "Start no run after this time.")
          @Nullable Double minutes,
      @Option(
              names = "--jobs",
              paramLabel = "J",
              description = "Parallel runs (default: the number of processors).")
          @Nullable Integer jobs)
      throws InterruptedException {
    SimOptions.atLeast("--seeds", seeds == null ? 1 : seeds, 1);
    SimOptions.atLeast("--jobs", jobs == null ? 1 : jobs, 1);
    long count = seeds != null ? seeds : minutes == null ? 1_000 : Long.MAX_VALUE / 2;
    long until =
        minutes == null ? Long.MAX_VALUE : System.nanoTime() + (long) (minutes * 60_000_000_000L);
    int threads = jobs == null ? Runtime.getRuntime().availableProcessors() : jobs;
    Campaign campaign = new Campaign(choices.profile(), set.pins());
    long began = System.nanoTime();
    try (Progress progress = Progress.of(options, () -> CampaignPrinter.line(campaign, began))) {
      campaign.run(
          choices.from(),
          choices.from() + count,
          threads,
          () -> minutes != null && System.nanoTime() - until >= 0);
    }
    CampaignPrinter text = new CampaignPrinter(campaign, choices.profile(), threads, began);
    show(choices, text::json, text::table);
    if (!campaign.failures().isEmpty()) {
      return ExitCode.VIOLATION;
    }
    if (campaign.totals().seeds() == 0) {
      throw nothingRan();
    }
    if (campaign.totals().faults().isEmpty() && !choices.profile().families().isEmpty()) {
      options.warn("these seeds had no fault of profile " + choices.profile() + "; run more seeds");
    }
    return ExitCode.OK;
  }

  @Command(
      name = "replay",
      description = "Run one seed again, and print its result or, with --trace, every event.")
  int replay(
      @Mixin SimOptions choices,
      @Mixin PinOptions set,
      @Option(names = "--seed", required = true, paramLabel = "S", description = SEED_TEXT)
          long seed,
      @Option(names = "--trace", description = "Print everything that happens, line by line.")
          boolean trace,
      @Option(
              names = "--mutant",
              paramLabel = "NAME",
              description = "Run it with this deliberate defect; see 'palisade sim mutants'.")
          @Nullable String mutant) {
    PrintStream out = options.environment().out();
    if (mutant != null) {
      Mutant defect = SimOptions.mutant(mutant);
      Function<String, String> probe = MutantHunt.probe(defect, set.pins());
      Scenario scenario = defect.scenario(seed, set.pins());
      String oracle = probe.apply(Probe.ORACLE + seed);
      if (trace) {
        out.print(probe.apply(Probe.TRACE + seed));
      } else {
        show(
            choices,
            () -> MutantsPrinter.json(scenario, mutant, oracle),
            () ->
                "seed "
                    + seed
                    + ": "
                    + (oracle.isEmpty() ? "clean" : oracle)
                    + "\n  settings: "
                    + scenario.settings()
                    + "\n");
      }
      out.flush();
      return oracle.isEmpty() ? ExitCode.OK : ExitCode.VIOLATION;
    }
    Scenario scenario = Scenario.of(seed, choices.profile(), set.pins());
    RunReport report = Simulation.run(scenario, trace ? out::println : null);
    if (!trace) {
      Json json = CampaignPrinter.json(report);
      show(choices, () -> json, () -> CampaignPrinter.describe(report));
    }
    out.flush();
    return report.isClean() ? ExitCode.OK : ExitCode.VIOLATION;
  }

  @Command(
      name = "shrink",
      description = "Find the fewest faults with which a seed still fails in the same way.")
  int shrink(
      @Mixin SimOptions choices,
      @Mixin PinOptions set,
      @Option(names = "--seed", required = true, paramLabel = "S", description = SEED_TEXT)
          long seed,
      @Option(
              names = "--mutant",
              paramLabel = "NAME",
              description = "Shrink with this deliberate defect; see 'palisade sim mutants'.")
          @Nullable String mutant) {
    if (mutant != null) {
      Mutant defect = SimOptions.mutant(mutant);
      Function<String, String> probe = MutantHunt.probe(defect, set.pins());
      if (probe.apply(Probe.ORACLE + seed).isEmpty()) {
        throw new IllegalArgumentException(
            "seed "
                + seed
                + " does not reveal "
                + mutant
                + "; 'palisade sim mutants' finds one that does");
      }
      String shrunk = probe.apply(Probe.SHRINK + seed);
      show(
          choices,
          () ->
              Json.object()
                  .put("seed", seed)
                  .put("mutant", mutant)
                  .put("left", shrunk.lines().toList())
                  .put("settings", defect.scenario(seed, set.pins()).settings().toString()),
          () -> shrunk);
      return ExitCode.VIOLATION;
    }
    Shrinker.Shrunk shrunk =
        Shrinker.shrink(
            Scenario.of(seed, choices.profile(), set.pins()),
            plan -> options.progress("still fails with " + plan.faults().size() + " faults"));
    show(choices, () -> CampaignPrinter.json(seed, shrunk), shrunk::describe);
    return ExitCode.VIOLATION;
  }

  @Command(
      name = "mutants",
      description = {
        "Simulate mutants, which are copies of Palisade that each lack one safety mechanism, until"
            + " an oracle detects them. Then simulate the original with the same seeds; it must not"
            + " violate any guarantee."
      })
  int mutants(
      @Mixin SimOptions choices,
      @Option(
              names = "--seeds",
              paramLabel = "N",
              defaultValue = "3000",
              description = "Give up on a mutant after this many (default: ${DEFAULT-VALUE}).")
          long seeds,
      @Option(
              names = "--jobs",
              paramLabel = "J",
              description = "Parallel mutants (default: the number of processors).")
          @Nullable Integer jobs,
      @Option(names = "--only", paramLabel = "NAME", description = "Only this mutant.")
          @Nullable String only,
      @Option(names = "--markdown", description = "Print the table as Markdown.") boolean markdown)
      throws InterruptedException {
    SimOptions.atLeast("--seeds", seeds, 1);
    int threads = jobs == null ? Runtime.getRuntime().availableProcessors() : jobs;
    SimOptions.atLeast("--jobs", threads, 1);
    MutantsPrinter text = MutantsPrinter.hunt(options, choices.from(), seeds, threads, only);
    if (options.wantsJson() || choices.json()) {
      options.environment().out().println(text.json());
    } else {
      options.environment().out().print(markdown ? text.markdown() : text.table());
    }
    options.environment().out().flush();
    return text.exitCode();
  }

  @Command(
      name = "detect",
      description = {
        "Make nodes and links fail partially, and compare how soon failure detectors notice.",
        "",
        "Each seed has 20 kinds of failures at loads of 10, 50 and 95 %%, with 3 and 5 nodes, and"
            + " healthy clusters. The table shows the share that was detected within ten seconds,"
            + " and the median and the 95th percentile of the time until detection."
      })
  int detect(
      @Mixin SimOptions choices,
      @Option(
              names = "--seeds",
              paramLabel = "N",
              defaultValue = "3",
              description = "Number of seeds (default: ${DEFAULT-VALUE}).")
          long seeds,
      @Option(names = "--minutes", paramLabel = "M", description = "Start no run after this time.")
          @Nullable Double minutes,
      @Option(
              names = "--jobs",
              paramLabel = "J",
              description = "Parallel runs (default: the number of processors).")
          @Nullable Integer jobs,
      @Option(names = "--markdown", description = "Print the table as Markdown.") boolean markdown)
      throws InterruptedException {
    SimOptions.atLeast("--seeds", seeds, 1);
    int threads = jobs == null ? Runtime.getRuntime().availableProcessors() : jobs;
    SimOptions.atLeast("--jobs", threads, 1);
    long until =
        minutes == null ? Long.MAX_VALUE : System.nanoTime() + (long) (minutes * 60_000_000_000L);
    DetectionStudy study = new DetectionStudy();
    study.run(
        choices.from(),
        choices.from() + seeds,
        threads,
        () -> minutes != null && System.nanoTime() - until >= 0);
    DetectionPrinter text = new DetectionPrinter(study);
    show(choices, text::json, () -> markdown ? text.markdown() : text.table());
    if (study.failing().values().stream().allMatch(cell -> cell.trials() == 0)) {
      throw nothingRan();
    }
    return ExitCode.OK;
  }

  @Command(
      name = "evacuate",
      description = {
        "Make leaders fail partially, and measure how long they continue to lead.",
        "",
        "Each seed is run with and without evacuation. A leader whose disk hangs steps down by"
            + " itself after two seconds; leaders with other failures do not."
      })
  int evacuate(
      @Mixin SimOptions choices,
      @Option(
              names = "--seeds",
              paramLabel = "N",
              defaultValue = "20",
              description = "Number of seeds (default: ${DEFAULT-VALUE}).")
          long seeds) {
    SimOptions.atLeast("--seeds", seeds, 1);
    Table table = new Table("THE LEADER FAILS", "REPLACED", "REPLACED WITHOUT EVACUATION");
    List<Json> json = new ArrayList<>();
    for (EvacuationStudy.Failure failure : EvacuationStudy.Failure.values()) {
      long end = choices.from() + seeds;
      String with = EvacuationStudy.run(failure, true, choices.from(), end).toString();
      String without = EvacuationStudy.run(failure, false, choices.from(), end).toString();
      table.row(failure.sentence(), with, without);
      json.add(
          Json.object()
              .put("failure", failure.sentence())
              .put("replaced", with)
              .put("without_evacuation", without));
    }
    show(choices, () -> Json.object().put("leaders", json), table::toString);
    return ExitCode.OK;
  }

  @Command(
      name = "storm",
      description = {
        "Disturb a cluster at 70 %% of its capacity. Shows whether it keeps serving"
            + " as much as it can, and whether it has recovered 10 seconds later."
      })
  int storm(
      @Option(names = "--trigger", paramLabel = "T", description = "${COMPLETION-CANDIDATES}.")
          @Nullable Trigger trigger,
      @Option(names = "--clients", paramLabel = "C", description = "${COMPLETION-CANDIDATES}.")
          @Nullable ClientKind clients,
      @Option(
              names = "--seconds",
              paramLabel = "S",
              defaultValue = "30",
              description = "How long the disturbance lasts (default: ${DEFAULT-VALUE}).")
          int seconds,
      @Option(names = "--from", defaultValue = "1", description = "The first seed.") long from,
      @Option(
              names = "--seeds",
              paramLabel = "N",
              defaultValue = "1",
              description = "Seeds of each storm (default: ${DEFAULT-VALUE}).")
          int seeds,
      @Option(names = "--jobs", paramLabel = "J", description = "Parallel runs.")
          @Nullable Integer jobs)
      throws InterruptedException {
    SimOptions.atLeast("--seeds", seeds, 1);
    SimOptions.atLeast("--seconds", seconds, 2);
    int threads = jobs == null ? Runtime.getRuntime().availableProcessors() : jobs;
    SimOptions.atLeast("--jobs", threads, 1);
    StormPrinter text =
        StormPrinter.run(
            options,
            trigger == null ? List.of(Trigger.values()) : List.of(trigger),
            clients == null ? List.of(ClientKind.values()) : List.of(clients),
            seconds,
            from,
            seeds,
            threads);
    options.show(text::json, text::table);
    return text.exitCode();
  }

  private static CommandFailed nothingRan() {
    return new CommandFailed(
        ExitCode.UNDECIDED, "undecided: the time was up before the first run; raise --minutes");
  }

  private void show(SimOptions choices, Supplier<Json> json, Supplier<String> text) {
    if (choices.json()) {
      options.environment().out().println(json.get());
    } else {
      options.show(json, text);
    }
  }
}
