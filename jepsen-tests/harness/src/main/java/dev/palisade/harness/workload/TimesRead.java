package dev.palisade.harness.workload;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.OpType;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Findings;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that reads as of a time see one state, whichever node answers and whenever: every version
 * known to be stamped at or before that time is included, and every later one is not. Two reads as
 * of one time therefore agree.
 */
final class TimesRead {
  private record Stamp(long hlc, int line) {}

  private record Read(long revision, long asOf, int line) {}

  private final History history;

  /** All versions reported to any client, by revision. */
  private final TreeMap<Long, Stamp> stamps = new TreeMap<>();

  TimesRead(History history) {
    this.history = history;
  }

  CheckResult agree(Judging judging) throws IOException {
    Findings findings = new Findings("revisions: one state per read time", history);
    List<Read> reads =
        history.calls().stream()
            .filter(call -> call.completedAt() != Call.NEVER)
            .filter(call -> history.type(call.completedAt()) == OpType.OK)
            .flatMap(call -> look(call).stream())
            .toList();
    Map<Long, Read> byTime = new TreeMap<>();
    for (Read read : reads) {
      judge(findings, read);
      Read same = byTime.putIfAbsent(read.asOf, read);
      if (same != null && same.revision != read.revision) {
        findings.wrong(
            List.of(same.line, read.line),
            "lines %d and %d: as of time %d, one read revision %d and the other %d",
            same.line,
            read.line,
            read.asOf,
            same.revision,
            read.revision);
      }
    }
    findings.figure("readsAsOf", reads.size());
    return reads.isEmpty()
        ? findings.undecided(judging, "no read as of a time was answered")
        : findings.result(
            judging, "%,d reads as of a time each saw the one state of that time", reads.size());
  }

  /** Records the version in an answer; reads as of a time are returned. */
  private Optional<Read> look(Call call) {
    int line = history.line(call.completedAt());
    List<Long> told =
        history.value(call.completedAt()) instanceof List<?> answer
            ? answer.stream().map(each -> ((Number) each).longValue()).toList()
            : List.of();
    boolean isRead = call.f().contains("get");
    long revision = told.get(isRead ? 1 : 0);
    if (revision != 0) {
      stamps.putIfAbsent(revision, new Stamp(told.get(isRead ? 2 : 1), line));
    }
    return call.f().endsWith("get-at")
        ? Optional.of(new Read(told.getFirst(), told.get(3), line))
        : Optional.empty();
  }

  private void judge(Findings findings, Read read) {
    Map.Entry<Long, Stamp> seen = stamps.floorEntry(read.revision);
    if (seen != null && Long.compareUnsigned(seen.getValue().hlc, read.asOf) > 0) {
      wrong(findings, read, seen, "has a later timestamp");
    }
    Map.Entry<Long, Stamp> unseen = stamps.higherEntry(read.revision);
    if (unseen != null && Long.compareUnsigned(unseen.getValue().hlc, read.asOf) <= 0) {
      wrong(findings, read, unseen, "is missing and has no later timestamp");
    }
  }

  private static void wrong(
      Findings findings, Read read, Map.Entry<Long, Stamp> write, String why) {
    findings.wrong(
        List.of(write.getValue().line, read.line),
        "line %d: a read as of time %d saw revision %d, but revision %d (line %d, timestamp %d) %s",
        read.line,
        read.asOf,
        read.revision,
        write.getKey(),
        write.getValue().line,
        write.getValue().hlc,
        why);
  }
}
