package dev.palisade.harness.internal.split;

import java.util.List;

/** The findings of a check, summarized in one sentence. */
final class Findings {
  private static final int MOST_SHOWN = 3;

  private Findings() {}

  static String times(long count) {
    return count == 1 ? "once" : count + " times";
  }

  /** The first finding, and how many more there are. */
  static String text(List<String> findings) {
    int shown = Math.min(MOST_SHOWN, findings.size());
    String first = String.join("; ", findings.subList(0, shown));
    int more = findings.size() - shown;
    return more == 0 ? first : first + "; and " + more + " more";
  }
}
