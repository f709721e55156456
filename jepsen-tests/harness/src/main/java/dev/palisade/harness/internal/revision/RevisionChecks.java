package dev.palisade.harness.internal.revision;

import dev.palisade.checker.history.History;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Findings;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Runs all checks that apply to the calls of one workload. */
public final class RevisionChecks {
  /** {@code catch-up} puts this key after the last call, and records the history up to that put. */
  public static final String END_KEY = "end";

  /**
   * One check.
   *
   * @param unit what it counts
   * @param run adds the findings, and returns how much it has checked
   */
  private record Check(String name, String unit, ToLongFunction<Findings> run) {}

  private RevisionChecks() {}

  /** Without a violation, each result is undecided unless the history of revisions is complete. */
  public static List<CheckResult> judge(String workload, History calls, Judging judging)
      throws IOException {
    Timeline timeline = new Timeline(calls);
    RevisionHistory history = new RevisionHistory(timeline);
    List<CheckResult> results = new ArrayList<>();
    for (Check check : checks(timeline, history)) {
      Findings findings = new Findings(workload + ": " + check.name(), calls);
      long count = check.run().applyAsLong(findings);
      findings.figure(check.unit(), count);
      if (!history.isComplete()) {
        results.add(
            findings.undecided(
                judging, "the history was recorded only up to revision " + history.end()));
      } else if (count == 0) {
        results.add(findings.nothingToJudge(judging, "there were no " + check.unit()));
      } else {
        results.add(findings.result(judging, "no violation in %,d %s", count, check.unit()));
      }
    }
    return results;
  }

  private static List<Check> checks(Timeline timeline, RevisionHistory history) {
    Compactions compactions = new Compactions(timeline);
    Leases leases = new Leases(timeline, history);
    LockCheck locks = new LockCheck(timeline, history, leases);
    List<Check> checks = new ArrayList<>();
    checks.add(new Check("revisions follow real time", "answers", timeline::check));
    checks.add(
        new Check(
            "writes and changes agree",
            "changes",
            new WriteCheck(timeline, history, leases, locks)::check));
    checks.add(
        new Check(
            "watches deliver the history",
            "events",
            new WatchCheck(timeline, history, compactions)::check));
    checks.add(
        new Check(
            "reads show their revision",
            "pages",
            new ReadCheck(timeline, history, compactions)::check));
    checks.add(new Check("leases last as promised", "leases", leases::check));
    if (!timeline.calls("lock", "campaign").isEmpty()) {
      checks.add(new Check("a holder keeps its place", "holders", locks::checkHolders));
    }
    if (!timeline.calls("leader", "observe").isEmpty()) {
      checks.add(new Check("all see the same leader", "answers", locks::checkLeaders));
    }
    return checks;
  }
}
