package dev.palisade.harness.internal.split;

import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.CheckResult.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a leader cut off from a majority steps down (check-quorum). It has at least two
 * seconds, which is more than the longest election timeout; claiming leadership in two observations
 * after that is a violation.
 */
final class LeaderWithoutQuorum {
  static final String NAME = "a leader without a quorum steps down";

  private static final int GRACE_POLLS = 8;

  private LeaderWithoutQuorum() {}

  /**
   * Checks a run.
   *
   * @param cuts when nodes were cut off from a majority
   */
  static CheckResult check(List<CutOff> cuts, LongCuts judging) {
    List<CutOff> judged = judging.of(cuts, GRACE_POLLS);
    List<String> findings = new ArrayList<>();
    long first = Long.MAX_VALUE;
    for (CutOff cut : judged) {
      NodeObservation previous = null;
      for (NodeObservation look : judging.answers(cut, GRACE_POLLS)) {
        if (look.leads() && previous != null && previous.leads()) {
          findings.add(finding(cut, look));
          first = Math.min(first, look.nanos());
          break;
        }
        previous = look;
      }
    }
    List<CutOff> ofLeaders = judged.stream().filter(judging::led).toList();
    long leaders = ofLeaders.size();
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("cuts judged", (long) judged.size());
    figures.put("of leaders", leaders);
    if (!findings.isEmpty()) {
      return CheckResult.of(NAME, Outcome.VIOLATION, Findings.text(findings), figures).at(first);
    }
    if (leaders == 0) {
      String why = "no leader was cut off from a majority for three seconds";
      return CheckResult.nothingToJudge(NAME, why, figures);
    }
    String summary =
        "a leader was cut off from a majority for three seconds or more %s, and stepped down in time"
                .formatted(Findings.times(leaders))
            + CutOff.byRule(ofLeaders);
    return CheckResult.of(NAME, Outcome.VERIFIED, summary, figures);
  }

  private static String finding(CutOff cut, NodeObservation look) {
    return "n%d was cut off from a majority at %s and still claimed leadership %s later%s"
        .formatted(
            cut.node(),
            Span.seconds(cut.span().begin()),
            Span.seconds(look.nanos() - cut.span().begin()),
            look.term() > 0 ? ", in term " + look.term() : "");
  }
}
