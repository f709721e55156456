package dev.palisade.harness.internal.revision;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every change of a workload's keys, as the calls {@code record} and {@code catch-up} have read
 * them from one watch. That watch is not trusted: if it loses or invents a change, the history
 * disagrees with the writes, the reads or the other watches.
 */
final class RevisionHistory {
  private final NavigableMap<Long, List<Pair>> byRevision = new TreeMap<>();
  private final NavigableMap<String, NavigableMap<Long, Pair>> byKey = new TreeMap<>();
  private final Map<Long, Integer> lines = new HashMap<>();
  private long end;
  private boolean isComplete;

  RevisionHistory(Timeline timeline) {
    List<Exchange> pieces = new ArrayList<>(timeline.calls("record", "catch-up"));
    pieces.sort(Comparator.comparingLong(piece -> piece.number("after")));
    for (Exchange piece : pieces) {
      if (piece.isOk() && piece.number("after") <= end) {
        piece.parts().forEach(response -> response.pairs().forEach(pair -> add(pair, piece)));
        isComplete |= piece.is("catch-up");
      }
    }
  }

  private void add(Pair change, Exchange source) {
    long revision = change.modRevision();
    if (byKey.computeIfAbsent(change.key(), _ -> new TreeMap<>()).putIfAbsent(revision, change)
        == null) {
      byRevision.computeIfAbsent(revision, _ -> new ArrayList<>()).add(change);
      lines.putIfAbsent(revision, source.line());
      end = Math.max(end, revision);
    }
  }

  /** Nothing is known about later revisions. */
  long end() {
    return end;
  }

  /** Whether it reaches past the last call of the workload. */
  boolean isComplete() {
    return isComplete;
  }

  List<Pair> changes() {
    return changes(0, end);
  }

  List<Pair> changes(long afterRevision, long throughRevision) {
    return byRevision.subMap(afterRevision, false, throughRevision, true).values().stream()
        .flatMap(List::stream)
        .toList();
  }

  /** Null if the key did not exist at that revision. */
  @Nullable Pair get(String key, long revision) {
    Map.Entry<Long, Pair> last =
        byKey.getOrDefault(key, Collections.emptyNavigableMap()).floorEntry(revision);
    return last == null || last.getValue().isDeletion() ? null : last.getValue();
  }

  /** The version that a change has replaced; null if there was none. */
  @Nullable Pair previous(Pair change) {
    return get(change.key(), change.modRevision() - 1);
  }

  List<Pair> range(String from, String toExclusive, long revision) {
    return byKey.subMap(from, toExclusive).keySet().stream()
        .flatMap(key -> Stream.ofNullable(get(key, revision)))
        .toList();
  }

  /** The lines of these calls, and of the call that recorded a revision. */
  List<Integer> proof(long revision, Exchange... calls) {
    return Stream.concat(
            Stream.ofNullable(lines.get(revision)), Stream.of(calls).map(Exchange::line))
        .toList();
  }
}
