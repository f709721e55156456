package dev.palisade.harness.workload;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.verdict.CheckResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The checks of {@link OrdinaryLifeWorkload}. */
final class LifeChecks {
  private static final String SERVED = "ordinary life: nobody is refused for what others left";
  private static final String COUNTS = "ordinary life: every count returns";
  private static final String HEAP = "ordinary life: the heap stays flat";
  private static final String UNCHANGED = "ordinary life: a refused call changes nothing";
  private static final String CHORES = "ordinary life: the operator's chores work";

  private static final long MIB = 1 << 20;

  /** The memtables and the cache of the log are in the heap, and fill and empty by turns. */
  private static final long HEAP_SWING_BYTES = 32 * MIB;

  private final History history;
  private final List<Call> calls;

  LifeChecks(History history) {
    this.history = history;
    calls = history.calls();
  }

  /** For a run without faults. */
  CheckResult nobodyFails() {
    return served(_ -> true);
  }

  /** For a run with faults, in which calls may fail for other reasons than room. */
  CheckResult nobodyIsRefused() {
    return served(call -> OrdinaryLifeWorkload.NO_ROOM.equals(call.result()));
  }

  private CheckResult served(Predicate<Call> isViolation) {
    List<Call> work = calls.stream().filter(call -> call.argument() != null).toList();
    List<Call> failed = work.stream().filter(call -> call.outcome() != Outcome.OK).toList();
    List<Call> wrong = failed.stream().filter(isViolation).toList();
    long names = namesBefore(Call.NEVER);
    long visitors = done("visit").size();
    long idlers = done("idle").size();
    Map<String, Object> figures =
        Map.of(
            "names", names, "visitors", visitors, "idlers", idlers, "failed", (long) failed.size());
    String summary =
        "%,d lock names, %,d short-lived and %,d idle clients; %,d of %,d operations failed"
            .formatted(names, visitors, idlers, failed.size(), work.size());
    if (work.isEmpty()) {
      return CheckResult.nothingToJudge(SERVED, "no client worked", figures);
    }
    if (wrong.isEmpty()) {
      String excuse = failed.isEmpty() ? "" : " under faults, none for lack of room";
      return verified(SERVED, summary + excuse, figures);
    }
    Call first = wrong.getFirst();
    return violation(
        SERVED,
        "%s, first %s %s: %s".formatted(summary, first.f(), first.argument(), errorOf(first)),
        figures);
  }

  private String errorOf(Call call) {
    return call.completedAt() == Call.NEVER
        ? "its outcome is unknown; see history.jsonl"
        : String.valueOf(history.op(call.completedAt()).extra().get("error"));
  }

  /**
   * After the clients have left, no node may have more sessions, leases, locks or waiters than at
   * the start.
   */
  CheckResult countsReturn() {
    if (done("census").isEmpty() || done("leave").isEmpty()) {
      return CheckResult.nothingToJudge(COUNTS, "the clients did not leave", Map.of());
    }
    Map<String, JsonFields> before = nodesOf(done("census").getFirst());
    Map<String, JsonFields> after = nodesOf(done("leave").getLast());
    List<String> left = new ArrayList<>();
    after.forEach(
        (node, now) -> {
          for (String count : OrdinaryLifeWorkload.COUNTS) {
            long began = most(before, count);
            if (now.number(count, 0) > began) {
              left.add(
                  "%s has %,d %s instead of %,d"
                      .formatted(node, now.number(count, 0), count, began));
            }
          }
        });
    Map<String, Object> figures = new LinkedHashMap<>();
    OrdinaryLifeWorkload.COUNTS.forEach(count -> figures.put(count, most(after, count)));
    figures.put("fences", most(after, "fences"));
    String summary =
        "%s; before the clients left, %s"
            .formatted(show(after), show(nodesOf(done("census").getLast())));
    return left.isEmpty()
        ? verified(COUNTS, summary, figures)
        : violation(COUNTS, String.join("; ", left), figures);
  }

  private static String show(Map<String, JsonFields> nodes) {
    return OrdinaryLifeWorkload.COUNTS.stream()
            .map(count -> "%,d %s, ".formatted(most(nodes, count), count))
            .collect(Collectors.joining())
        + "%,d fences".formatted(most(nodes, "fences"));
  }

