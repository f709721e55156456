package dev.palisade.harness.workload;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Findings;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Workers whose clocks are ahead run a job each second, under {@link RecipeFaults}. Each attempt
 * writes a key of its own. {@code final} returns the job's keys at one revision, in their order, as
 * lists of {@code [kind second before revision version written]}. The kind is {@code effect} for
 * the key of an attempt, and otherwise the outcome of a record. Times are seconds since 1970.
 */
public record SchedulesWorkload() implements Workload {
  private record Stored(
      String kind, long second, long before, long revision, long version, long written) {}

  @Override
  public String name() {
    return "schedules";
  }

  @Override
  public String explanation() {
    return "Workers of a job are killed, paused and cut off; each due time gets one record, with its writes.";
  }

  @Override
  public int leastWorkers() {
    return 2;
  }

  @Override
  public Generator load(long seed) {
    return RecipeFaults.load(seed);
  }

  @Override
  public Generator last(List<Object> keys) {
    return RecipeFaults.last();
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("poll", "final");
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    Findings findings = new Findings("schedules: each due time is recorded once", history);
    Optional<Call> last =
        history.calls().stream()
            .filter(call -> call.f().equals("final") && call.outcome() == Outcome.OK)
            .findFirst();
    if (last.isEmpty()) {
      return List.of(findings.undecided(judging, "the job did not catch up after the faults"));
    }
    List<Integer> proof = List.of(history.line(last.get().completedAt()));
    Map<Long, List<Long>> effects = new TreeMap<>();
    List<Stored> records = new ArrayList<>();
    for (Stored each : storedIn(last.get())) {
      if (each.kind().equals("effect")) {
        effects.computeIfAbsent(each.second(), _ -> new ArrayList<>()).add(each.revision());
      } else {
        records.add(each);
      }
    }
    Map<String, Long> seconds = new TreeMap<>();
    long next = records.isEmpty() ? 0 : records.getFirst().second();
    for (Stored record : records) {
      for (String fault :
          faultsOf(record, next, effects.getOrDefault(record.second(), List.of()))) {
        findings.wrong(proof, "the record of second %d %s", record.second(), fault);
      }
      effects.remove(record.second());
      seconds.merge(record.kind(), record.before() - record.second(), Long::sum);
      next = record.before();
    }
    effects
        .keySet()
        .forEach(at -> findings.wrong(proof, "second %d has writes, but no record", at));
    seconds.forEach(findings::figure);
    return List.of(
        seconds.containsKey("done")
            ? findings.result(
                judging,
                "%,d times are done, %,d failed and %,d skipped; none is missing",
                seconds.get("done"),
                seconds.getOrDefault("failed", 0L),
                seconds.getOrDefault("skipped", 0L))
            : findings.undecided(judging, "no time is done; run longer"));
  }

  private static List<String> faultsOf(Stored record, long expected, List<Long> effects) {
    List<String> faults = new ArrayList<>();
    if (record.second() != expected) {
      faults.add("stands where that of second " + expected + " belongs");
    }
    if (record.version() != 1) {
      faults.add("was written " + record.version() + " times");
    }
    if (record.written() < record.before() - 1) {
      faults.add("covers the future: it was written in second " + record.written());
    }
    if (!effects.equals(record.kind().equals("done") ? List.of(record.revision()) : List.of())) {
      faults.add(
          "says '%s' at revision %d, but the job wrote at %s"
              .formatted(record.kind(), record.revision(), effects));
    }
    return faults;
  }

  private static List<Stored> storedIn(Call read) {
    List<Stored> stored = new ArrayList<>();
    for (Object each : read.result() instanceof List<?> all ? all : List.of()) {
      if (each instanceof List<?> parts) {
        stored.add(
            new Stored(
                (String) parts.get(0),
                (Long) parts.get(1),
                (Long) parts.get(2),
                (Long) parts.get(3),
                (Long) parts.get(4),
                (Long) parts.get(5)));
      }
    }
    return stored;
  }
}
