package dev.palisade.harness.workload;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Findings;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Locks, semaphores of three permits, and elections, all with leases that clients renew. {@code
 * acquire} returns a token. {@code check} and {@code release} return whether the client was sure
 * that it still held the key. The key's first letter says what it is: {@code l}, {@code s} or
 * {@code e}.
 */
public record HeldLocksWorkload() implements Workload {
  private static final List<String> KINDS = List.of("l", "s", "e");
  private static final int PERMITS = 3;
  private static final RotatingKeys KEYS = new RotatingKeys("", 1, 900);

  @Override
  public String name() {
    return "held-locks";
  }

  @Override
  public String explanation() {
    return "Locks, semaphores and elections with leases; none has more holders than it allows.";
  }

  @Override
  public int leastWorkers() {
    return 2;
  }

  @Override
  public Generator load(long seed) {
    return Generators.each(seed, HeldLocksWorkload::operation);
  }

  private static Operation operation(RandomGenerator rng, long number) {
    String key = KINDS.get(rng.nextInt(KINDS.size())) + KEYS.key(number, rng);
    int luck = rng.nextInt(10);
    String f = luck < 3 ? "acquire" : luck < 9 ? "check" : "release";
    return new Operation(f, key, null);
  }

  @Override
  public Generator last(List<Object> keys) {
    return OnceEach.tried("acquire", keys);
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("acquire", "check");
  }

  /**
   * A period, between two events of the history, during which a client certainly relied on a lock.
   *
   * @param from the event with the answer to its acquisition
   * @param until the last event at which it started a check and was still sure
   */
  private record Hold(long token, int from, int until) {}

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    Findings findings = new Findings("held locks: mutual exclusion", history);
    Map<String, TreeMap<Long, Hold>> byKey = holds(history);
    long count = 0;
    for (Map.Entry<String, TreeMap<Long, Hold>> each : byKey.entrySet()) {
      List<Hold> holds =
          each.getValue().values().stream()
              .filter(hold -> hold.until() > hold.from())
              .sorted(Comparator.comparingInt(Hold::from))
              .toList();
      count += holds.size();
      requireRoom(each.getKey(), holds, history, findings);
      requireRisingTokens(each.getKey(), each.getValue(), history, findings);
    }
    findings.figure("holds", count);
    return List.of(
        count == 0
            ? findings.nothingToJudge(judging, "no client held a lock for any time")
            : findings.result(
                judging,
                "%,d holds of %,d locks, never too many at the same time",
                count,
                byKey.size()));
  }

  private static Map<String, TreeMap<Long, Hold>> holds(History history) {
    Map<String, TreeMap<Long, Hold>> byKey = new HashMap<>();
    for (Call call : history.calls()) {
      if (call.outcome() != Outcome.OK) {
        continue;
      }
      TreeMap<Long, Hold> holds =
          byKey.computeIfAbsent(String.valueOf(call.key()), unseen -> new TreeMap<>());
      if (call.f().equals("acquire")) {
        long token = StaleWrites.token(call.result());
        holds.put(token, new Hold(token, call.completedAt(), call.completedAt()));
      } else if (Boolean.TRUE.equals(call.result())) {
        Object token = history.op(call.completedAt()).extra().get("token");
        holds.computeIfPresent(
            StaleWrites.token(token),
            (known, hold) ->
                new Hold(known, hold.from(), Math.max(hold.until(), call.invokedAt())));
      }
    }
    return byKey;
  }

  private static void requireRoom(
      String key, List<Hold> holds, History history, Findings findings) {
    int room = key.startsWith("s") ? PERMITS : 1;
    List<Hold> now = new ArrayList<>();
    Hold last = null;
    for (Hold hold : holds) {
      now.removeIf(earlier -> earlier.until() < hold.from());
      if (room == 1 && now.isEmpty() && last != null && hold.token() < last.token()) {
        findings.wrong(
            List.of(history.line(last.from()), history.line(hold.from())),
            "line %d: token %d of %s was granted after a higher one",
            history.line(hold.from()),
            hold.token(),
            key);
      }
      last = hold;
      now.add(hold);
      if (now.size() > room) {
        findings.wrong(
            now.stream().map(each -> history.line(each.from())).toList(),
            "line %d: %d clients were sure of %s at once, with tokens %s",
            history.line(hold.from()),
            now.size(),
            key,
            now.stream().map(Hold::token).toList());
      }
    }
  }

  /** A token is higher than that of every acquisition that had been answered before. */
  private static void requireRisingTokens(
      String key, TreeMap<Long, Hold> holds, History history, Findings findings) {
    Map<Integer, Call> byAnswer = new HashMap<>();
    history.calls().forEach(call -> byAnswer.put(call.completedAt(), call));
    int earliestOfHigher = Integer.MAX_VALUE;
    for (Hold hold : holds.descendingMap().values()) {
      Call acquired = byAnswer.get(hold.from());
      if (acquired != null && acquired.invokedAt() > earliestOfHigher) {
        findings.wrong(
            List.of(history.line(earliestOfHigher), history.line(hold.from())),
            "line %d: token %d of %s was granted after a higher one",
            history.line(hold.from()),
            hold.token(),
            key);
      }
      earliestOfHigher = Math.min(earliestOfHigher, hold.from());
    }
  }
}
