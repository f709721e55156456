package dev.palisade.harness.internal.split;

import dev.palisade.checker.history.History;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.CheckResult.Outcome;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/**
 * Checks that a node cut off from a majority acknowledges no operation invoked after the cut was
 * complete. It may still acknowledge operations invoked earlier, because a majority may have
 * confirmed them before the cut.
 */
final class NothingWhileCutOff {
  static final String NAME = "split brain: nothing acknowledged while cut off";

  private NothingWhileCutOff() {}

  /**
   * Checks a run by the answers that its clients received.
   *
   * @param cuts when nodes were cut off from a majority
   */
  static CheckResult check(
      History history, List<CutOff> cuts, Judging judging, IntUnaryOperator numberOfId)
      throws IOException {
    List<Acknowledged> all = Acknowledged.in(history);
    List<String> findings = new ArrayList<>();
    List<Acknowledged> evidence = new ArrayList<>();
    Set<Integer> meanwhile = new HashSet<>();
    for (CutOff cut : cuts) {
      Span span = cut.span();
      for (Acknowledged each : all.subList(firstAfter(span.begin(), all), all.size())) {
        if (each.invoked() >= span.end()) {
          break;
        }
        if (each.completed() >= span.end()) {
          continue;
        }
        if (numberOfId.applyAsInt(each.node()) == cut.node()) {
          findings.add(finding(cut, each));
          evidence.add(each);
        } else {
          meanwhile.add(each.call().invokedAt());
        }
      }
    }
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("acknowledged", (long) all.size());
    figures.put("cuts judged", (long) cuts.size());
    figures.put("acknowledged by others meanwhile", (long) meanwhile.size());
    if (!findings.isEmpty()) {
      return judging.violation(
          NAME,
          Findings.text(findings),
          figures,
          Acknowledged.only(evidence.subList(0, 1), history));
    }
    if (all.isEmpty()) {
      String why = "no operation records which node acknowledged it, so nothing was tested";
      return CheckResult.of(NAME, Outcome.UNDECIDED, why, figures);
    }
    if (cuts.isEmpty()) {
      String why = "no node was cut off from a majority";
      return CheckResult.nothingToJudge(NAME, why, figures);
    }
    String summary =
        "nodes were cut off from a majority %d times and acknowledged nothing during these cuts; others acknowledged %,d operations"
                .formatted(cuts.size(), meanwhile.size())
            + CutOff.byRule(cuts);
    return CheckResult.of(NAME, Outcome.VERIFIED, summary, figures);
  }

  /** The position of the first operation invoked after a time. */
  private static int firstAfter(long nanos, List<Acknowledged> byInvocation) {
    int low = 0;
    int high = byInvocation.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (byInvocation.get(middle).invoked() > nanos) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private static String finding(CutOff cut, Acknowledged each) {
    return "n%d was cut off from a majority from %s to %s, but at %s there was %s"
        .formatted(
            cut.node(),
            Span.seconds(cut.span().begin()),
            Span.seconds(cut.span().end()),
            Span.seconds(each.invoked()),
            each.text());
  }
}
