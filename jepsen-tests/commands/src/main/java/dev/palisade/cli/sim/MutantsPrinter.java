package dev.palisade.cli.sim;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.sim.Campaign;
import dev.palisade.sim.RunReport;
import dev.palisade.sim.Scenario;
import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.mutant.Mutant;
import dev.palisade.sim.mutant.MutantHunt;
import dev.palisade.sim.mutant.MutantHunt.Caught;
import dev.palisade.sim.world.Pins;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Which oracle detected which mutant, as text and as JSON. */
final class MutantsPrinter {
  private final List<Caught> hunted;

  /** Violations that the original caused with the same seeds; these would be false alarms. */
  private final List<RunReport> alarms;

  private final long controlSeeds;

  private MutantsPrinter(List<Caught> hunted, List<RunReport> alarms, long controlSeeds) {
    this.hunted = hunted;
    this.alarms = alarms;
    this.controlSeeds = controlSeeds;
  }

  /** Runs the mutants, and then the original with all seeds that were needed. */
  static MutantsPrinter hunt(
      GlobalOptions options, long from, long most, int jobs, @Nullable String only)
      throws InterruptedException {
    List<Mutant> mutants = only == null ? SimOptions.mutants() : List.of(SimOptions.mutant(only));
    AtomicInteger done = new AtomicInteger();
    List<Caught> hunted;
    try (Progress progress =
        Progress.of(options, () -> done.get() + " of " + mutants.size() + " mutants")) {
      hunted = new MutantHunt(from, most).run(mutants, jobs, _ -> done.incrementAndGet());
    }
    List<RunReport> alarms = new ArrayList<>();
    long all = 0;
    record Control(Profile profile, Pins pins) {}
    Map<Control, Long> needed = new LinkedHashMap<>();
    for (Caught each : hunted) {
      Mutant mutant = each.mutant();
      needed.merge(new Control(mutant.profile(), mutant.pins()), each.seeds(), Math::max);
    }
    for (Map.Entry<Control, Long> each : needed.entrySet()) {
      long seeds = each.getValue();
      Campaign control = new Campaign(each.getKey().profile(), each.getKey().pins());
      try (Progress progress =
          Progress.of(
              options,
              () -> "the original: " + control.totals().seeds() + " of " + seeds + " seeds")) {
        control.run(from, from + seeds, jobs, () -> false);
      }
      alarms.addAll(control.failures());
      all += seeds;
    }
    return new MutantsPrinter(hunted, alarms, all);
  }

  int exitCode() {
    if (!alarms.isEmpty()) {
      return ExitCode.VIOLATION;
    }
    return hunted.stream().allMatch(each -> each.oracle() != null) ? ExitCode.OK : ExitCode.ERROR;
  }

  String table() {
    Table table = new Table("MUTANT", "DETECTED BY", "SEEDS");
    for (Caught each : hunted) {
      String oracle = each.oracle();
      table.row(each.mutant().name(), oracle == null ? "NOBODY" : name(oracle), each.seeds());
    }
    return table + summary() + "\n";
  }

  String markdown() {
    StringBuilder text =
        new StringBuilder("| mutant | removed mechanism | detected by | seeds |\n");
    text.append("|---|---|---|---:|\n");
    for (Caught each : hunted) {
      String oracle = each.oracle();
      text.append("| ")
          .append(each.mutant().name())
          .append(" | ")
          .append(each.mutant().mechanism())
          .append(" | ")
          .append(oracle == null ? "nobody" : name(oracle))
          .append(" | ")
          .append(each.seeds())
          .append(" |\n");
    }
    return text.append('\n').append(summary()).append('\n').toString();
  }

  /** An array with one object for each mutant. */
  String json() {
    return hunted.stream()
        .map(
            each ->
                Json.object()
                    .put("name", each.mutant().name())
                    .put("mechanism", each.mutant().mechanism())
                    .put("caught", each.oracle() != null)
                    .put("oracle", each.oracle())
                    .put("seeds", each.seeds())
                    .toString())
        .collect(Collectors.joining(", ", "[", "]"));
  }

  /** The result of a mutant with one seed. */
  static Json json(Scenario scenario, String mutant, String oracle) {
    return Json.object()
        .put("seed", scenario.seed())
        .put("mutant", mutant)
        .put("caught", !oracle.isEmpty())
        .put("oracle", oracle.isEmpty() ? null : oracle)
        .put("settings", scenario.settings().toString());
  }

  private String summary() {
    long caught = hunted.stream().filter(each -> each.oracle() != null).count();
    long[] seeds = hunted.stream().mapToLong(Caught::seeds).sorted().toArray();
    String wrong =
        alarms.isEmpty()
            ? "no alarm"
            : "ALARM:\n"
                + alarms.stream().map(CampaignPrinter::describe).collect(Collectors.joining());
    return String.format(
        Locale.ROOT,
        "%d of %d detected, median %d seeds; the original with %d seeds: %s",
        caught,
        hunted.size(),
        seeds[seeds.length / 2],
        controlSeeds,
        wrong);
  }

  private static String name(String oracle) {
    return oracle.toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
