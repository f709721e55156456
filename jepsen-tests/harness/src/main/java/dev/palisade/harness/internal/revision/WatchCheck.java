package dev.palisade.harness.internal.revision;

import dev.palisade.harness.verdict.Findings;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A watch delivers the history: each revision once, whole and in order, also across nodes.
 *
 * <p>A call returns the responses that a watch of a {@code prefix} got {@code after} a revision. A
 * response has events as {@code pairs}, with their {@code previous} versions if the watch asked for
 * them. Or it reports progress up to a {@code revision}, or that the history is {@code compacted}.
 *
 * <p>A report of progress must overtake no event, and only a compaction may end a watch as
 * compacted.
 */
record WatchCheck(Timeline timeline, RevisionHistory history, Compactions compactions) {

  /** Returns the number of events. */
  long check(Findings findings) {
    long events = 0;
    long progress = 0;
    long compacted = 0;
    for (Exchange watch : timeline.calls("watch", "record", "catch-up")) {
      long position = watch.number("after");
      for (Exchange response : watch.parts()) {
        String fault = faultOf(response, watch.text("prefix"), position);
        if (fault != null) {
          findings.wrong(
              history.proof(response.newestRevision(), watch),
              "after revision %d, %s %s",
              position,
              watch,
              fault);
        }
        position = Math.max(position, response.newestRevision());
        events += response.pairs().size();
        progress += response.has("revision") ? 1 : 0;
        compacted += response.has("compacted") ? 1 : 0;
      }
    }
    findings.figure("progress", progress);
    findings.figure("compacted", compacted);
    return events;
  }

  private @Nullable String faultOf(Exchange response, String prefix, long position) {
    if (response.has("compacted")) {
      long oldest = response.number("compacted");
      return position + 1 < oldest && oldest <= compactions.atMost(response)
          ? null
          : "was cancelled as compacted at revision %d, which no compaction explains"
              .formatted(oldest);
    }
    long through = response.newestRevision();
    if (through < position) {
      return "went back to revision " + through;
    }
    if (through > history.end()) {
      return null;
    }
    List<Pair> expected =
        history.changes(position, through).stream()
            .filter(change -> change.key().startsWith(prefix))
            .toList();
    List<Pair> events = response.pairs();
    for (int i = 0; i < Math.max(events.size(), expected.size()); i++) {
      if (i == events.size()) {
        return "reached revision %d without %s".formatted(through, expected.get(i));
      }
      if (i == expected.size() || !events.get(i).equals(expected.get(i))) {
        return "got %s instead of %s"
            .formatted(events.get(i), i == expected.size() ? "nothing" : expected.get(i));
      }
    }
    return response.has("previous") ? faultOfPrevious(response, events) : null;
  }

  private @Nullable String faultOfPrevious(Exchange response, List<Pair> events) {
    List<?> recorded = response.fields().list("previous");
    for (int i = 0; i < events.size(); i++) {
      Pair event = events.get(i);
      Pair told = recorded.get(i) == null ? null : Pair.parse(recorded.get(i));
      boolean isCompacted = told == null && event.modRevision() <= compactions.atMost(response);
      if (!isCompacted && !Objects.equals(told, history.previous(event))) {
        return "got %s with the previous version %s instead of %s"
            .formatted(event, told, history.previous(event));
      }
    }
    return null;
  }
}
