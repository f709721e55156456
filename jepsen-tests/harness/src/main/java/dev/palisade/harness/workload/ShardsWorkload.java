package dev.palisade.harness.workload;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Findings;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Members of a group count in each of its shards, under {@link RecipeFaults}. They report lists of
 * {@code [event shard token number]}:
 *
 * <ul>
 *   <li>{@code took}: the handler began, with this checkpoint.
 *   <li>{@code saved}: this checkpoint was acknowledged.
 *   <li>{@code wrote}: a write with the token landed at this revision. Handlers also try that after
 *       they have lost the shard.
 *   <li>{@code held}: the shard counted as held at this time, by the clock that all share.
 * </ul>
 */
public record ShardsWorkload() implements Workload {
  private record Event(String kind, long shard, long token, long number, int line) {}

  @Override
  public String name() {
    return "shards";
  }

  @Override
  public String explanation() {
    return "Members of a group are killed, paused and cut off; a shard has one owner, and loses no checkpoint.";
  }

  @Override
  public int leastWorkers() {
    return 2;
  }

  @Override
  public Generator load(long seed) {
    return RecipeFaults.load(seed);
  }

  @Override
  public Generator last(List<Object> keys) {
    return RecipeFaults.last();
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("poll", "final");
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    Findings findings = new Findings("shards: one owner, and no lost checkpoint", history);
    long handovers = 0;
    long checkpoints = 0;
    for (NavigableMap<Long, List<Event>> byToken : eventsOf(history).values()) {
      // The highest number of each kind among the former owners.
      Map<String, Event> highest = new TreeMap<>();
      for (List<Event> ofOwner : byToken.values()) {
        ofOwner.forEach(event -> compare(event, highest, findings));
        for (Event event : ofOwner) {
          highest.merge(event.kind(), event, (a, b) -> a.number() >= b.number() ? a : b);
          checkpoints += event.kind().equals("saved") ? 1 : 0;
        }
      }
      handovers += byToken.size() - 1;
    }
    findings.figure("handovers", handovers);
    findings.figure("checkpoints", checkpoints);
    return List.of(
        handovers == 0 || checkpoints == 0
            ? findings.undecided(judging, "no shard changed hands after a checkpoint; run longer")
            : findings.result(
                judging, "%,d changes of owner kept all %,d checkpoints", handovers, checkpoints));
  }

  private static void compare(Event event, Map<String, Event> former, Findings findings) {
    Event saved = former.get("saved");
    Event wrote = former.get("wrote");
    Event held = former.get("held");
    if (event.kind().equals("took") && saved != null && saved.number() > event.number()) {
      report(
          findings,
          saved,
          event,
          "began at checkpoint " + event.number() + ", before the acknowledged " + saved.number());
    }
    // A token is the revision of its grant.
    if (event.kind().equals("took") && wrote != null && wrote.number() > event.token()) {
      report(findings, wrote, event, "was granted before the write at revision " + wrote.number());
    }
    if (event.kind().equals("held") && held != null && held.number() > event.number()) {
      report(findings, held, event, "was held at the same time as that");
    }
  }

  private static void report(Findings findings, Event former, Event later, String what) {
    findings.wrong(
        List.of(former.line(), later.line()),
        "token %d of shard %d %s of token %d",
        later.token(),
        later.shard(),
        what,
        former.token());
  }

  /** By shard and token. */
  private static Map<Long, NavigableMap<Long, List<Event>>> eventsOf(History history) {
    Map<Long, NavigableMap<Long, List<Event>>> events = new TreeMap<>();
    for (Call call : history.calls()) {
      if (call.outcome() == Outcome.OK && call.result() instanceof List<?> reported) {
        for (Object each : reported) {
          if (each instanceof List<?> parts) {
            Event event =
                new Event(
                    (String) parts.get(0),
                    (Long) parts.get(1),
                    (Long) parts.get(2),
                    (Long) parts.get(3),
                    history.line(call.completedAt()));
            events
                .computeIfAbsent(event.shard(), _ -> new TreeMap<>())
                .computeIfAbsent(event.token(), _ -> new ArrayList<>())
                .add(event);
          }
        }
      }
    }
    return events;
  }
}
