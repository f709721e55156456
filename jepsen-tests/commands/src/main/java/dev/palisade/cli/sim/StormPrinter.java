package dev.palisade.cli.sim;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.sim.storm.ClientKind;
import dev.palisade.sim.storm.StormRun;
import dev.palisade.sim.storm.Trigger;
import dev.palisade.sim.world.ServerSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;

/** Runs storms with several seeds each, and prints what clients saw. */
final class StormPrinter {
  /** A trigger with a kind of clients, and the results of all seeds. */
  private record Storm(Trigger trigger, ClientKind clients, List<StormRun.Verdict> verdicts) {
    double median(ToDoubleFunction<StormRun.Result> figure) {
      double[] all =
          verdicts.stream().mapToDouble(each -> figure.applyAsDouble(each.result())).toArray();
      Arrays.sort(all);
      return all[all.length / 2];
    }

    long passed() {
      return verdicts.stream().filter(each -> each.fault() == null).count();
    }
  }

  private final List<Storm> storms;

  private StormPrinter(List<Storm> storms) {
    this.storms = storms;
  }

  /** Runs every trigger with every kind of clients, with these seeds. */
  static StormPrinter run(
      GlobalOptions options,
      List<Trigger> triggers,
      List<ClientKind> kinds,
      int seconds,
      long from,
      int seeds,
      int jobs)
      throws InterruptedException {
    int all = triggers.size() * kinds.size() * seeds;
    AtomicInteger done = new AtomicInteger();
    ExecutorService threads = Executors.newFixedThreadPool(jobs);
    try (Progress progress = Progress.of(options, () -> done.get() + " of " + all + " storms")) {
      List<Storm> storms = new ArrayList<>();
      for (Trigger trigger : triggers) {
        for (ClientKind kind : kinds) {
          List<Callable<StormRun.Verdict>> runs = new ArrayList<>();
          for (long seed = from; seed < from + seeds; seed++) {
            long own = seed;
            runs.add(
                () -> {
                  StormRun.Verdict verdict =
                      new StormRun(own, ServerSettings.DEFAULT, trigger, kind, seconds, null)
                          .judged();
                  done.incrementAndGet();
                  return verdict;
                });
          }
          List<StormRun.Verdict> verdicts = new ArrayList<>();
          for (Future<StormRun.Verdict> each : threads.invokeAll(runs)) {
            verdicts.add(each.get());
          }
          storms.add(new Storm(trigger, kind, verdicts));
        }
      }
      return new StormPrinter(storms);
    } catch (ExecutionException e) {
      throw new IllegalStateException("a storm ended abnormally: " + e.getCause(), e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  int exitCode() {
    return storms.stream().allMatch(each -> each.passed() == each.verdicts().size())
        ? ExitCode.OK
        : ExitCode.VIOLATION;
  }

  String table() {
    Table table =
        new Table(
            "TRIGGER",
            "CLIENTS",
            "BEFORE",
            "DURING",
            "AFTER",
            "P99 MS",
            "RENEWALS",
            "ELECTIONS",
            "PASSED");
    for (Storm each : storms) {
      table.row(
          each.trigger(),
          each.clients(),
          rate(each.median(StormRun.Result::before)),
          rate(each.median(StormRun.Result::during)),
          rate(each.median(StormRun.Result::after)),
          rate(each.median(StormRun.Result::p99MillisBefore))
              + " → "
              + rate(each.median(StormRun.Result::p99MillisDuring)),
          String.format(Locale.ROOT, "%.2f %%", 100 * each.median(StormRun.Result::renewals)),
          rate(each.median(StormRun.Result::elections)),
          each.passed() + " of " + each.verdicts().size());
    }
    StringBuilder text = new StringBuilder().append(table);
    text.append("\nBEFORE, DURING, AFTER: calls a second that were answered within 500 ms.\n");
    text.append("P99 MS: of these calls, before and during the disturbance. All are medians.\n");
    for (Storm each : storms) {
      each.verdicts().stream()
          .filter(verdict -> verdict.fault() != null)
          .limit(1)
          .forEach(
              verdict ->
                  text.append("seed ")
                      .append(verdict.seed())
                      .append(": ")
                      .append(verdict.fault())
                      .append('\n'));
    }
    return text.toString();
  }

  Json json() {
    List<Json> all = new ArrayList<>();
    for (Storm storm : storms) {
      for (StormRun.Verdict each : storm.verdicts()) {
        StormRun.Result result = each.result();
        all.add(
            Json.object()
                .put("seed", each.seed())
                .put("trigger", storm.trigger().toString())
                .put("clients", storm.clients().toString())
                .put("before", result.before())
                .put("during", result.during())
                .put("after", result.after())
                .put("p99MillisBefore", result.p99MillisBefore())
                .put("p99MillisDuring", result.p99MillisDuring())
                .put("renewals", result.renewals())
                .put("leasesLost", result.leasesLost())
                .put("elections", result.elections())
                .put("retries", result.retries())
                .put("waiting", result.waiting())
                .put("fault", each.fault()));
      }
    }
    return Json.object().put("storms", all);
  }

  private static String rate(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }
}