  /**
   * Free fences stay until their room is needed, and caches fill. So the heap at the end is
   * compared with that of the first census at which there were fewer fences than names.
   */
  CheckResult heapIsFlat() {
    List<Call> censuses = new ArrayList<>(done("census"));
    censuses.addAll(done("leave"));
    Map<String, List<Long>> heaps = new TreeMap<>();
    for (Call census : censuses) {
      nodesOf(census)
          .forEach(
              (node, fields) ->
                  heaps
                      .computeIfAbsent(node, _ -> new ArrayList<>())
                      .add(fields.number("heap", 0) / MIB));
    }
    Map<String, Object> figures = new LinkedHashMap<>(heaps);
    String series = "MiB after a collection, at each census: " + heaps;
    Call full =
        done("census").stream()
            .filter(each -> most(nodesOf(each), "heap") > 0)
            .filter(each -> most(nodesOf(each), "fences") < namesBefore(each.invokedAt()))
            .findFirst()
            .orElse(null);
    if (full == null || done("leave").isEmpty()) {
      return CheckResult.nothingToJudge(
          HEAP, "no heap was measured beyond the limit of fences; " + series, figures);
    }
    long grown = most(nodesOf(done("leave").getLast()), "heap") - most(nodesOf(full), "heap");
    return grown <= HEAP_SWING_BYTES
        ? verified(HEAP, series, figures)
        : violation(
            HEAP,
            "it grew by %d MiB beyond the limit of fences; %s".formatted(grown / MIB, series),
            figures);
  }

  CheckResult refusalsChangeNothing() {
    List<Call> mistakes = done("mistake");
    List<Call> wrong = mistakes.stream().filter(call -> !List.of().equals(call.result())).toList();
    Map<String, Object> figures = Map.of("mistakes", (long) mistakes.size());
    if (mistakes.isEmpty()) {
      return CheckResult.nothingToJudge(UNCHANGED, "no call was refused", figures);
    }
    return wrong.isEmpty()
        ? verified(UNCHANGED, "%,d rounds of refused calls".formatted(mistakes.size()), figures)
        : violation(
            UNCHANGED,
            "%,d of %,d rounds changed something, first %s"
                .formatted(wrong.size(), mistakes.size(), wrong.getFirst().result()),
            figures);
  }

  /** They run after the faults, so none has an excuse. */
  CheckResult choresWork() {
    List<Call> chores =
        calls.stream().filter(call -> OrdinaryLifeWorkload.CHORES.contains(call.f())).toList();
    Map<String, Object> figures = Map.of("chores", (long) chores.size());
    for (Call chore : chores) {
      if (chore.outcome() != Outcome.OK) {
        return violation(CHORES, chore.f() + ": " + errorOf(chore), figures);
      }
      if (!List.of().equals(chore.result())) {
        return violation(CHORES, chore.f() + ": " + chore.result(), figures);
      }
    }
    return chores.size() < OrdinaryLifeWorkload.CHORES.size()
        ? CheckResult.nothingToJudge(CHORES, "the run ended before them", figures)
        : verified(CHORES, "a change of roles, a full store and a restore", figures);
  }

  private long namesBefore(int position) {
    return done("lock").stream()
        .filter(call -> call.completedAt() < position)
        .mapToLong(call -> call.result() instanceof Number count ? count.longValue() : 0)
        .sum();
  }

  private List<Call> done(String f) {
    return calls.stream()
        .filter(call -> call.f().equals(f) && call.outcome() == Outcome.OK)
        .toList();
  }

  private static Map<String, JsonFields> nodesOf(Call census) {
    Map<String, JsonFields> nodes = new TreeMap<>();
    if (census.result() instanceof Map<?, ?> all) {
      all.forEach(
          (node, each) -> nodes.put(String.valueOf(node), new JsonFields((Map<?, ?>) each)));
    }
    return nodes;
  }

  private static long most(Map<String, JsonFields> nodes, String count) {
    return nodes.values().stream().mapToLong(each -> each.number(count, 0)).max().orElse(0);
  }

  private static CheckResult verified(String name, String summary, Map<String, Object> figures) {
    return CheckResult.of(name, CheckResult.Outcome.VERIFIED, summary, figures);
  }

  private static CheckResult violation(String name, String summary, Map<String, Object> figures) {
    return CheckResult.of(name, CheckResult.Outcome.VIOLATION, summary, figures);
  }
}
