package dev.palisade.harness.workload;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Findings;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Compares what watches delivered with the writes, and with each other. Not thread-safe.
 *
 * <p>A poll returns a list of items. Each is a revision followed by its changes; without changes,
 * it is a progress mark. The first item says where the watch stood before:
 *
 * <pre>
 *   [[40], [41, "+7/a", "+7/b"], [45, "-7/a", "-7/b"], [52]]
 * </pre>
 */
final class WatchedChanges {
  /** What one call says about a revision. */
  private record Item(long revision, List<String> changes, int line) {}

  private final History history;
  private final Findings findings;
  private final List<List<Item>> polls = new ArrayList<>();

  /** Every revision with changes that a write or any watch has reported. */
  private final TreeMap<Long, Item> byRevision = new TreeMap<>();

  /** The changes that writes may have caused, such as +7 and -7, with the line of each write. */
  private final Map<String, Integer> possible = new TreeMap<>();

  WatchedChanges(History history) {
    this.history = history;
    findings = new Findings("watches: each revision once, whole and in order", history);
  }

  CheckResult judge(Judging judging) throws IOException {
    history.calls().forEach(this::read);
    polls.forEach(this::requireNoGapOrRepeat);
    Map<String, Item> seen = new TreeMap<>();
    byRevision.values().forEach(item -> requireWholeWrites(item, seen));
    long delivered =
        polls.stream().flatMap(List::stream).filter(item -> !item.changes.isEmpty()).count();
    long ended = seen.keySet().stream().filter(change -> change.startsWith("-")).count() / 2;
    findings.figure("delivered", delivered);
    return delivered == 0
        ? findings.nothingToJudge(judging, "no watch delivered a change")
        : findings.result(
            judging,
            "%,d deliveries of %,d revisions, with the ends of %,d leases",
            delivered,
            byRevision.size(),
            ended);
  }

  private void read(Call call) {
    int line = history.line(call.invokedAt());
    if (call.f().equals("write")) {
      readWrite(call, line);
    } else if (call.outcome() == Outcome.OK) {
      List<Item> items = new ArrayList<>();
      for (Object each : (List<?>) Objects.requireNonNull(call.result())) {
        List<?> item = (List<?>) each;
        List<String> changes = item.stream().skip(1).map(String::valueOf).sorted().toList();
        items.add(new Item(((Number) item.getFirst()).longValue(), changes, line));
      }
      items.stream().filter(item -> !item.changes.isEmpty()).forEach(this::requireAgreement);
      polls.add(items);
    }
  }

  private void readWrite(Call call, int line) {
    long number = ((Number) Objects.requireNonNull(call.argument())).longValue();
    if (call.outcome() != Outcome.FAILED) {
      possible.put("+" + number, line);
      if (number % 2 == 1) {
        possible.put("-" + number, line);
      }
    }
    if (call.outcome() == Outcome.OK) {
      long revision = ((Number) Objects.requireNonNull(call.result())).longValue();
      requireAgreement(new Item(revision, bothKeys("+" + number), line));
    }
  }

  private static List<String> bothKeys(String write) {
    return List.of(write + "/a", write + "/b");
  }

  private void requireAgreement(Item item) {
    Item known = byRevision.putIfAbsent(item.revision, item);
    if (known != null && !known.changes.equals(item.changes)) {
      wrong(item, known.line, "has %s, but %s elsewhere".formatted(item.changes, known.changes));
    }
  }

  private void requireNoGapOrRepeat(List<Item> items) {
    for (int i = 1; i < items.size(); i++) {
      Item item = items.get(i);
      long before = items.get(i - 1).revision;
      long nothingUpTo = item.changes.isEmpty() ? item.revision : item.revision - 1;
      Map.Entry<Long, Item> next = byRevision.higherEntry(before);
      if (nothingUpTo < before) {
        wrong(item, item.line, "comes after revision " + before);
      } else if (next != null && next.getKey() <= nothingUpTo) {
        wrong(
            item, next.getValue().line, "comes although revision " + next.getKey() + " is missing");
      }
    }
  }

  private void requireWholeWrites(Item item, Map<String, Item> seen) {
    for (String change : item.changes) {
      String write = change.substring(0, change.indexOf('/'));
      Integer written = possible.get(write);
      Item earlier = seen.put(change, item);
      if (written == null) {
        wrong(item, item.line, "has " + change + ", which no write or lease explains");
      } else if (!item.changes.containsAll(bothKeys(write))) {
        wrong(item, written, "has " + change + " without the other key");
      } else if (earlier != null) {
        wrong(item, earlier.line, "repeats " + change + " of revision " + earlier.revision);
      }
    }
  }

  private void wrong(Item item, int otherLine, String what) {
    findings.wrong(
        List.of(otherLine, item.line), "line %d: revision %d %s", item.line, item.revision, what);
  }
}
