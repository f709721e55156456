package dev.palisade.harness.workload;

import dev.palisade.checker.history.History;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * Every client writes, and watches the writes of all. {@code write} puts the keys {@code N/a} and
 * {@code N/b} in one transaction and returns its revision; for an odd N, they have a short lease.
 * {@code poll} returns what the watch has delivered since the last poll, in the form that {@link
 * WatchedChanges} describes. {@code catch-up} also waits until the watch has the newest revision.
 */
public record WatchesWorkload() implements Workload {
  private static final String KEY = "w";

  @Override
  public String name() {
    return "watches";
  }

  @Override
  public String explanation() {
    return "Watches of transactions and of ending leases; each revision comes once, whole, in order.";
  }

  @Override
  public Generator load(long seed) {
    return Generators.each(
        seed,
        (rng, number) ->
            rng.nextBoolean()
                ? new Operation("write", KEY, number)
                : new Operation("poll", KEY, null));
  }

  @Override
  public Generator last(List<Object> keys) {
    return OnceEach.of("catch-up", keys);
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("write", "poll", "catch-up");
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    return List.of(new WatchedChanges(history).judge(judging));
  }
}
