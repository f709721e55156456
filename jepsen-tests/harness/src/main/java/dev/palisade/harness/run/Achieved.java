package dev.palisade.harness.run;

import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.StringJoiner;

/**
 * What the faults of a part of a run did to the cluster. The parts add up to the totals of the run.
 *
 * <p>The nodes report their overwritten entries when the run polls them. So the run misses those
 * that a killed node has replaced since its last poll.
 *
 * @param elections terms that got a leader
 * @param overwritten entries that nodes replaced by those of a later leader; empty if the system
 *     does not report them
 * @param unknown calls with an unknown outcome
 */
record Achieved(long faults, long elections, OptionalLong overwritten, long unknown) {
  static final String NOTHING =
      "the random faults achieved nothing: no election, no overwritten entry and no unknown outcome;"
          + " raise --seconds, or add faults that replace a leader";

  /** Between two times of the run. */
  static Achieved between(
      long from, long to, FaultTimes faults, LeaderHistory leaders, History history) {
    long unknown =
        history.calls().stream()
            .filter(call -> call.outcome() == Outcome.UNKNOWN)
            .mapToLong(call -> history.op(call.invokedAt()).timeNanos())
            .filter(time -> from <= time && time < to)
            .count();
    return new Achieved(
        faults.begunBetween(from, to),
        leaders.electedBetween(from, to),
        leaders.overwrittenBetween(from, to),
        unknown);
  }

  boolean isNothing() {
    return elections == 0 && overwritten.orElse(0) == 0 && unknown == 0;
  }

  /** The form in {@code results.json}. */
  Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("faults", faults);
    fields.put("elections", elections);
    overwritten.ifPresent(entries -> fields.put("overwritten", entries));
    fields.put("unknown", unknown);
    StringJoiner summary = new StringJoiner(", ");
    summary.add(counted(faults, "fault", "faults"));
    summary.add(counted(elections, "election", "elections"));
    overwritten.ifPresent(n -> summary.add(counted(n, "overwritten entry", "overwritten entries")));
    summary.add(counted(unknown, "unknown outcome", "unknown outcomes"));
    fields.put("summary", summary.toString());
    return fields;
  }

  private static String counted(long count, String one, String many) {
    return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? one : many);
  }
}
