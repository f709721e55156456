package dev.palisade.harness.run;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.harness.fault.FaultPlan;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.workload.Workload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds what a run should have tested but did not. This is not a violation, but it verifies nothing
 * either, so each result is undecided. If the run tested everything, this check adds no result.
 */
final class CoverageCheck {
  private static final int MOST_TOLD = 3;

  private static final Set<String> PAUSES_AND_KILLS = Set.of("pause", "kill", "kill-all");

  private CoverageCheck() {}

  /** Functions of a workload that are required to succeed and were invoked, but never succeeded. */
  static Optional<CheckResult> functions(Workload workload, History own) {
    Map<String, Long> tried = new TreeMap<>();
    Map<String, Long> succeeded = new TreeMap<>();
    for (Call call : own.calls()) {
      tried.merge(call.f(), 1L, Long::sum);
      succeeded.merge(call.f(), call.outcome() == Outcome.OK ? 1L : 0L, Long::sum);
    }
    List<String> never = new ArrayList<>();
    succeeded.forEach(
        (f, times) -> {
          if (times == 0 && workload.mustSucceed().contains(f)) {
            never.add("none of %,d invocations of %s succeeded".formatted(tried.get(f), f));
          }
        });
    return never.isEmpty()
        ? Optional.empty()
        : Optional.of(
            undecided(
                workload.name() + ": each function succeeded",
                String.join("; ", never) + "; checks that need them tested nothing",
                Map.of("functions", (long) tried.size(), "neverSucceeded", (long) never.size())));
  }

  /**
   * Keys whose final read did not succeed. In a complete run, the last operation invoked on a key
   * is its final read, because nothing else follows the healing.
   */
  static Optional<CheckResult> lastReads(Workload workload, History own) {
    String read = workload.lastRead().orElse(null);
    if (read == null) {
      return Optional.empty();
    }
    Map<String, Call> last = new LinkedHashMap<>();
    for (Call call : own.calls()) {
      if (call.key() != null) {
        last.put(String.valueOf(call.key()), call);
      }
    }
    List<String> unread = new ArrayList<>();
    last.forEach(
        (key, call) -> {
          if (!call.f().equals(read) || call.outcome() != Outcome.OK) {
            unread.add(key);
          }
        });
    if (unread.isEmpty()) {
      return Optional.empty();
    }
    String told = String.join(", ", unread.subList(0, Math.min(MOST_TOLD, unread.size())));
    return Optional.of(
        undecided(
            workload.name() + ": each key was read after healing",
            "%,d of %,d keys had no successful read after healing, so their final values are unknown: %s"
                .formatted(
                    unread.size(), last.size(), told + (unread.size() > MOST_TOLD ? ", …" : "")),
            Map.of("keys", (long) last.size(), "unread", (long) unread.size())));
  }

  /** Final reads of any workload that did not succeed in time. */
  static Optional<CheckResult> endOfReads(RunOutcome outcome) {
    return outcome.readAgain()
        ? Optional.empty()
        : Optional.of(
            undecided(
                "all final reads succeeded",
                "some final reads after healing did not succeed in time",
                Map.of()));
  }

  /** Cases that did not come although the run waited for them. */
  static List<CheckResult> unprovoked(RunOutcome outcome) {
    return outcome.notes().stream()
        .filter(note -> note.startsWith(RunOutcome.UNTESTED))
        .map(
            note ->
                undecided(
                    "the clients provoked their case",
                    note.substring(RunOutcome.UNTESTED.length()),
                    Map.of()))
        .toList();
  }

  /** Requested faults that were never injected, or that stopped too early. */
  static Optional<CheckResult> faults(RunFile run, FaultTimes faults) {
    List<String> why = new ArrayList<>();
    boolean asked =
        run.nemesis().stream().map(String::strip).anyMatch(f -> !f.isEmpty() && !f.equals("none"));
    if (asked && faults.counts().isEmpty()) {
      why.add("no fault was injected, so nothing was tested under faults");
    } else {
      FaultPlan.notInjected(run.nemesis(), run.notRun(), faults.counts().keySet())
          .forEach(name -> why.add("'%s' was requested, but never injected".formatted(name)));
    }
    String prefix = "complaint: ";
    faults.notes("complaint").stream()
        .map(note -> note.substring(prefix.length()))
        .filter(note -> note.startsWith("the nemesis ended"))
        .forEach(why::add);
    long done = faults.counts().values().stream().mapToLong(Long::longValue).sum();
    return why.isEmpty()
        ? Optional.empty()
        : Optional.of(
            undecided("faults were injected", String.join("; ", why), Map.of("faults", done)));
  }

  /**
   * Partitions, pauses or kills that achieved nothing. Other faults, such as a slow disk, are meant
   * to pass unnoticed. A forced failover shows an effect, or is undecided itself.
   *
   * @param random what the random faults achieved
   */
  static Optional<CheckResult> effect(FaultTimes faults, Achieved random) {
    boolean wasForced =
        faults.failovers().stream()
            .anyMatch(each -> each.outcome() != CheckResult.Outcome.NOTHING_TO_JUDGE);
    boolean shouldDisrupt =
        faults.counts().keySet().stream()
            .anyMatch(name -> name.startsWith("partition-") || PAUSES_AND_KILLS.contains(name));
    return shouldDisrupt && !wasForced && random.isNothing()
        ? Optional.of(
            undecided("faults had an effect", Achieved.NOTHING, Map.of("faults", random.faults())))
        : Optional.empty();
  }

  private static CheckResult undecided(String name, String why, Map<String, Object> figures) {
    return CheckResult.of(name, CheckResult.Outcome.UNDECIDED, why, figures);
  }
}
