package dev.palisade.harness.run;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.verdict.CheckResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Measures how a cluster served under each lasting condition of its run. */
record ConditionChecks(History history, LeaderHistory leaders) {
  /** Begins the name of a condition's check. */
  static final String PREFIX = "measured under ";

  /** One result for each condition: with its figures, or undecided and with the reason. */
  List<CheckResult> judge(FaultTimes faults, RunFile run) {
    List<CheckResult> checks =
        new ArrayList<>(faults.conditions().stream().map(this::judge).toList());
    run.notRun().forEach(each -> checks.add(skipped(each.fault(), each.why())));
    for (String exit : faults.notes("ended")) {
      checks.add(
          CheckResult.of(
              "no condition ends a node", CheckResult.Outcome.VIOLATION, exit, Map.of()));
    }
    return checks;
  }

  private CheckResult judge(JsonFields held) {
    String name = held.text("condition", "");
    String effect = held.text("description", "");
    if (!Boolean.TRUE.equals(held.get("proven"))) {
      return skipped(name, effect);
    }
    long from = held.number("from", 0);
    long end = held.number("time", 0);
    List<Call> writes = calls("add", from, held.number("until", 0));
    List<Call> reads = calls("read", from, held.number("until", 0));
    if (writes.isEmpty() || reads.isEmpty()) {
      return skipped(name, "the clients began no write or no read; give it more time");
    }
    long[] latencies =
        answered(writes, end).mapToLong(call -> ended(call) - began(call)).sorted().toArray();
    Service service =
        new Service(
            new Service.Share(latencies.length, writes.size()),
            new Service.Share(answered(reads, end).count(), reads.size()),
            new Service.Share(held.number("crowdServed", 0), held.number("crowd", 0)),
            longestGap(from, end),
            latencies.length == 0 ? 0 : Figures.quantile(latencies, 0.5),
            leaders.electedBetween(from, end),
            effect);
    return CheckResult.of(
        PREFIX + name, CheckResult.Outcome.VERIFIED, service.summary(), service.fields());
  }

  /** Only writes count: a cluster that takes none may still answer reads. */
  private long longestGap(long from, long end) {
    long longest = 0;
    long last = from;
    for (long time :
        answered(calls("add", from, end), end).mapToLong(this::ended).sorted().toArray()) {
      longest = Math.max(longest, time - last);
      last = time;
    }
    return Math.max(longest, end - last);
  }

  private List<Call> calls(String f, long from, long toExclusive) {
    return history.calls().stream()
        .filter(call -> call.f().equals(f) && from <= began(call) && began(call) < toExclusive)
        .toList();
  }

  private Stream<Call> answered(List<Call> calls, long end) {
    return calls.stream().filter(call -> call.outcome() == Outcome.OK && ended(call) <= end);
  }

  private long began(Call call) {
    return history.op(call.invokedAt()).timeNanos();
  }

  private long ended(Call call) {
    return history.op(call.completedAt()).timeNanos();
  }

  private static CheckResult skipped(String condition, String why) {
    return CheckResult.of(
        PREFIX + condition, CheckResult.Outcome.UNDECIDED, "skipped: " + why, Map.of());
  }
}
