package dev.palisade.harness.internal.revision;

import dev.palisade.checker.history.History;
import dev.palisade.harness.verdict.Findings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The calls of a workload, and what their answers show about when each revision was made. */
final class Timeline {
  private final History history;
  private final List<Exchange> calls;

  /** The first answer that showed each revision, unless an earlier one showed a newer revision. */
  private final NavigableMap<Long, Exchange> firstSeen = new TreeMap<>();

  /** By position: the newest revision that was seen until then. */
  private final NavigableMap<Integer, Long> newestSeen = new TreeMap<>();

  /** By position: the oldest revision of a write that began then or later. */
  private final NavigableMap<Integer, Long> oldestToCome = new TreeMap<>();

  Timeline(History history) {
    this.history = history;
    calls = history.calls().stream().map(call -> Exchange.of(history, call)).toList();
    List<Exchange> byCompletion = new ArrayList<>(calls);
    byCompletion.sort(Comparator.comparingInt(each -> each.call().completedAt()));
    long newest = 0;
    for (Exchange each : byCompletion) {
      long seen = each.newestRevision();
      if (seen > newest && !each.isUnknown()) {
        newest = seen;
        firstSeen.put(seen, each);
        newestSeen.put(each.call().completedAt(), seen);
      }
    }
    long oldest = Long.MAX_VALUE;
    for (Exchange each : calls.reversed()) {
      if (each.hasWritten() && each.revision() < oldest) {
        oldest = each.revision();
        oldestToCome.put(each.call().invokedAt(), oldest);
      }
    }
  }

  /** The calls of these functions, in the order in which they began. */
  List<Exchange> calls(String... functions) {
    return calls.stream().filter(each -> each.is(functions)).toList();
  }

  /** The store had at least this revision when the call began. */
  long floor(Exchange call) {
    Map.Entry<Integer, Long> seen = newestSeen.lowerEntry(call.call().invokedAt());
    return seen == null ? 0 : seen.getValue();
  }

  /** The store had at most this revision when the call ended. */
  long ceiling(Exchange call) {
    Map.Entry<Integer, Long> next = oldestToCome.higherEntry(call.call().completedAt());
    return next == null ? Long.MAX_VALUE : next.getValue() - 1;
  }

  /** Whether the outcome and the time of a call allow that it made this revision. */
  boolean mayHaveMade(Exchange call, long revision) {
    return floor(call) < revision
        && (call.isUnknown() || (call.isOk() && revision <= call.revision()));
  }

  /** The first answer that showed this revision or a newer one; there must be one. */
  Exchange firstToSee(long revision) {
    return Objects.requireNonNull(firstSeen.ceilingEntry(revision)).getValue();
  }

  long invokedNanos(Exchange call) {
    return history.op(call.call().invokedAt()).timeNanos();
  }

  long completedNanos(Exchange call) {
    return history.op(call.call().completedAt()).timeNanos();
  }

  /** Checks that no linearizable call has a revision from before it began; returns their number. */
  long check(Findings findings) {
    List<Exchange> answers =
        new ArrayList<>(
            calls(
                "put",
                "delete",
                "write",
                "proclaim",
                "catch-up",
                "revoke",
                "lock",
                "unlock",
                "campaign",
                "resign",
                "leader"));
    calls("get", "list").forEach(read -> answers.addAll(read.parts()));
    answers.removeIf(answer -> !answer.has("revision") || answer.has("serializable"));
    for (Exchange answer : answers) {
      long floor = floor(answer);
      if (floor > 0 && answer.revision() < (answer.hasWritten() ? floor + 1 : floor)) {
        Exchange earlier = firstToSee(floor);
        findings.wrong(
            List.of(earlier.line(), answer.line()),
            "%s has revision %d, but %s saw revision %d before it began",
            answer,
            answer.revision(),
            earlier,
            floor);
      }
    }
    return answers.size();
  }
}
