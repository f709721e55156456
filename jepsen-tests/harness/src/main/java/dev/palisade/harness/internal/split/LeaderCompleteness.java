package dev.palisade.harness.internal.split;

import dev.palisade.harness.cluster.Life;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.json.JsonLines;
import dev.palisade.harness.verdict.CheckResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that no leader's log ends before an index that was committed in an earlier term (Ongaro
 * 2014, §3.6.3). Clients may never see such a leader, if the other nodes refuse its entries.
 */
final class LeaderCompleteness {
  static final String NAME = "a new leader has all committed entries";

  /** The highest commit index, by a term in which it was already reached. */
  private final TreeMap<Long, Long> committed = new TreeMap<>();

  /** A node may read its term before its commit index, so only its next report dates that index. */
  private final Map<Long, Report> reports = new HashMap<>();

  private final Set<Long> judgedTerms = new HashSet<>();
  private final List<String> findings = new ArrayList<>();
  private long firstNanos = Long.MAX_VALUE;

  private LeaderCompleteness() {}

  /** Checks a run by its {@code nodes.jsonl}. */
  static CheckResult check(Path nodes) throws IOException {
    LeaderCompleteness check = new LeaderCompleteness();
    JsonLines.read(nodes, (report, _) -> check.accept(report));
    return check.result();
  }

  private void accept(JsonFields report) {
    long node = report.number("node", 0);
    if (report.text("life", "").equals(Life.DOWN.word())) {
      reports.remove(node);
      if (reports.isEmpty()) {
        committed.clear(); // A workload may restore a backup, which begins another log.
      }
    } else if (report.has("last")) {
      long term = report.number("term", 0);
      Report before = reports.put(node, new Report(term, report.number("commit", 0)));
      if (before != null) {
        committed.merge(Math.max(term, before.term()), before.commit(), Math::max);
      }
      if (report.text("role", "").equals("LEADER")) {
        judge(node, term, report);
      }
    }
  }

  /** A leader's log only grows, so its first report decides. */
  private void judge(long node, long term, JsonFields report) {
    if (committed.lowerKey(term) == null || judgedTerms.contains(term)) {
      return;
    }
    long needed = Collections.max(committed.headMap(term).values());
    long last = report.number("last", 0);
    if (needed > 0 && judgedTerms.add(term) && last < needed) {
      findings.add(
          "n%d led term %d with a log that ended at index %d, but index %d was committed before"
              .formatted(node, term, last, needed));
      firstNanos = Math.min(firstNanos, report.number("time", 0));
    }
  }

  private CheckResult result() {
    Map<String, Object> figures = Map.of("leaders judged", (long) judgedTerms.size());
    if (!findings.isEmpty()) {
      return CheckResult.of(NAME, CheckResult.Outcome.VIOLATION, Findings.text(findings), figures)
          .at(firstNanos);
    }
    return judgedTerms.isEmpty()
        ? CheckResult.nothingToJudge(NAME, "no successor of a leader reported its log", figures)
        : CheckResult.of(
            NAME,
            CheckResult.Outcome.VERIFIED,
            "no successor's log ended before an earlier commit",
            figures);
  }

  private record Report(long term, long commit) {}
}
