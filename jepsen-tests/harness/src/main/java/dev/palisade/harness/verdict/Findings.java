package dev.palisade.harness.verdict;

import dev.palisade.checker.history.History;
import dev.palisade.harness.verdict.CheckResult.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the findings and statistics of one check of a history. Not thread-safe. */
public final class Findings {
  private static final int TOLD = 3;

  private final String check;
  private final History history;
  private final List<String> told = new ArrayList<>();
  private final Map<String, Object> figures = new LinkedHashMap<>();

  /** Lines of the operations that prove the first finding. */
  private List<Integer> proof = List.of();

  private long wrong;

  public Findings(String check, History history) {
    this.check = check;
    this.history = history;
  }

  /**
   * Adds a violation. The first few are reported, and the first one is proved.
   *
   * @param lines one line of each operation that proves it
   */
  public void wrong(List<Integer> lines, String sentence, @Nullable Object... parts) {
    proof = wrong == 0 ? lines : proof;
    wrong++;
    if (told.size() < TOLD) {
      told.add(sentence.formatted(parts));
    }
  }

  /** Adds a count or measurement to the results. */
  public void figure(String name, long value) {
    figures.put(name, value);
  }

  /**
   * The result; the operations that prove a violation are written to a file.
   *
   * @param otherwise the summary if there is no violation
   */
  public CheckResult result(Judging judging, String otherwise, Object... parts) throws IOException {
    figures.put("wrong", wrong);
    return told.isEmpty()
        ? CheckResult.of(check, Outcome.VERIFIED, otherwise.formatted(parts), figures)
        : judging.violation(check, String.join("; ", told), figures, history, proof);
  }

  /** The result if the history contained no case for the check; a violation remains one. */
  public CheckResult nothingToJudge(Judging judging, String why) throws IOException {
    return told.isEmpty() ? CheckResult.nothingToJudge(check, why, figures) : result(judging, "");
  }

  /** The result if there was too little to decide; a violation remains one. */
  public CheckResult undecided(Judging judging, String why) throws IOException {
    return told.isEmpty()
        ? CheckResult.of(check, Outcome.UNDECIDED, why, figures)
        : result(judging, "");
  }
}
