package dev.palisade.harness.internal.revision;

import dev.palisade.harness.verdict.Findings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Each page of a {@code get} or a {@code list} shows the history at its revision.
 *
 * <p>A page asks for {@code limit} keys {@code from} one key {@code to} another, {@code at} a
 * revision that a client has seen, or 0 for the newest. Its answer has {@code pairs}, their {@code
 * count} and perhaps {@code more}; or it says that the revision is {@code compacted} or in the
 * {@code future}.
 *
 * <p>A node must refuse a page as compacted exactly if a client has compacted its revision.
 */
record ReadCheck(Timeline timeline, RevisionHistory history, Compactions compactions) {

  /** Returns the number of pages. */
  long check(Findings findings) {
    List<Exchange> pages =
        timeline.calls("get", "list").stream().flatMap(read -> read.parts().stream()).toList();
    for (Exchange page : pages) {
      long revision = page.number("at") == 0 ? page.revision() : page.number("at");
      String fault = faultOf(page, revision);
      if (fault != null) {
        findings.wrong(
            history.proof(revision, page), "%s at revision %d %s", page, revision, fault);
      }
    }
    findings.figure("compacted", pages.stream().filter(page -> page.has("compacted")).count());
    return pages.size();
  }

  private @Nullable String faultOf(Exchange page, long revision) {
    if (page.has("future")) {
      return "was told that this committed revision is in the future";
    }
    if (page.has("compacted")) {
      return revision > 0 && revision < compactions.atMost(page)
          ? null
          : "was refused, but nobody had compacted that revision";
    }
    if (!page.has("serializable") && revision < compactions.atLeast(page)) {
      return "was answered after a compaction at revision " + compactions.atLeast(page);
    }
    if (revision > history.end()) {
      return null;
    }
    List<Pair> all = history.range(page.text("from"), page.text("to"), revision);
    List<Pair> expected = all.stream().limit(page.number("limit")).toList();
    if (!page.pairs().equals(expected)) {
      return "returned %s instead of %s".formatted(page.pairs(), expected);
    }
    if (page.number("count") != all.size()) {
      return "counted %d keys instead of %d".formatted(page.number("count"), all.size());
    }
    if (page.has("more") != (all.size() > expected.size())) {
      return "returned %d of %d keys with more=%b"
          .formatted(expected.size(), all.size(), page.has("more"));
    }
    return null;
  }
}
