package dev.palisade.harness.internal.split;

import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.CheckResult.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that an isolated node stays in its term (pre-vote). It has at least one second to finish
 * an election that it had already started.
 */
final class IsolatedNodeCheck {
  static final String NAME = "an isolated node does not campaign";

  private static final int GRACE_POLLS = 4;

  private IsolatedNodeCheck() {}

  /**
   * Checks a run.
   *
   * @param cuts when nodes received nothing from any other node
   */
  static CheckResult check(List<CutOff> cuts, LongCuts judging) {
    List<CutOff> judged =
        judging.of(cuts, GRACE_POLLS).stream()
            .filter(cut -> answersWithATerm(cut, judging).size() >= 2)
            .toList();
    List<String> findings = new ArrayList<>();
    long first = Long.MAX_VALUE;
    long looks = 0;
    for (CutOff cut : judged) {
      List<NodeObservation> answers = answersWithATerm(cut, judging);
      looks += answers.size();
      if (answers.getLast().term() != answers.getFirst().term()) {
        findings.add(finding(cut, answers.getFirst().term(), answers.getLast().term()));
        first = Math.min(first, answers.getLast().nanos());
      }
    }
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("cuts judged", (long) judged.size());
    figures.put("looks", looks);
    if (!findings.isEmpty()) {
      return CheckResult.of(NAME, Outcome.VIOLATION, Findings.text(findings), figures).at(first);
    }
    if (judged.isEmpty()) {
      String why = "no node was isolated for three seconds";
      return CheckResult.nothingToJudge(NAME, why, figures);
    }
    String summary =
        "a node was isolated for three seconds or more %s, and stayed in its term"
            .formatted(Findings.times(judged.size()));
    return CheckResult.of(NAME, Outcome.VERIFIED, summary, figures);
  }

  private static List<NodeObservation> answersWithATerm(CutOff cut, LongCuts judging) {
    return judging.answers(cut, GRACE_POLLS).stream().filter(look -> look.term() > 0).toList();
  }

  private static String finding(CutOff cut, long from, long to) {
    return "n%d received nothing from %s on, for %s, but went from term %d to %d"
        .formatted(
            cut.node(),
            Span.seconds(cut.span().begin()),
            Span.seconds(cut.span().nanos()),
            from,
            to);
  }
}
