package dev.palisade.harness.run;

import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.internal.json.JsonText;
import dev.palisade.harness.cluster.SplitBrainRule;
import dev.palisade.harness.internal.split.SplitBrain;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import dev.palisade.harness.workload.Workload;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks a run from the files in its directory, and writes {@code results.json}. */
final class Results {
  private final RunDirectory directory;
  private final RunFile run;
  private final History history;
  private final FaultTimes faults;
  private final LeaderHistory leaders;

  /** What the random faults achieved; empty if the run had none. */
  private final Optional<Achieved> random;

  private Results(RunDirectory directory) throws IOException {
    this.directory = directory;
    this.run = RunFile.read(directory.run());
    try {
      this.history =
          Files.exists(directory.history())
              ? HistoryFormat.readUnfinished(directory.history())
              : History.of(List.of());
    } catch (MalformedHistoryException e) {
      throw new IOException(directory.history() + ", " + e.getMessage(), e);
    }
    this.faults = FaultTimes.read(directory.faults());
    this.leaders = LeaderHistory.read(directory.nodes());
    // Parts must add up to the totals. Runs of 0.4.0 and older have none, and keep their counts.
    if (faults.randomFrom().isPresent()) {
      leaders.addThoseOf(history);
      long from = faults.randomFrom().getAsLong();
      this.random = Optional.of(Achieved.between(from, Long.MAX_VALUE, faults, leaders, history));
    } else {
      this.random = Optional.empty();
    }
  }

  /**
   * Checks a run and writes the results, replacing earlier ones.
   *
   * @param budget time limit for a search, requested before each one
   * @param outcome how far the run came
   * @return the results
   */
  static JsonFields write(
      RunDirectory directory,
      List<Workload> workloads,
      Supplier<Duration> budget,
      RunOutcome outcome)
      throws IOException {
    Results results = new Results(directory);
    results.writeEdn();
    WorkerAssignment assignment = new WorkerAssignment(workloads, results.run.workers());
    List<CheckResult> checks = results.checks(assignment, new Judging(directory.path(), budget));
    outcome.endedWithoutFaults().ifPresent(checks::add);
    if (!outcome.interrupted()) {
      checks.addAll(results.unread(assignment));
      checks.addAll(CoverageCheck.unprovoked(outcome));
      CoverageCheck.endOfReads(outcome).ifPresent(checks::add);
      BackupCheck.judge(directory.backup()).ifPresent(checks::add);
    }
    Map<String, @Nullable Object> fields = results.fields(checks, outcome);
    Files.writeString(directory.results(), JsonText.of(fields) + "\n");
    return new JsonFields(fields);
  }

  private void writeEdn() throws IOException {
    try (Writer out = Files.newBufferedWriter(directory.edn())) {
      HistoryFormat.EDN.write(history, out);
    }
  }

  private List<CheckResult> checks(WorkerAssignment assignment, Judging judging)
      throws IOException {
    List<CheckResult> checks = new ArrayList<>(faults.failovers());
    for (Workload workload : assignment.workloads()) {
      History own = assignment.historyOf(workload, history);
      boolean any = own.calls().stream().anyMatch(call -> call.outcome() == Outcome.OK);
      if (any) {
        checks.addAll(workload.judge(own, judging));
        CoverageCheck.functions(workload, own).ifPresent(checks::add);
      } else {
        checks.add(
            CheckResult.of(
                workload.name(),
                CheckResult.Outcome.UNDECIDED,
                "no operation succeeded, so nothing was tested",
                Map.of("operations", (long) own.callCount())));
      }
    }
    checks.add(recovery());
    if (!faults.conditions().isEmpty()) {
      checks.addAll(
          new ConditionChecks(history, LeaderHistory.read(directory.nodes())).judge(faults, run));
    }
    CoverageCheck.faults(run, faults).ifPresent(checks::add);
    random.flatMap(achieved -> CoverageCheck.effect(faults, achieved)).ifPresent(checks::add);
    Optional<UnderAttack> attacks = UnderAttack.of(directory, faults);
    checks.addAll(attacks.isPresent() ? attacks.get().judge() : UnderAttack.unattacked(run));
    checks.addAll(GrowthCheck.judge(directory.usage()));
    Set<SplitBrainRule> rules = RunFile.splitBrainRules(directory.run());
    if (!rules.isEmpty()) {
      checks.addAll(
          new SplitBrain(directory.faults(), directory.nodes(), run.nodes())
              .judge(history, judging, rules));
    }
    return checks;
  }

