package dev.palisade.harness.internal.revision;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** How far the calls {@code compact}, which have the field {@code at}, may have compacted. */
final class Compactions {
  private final NavigableMap<Integer, Long> requested = new TreeMap<>();
  private final NavigableMap<Integer, Long> acknowledged = new TreeMap<>();

  Compactions(Timeline timeline) {
    for (Exchange each : timeline.calls("compact")) {
      if (each.isOk() || each.isUnknown()) {
        requested.put(each.call().invokedAt(), each.number("at"));
      }
      if (each.isOk()) {
        acknowledged.put(each.call().completedAt(), each.number("at"));
      }
    }
    keepHighest(requested);
    keepHighest(acknowledged);
  }

  private static void keepHighest(NavigableMap<Integer, Long> byPosition) {
    long highest = 0;
    for (Map.Entry<Integer, Long> entry : byPosition.entrySet()) {
      highest = Math.max(highest, entry.getValue());
      entry.setValue(highest);
    }
  }

  /** Older revisions were gone when the call began. */
  long atLeast(Exchange call) {
    return before(acknowledged, call.call().invokedAt());
  }

  /** This revision was still there when the call ended. */
  long atMost(Exchange call) {
    return before(requested, call.call().completedAt());
  }

  private static long before(NavigableMap<Integer, Long> byPosition, int position) {
    Map.Entry<Integer, Long> last = byPosition.lowerEntry(position);
    return last == null ? 0 : last.getValue();
  }
}