  private List<CheckResult> unread(WorkerAssignment assignment) {
    return assignment.workloads().stream()
        .flatMap(
            each -> CoverageCheck.lastReads(each, assignment.historyOf(each, history)).stream())
        .toList();
  }

  /** Whether the cluster served again each time all faults were healed. */
  private CheckResult recovery() {
    List<String> complaints =
        faults.notes("complaint").stream().filter(each -> each.contains("not recovered")).toList();
    long times = faults.notes("recovered").size();
    if (complaints.isEmpty() && times == 0) {
      return CheckResult.nothingToJudge(
          "recovery",
          "the run never waited for the cluster to recover",
          Map.of("recoveries", times));
    }
    return CheckResult.of(
        "recovery",
        complaints.isEmpty() ? CheckResult.Outcome.VERIFIED : CheckResult.Outcome.VIOLATION,
        complaints.isEmpty()
            ? "all nodes served again after each of " + times + " healings"
            : String.join("; ", complaints),
        Map.of("recoveries", times));
  }

  private Map<String, @Nullable Object> fields(List<CheckResult> checks, RunOutcome outcome)
      throws IOException {
    Figures figures = new Figures(history);
    CheckResult.Outcome verdict = CheckResult.worst(checks);
    if (outcome.interrupted() && verdict == CheckResult.Outcome.VERIFIED) {
      verdict = CheckResult.Outcome.UNDECIDED;
    }
    Map<String, Object> operations = new LinkedHashMap<>();
    operations.put("ok", figures.count(Outcome.OK));
    operations.put("fail", figures.count(Outcome.FAILED));
    operations.put("info", figures.count(Outcome.UNKNOWN));
    List<FaultTimes.Gap> healed = faults.gaps();

    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("verdict", verdict.word());
    outcome.putInto(fields);
    fields.put("checks", checks.stream().map(CheckResult::fields).toList());
    fields.put("operations", operations);
    fields.put("throughput", Math.round(figures.perSecond() * 10) / 10.0);
    fields.put("latencies", figures.latencies());
    fields.put("leaders", random.isPresent() ? leaders.leaders() : leaders.polledLeaders());
    fields.put("terms", leaders.terms());
    fields.put("faults", faults.counts());
    fields.put("timesHealed", (long) healed.size());
    fields.put("longestUnavailableMillis", Figures.millis(figures.longestUntilSuccess(healed)));
    Optional<UnderAttack> attacks = UnderAttack.of(directory, faults);
    if (attacks.isPresent()) {
      fields.put("attacks", attacks.get().figures(history));
    }
    List<String> notes = new ArrayList<>();
    if (outcome.interrupted()) {
      notes.add("the run was interrupted: the verdict covers only what ran");
    }
    if (random.isPresent()) {
      long from = faults.randomFrom().getAsLong();
      fields.put(
          "beforeRandom",
          Achieved.between(Long.MIN_VALUE, from, faults, leaders, history).fields());
      fields.put("random", random.get().fields());
      if (random.get().isNothing() && verdict != CheckResult.Outcome.UNDECIDED) {
        notes.add(Achieved.NOTHING);
      }
    }
    notes.addAll(outcome.notes());
    notes.addAll(counted(faults.notes("complaint")));
    notes.addAll(counted(faults.notes("ended")));
    fields.put("notes", notes);
    fields.put("repeat", run.command());
    return fields;
  }

  /** Each text once, with its count: a long run reports the same problem many times. */
  private static List<String> counted(List<String> texts) {
    Map<String, Integer> times = new LinkedHashMap<>();
    texts.forEach(text -> times.merge(text, 1, Integer::sum));
    List<String> counted = new ArrayList<>();
    times.forEach((text, n) -> counted.add(n == 1 ? text : "%s (%,d times)".formatted(text, n)));
    return counted;
  }
}
