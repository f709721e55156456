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
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * {@link HeldLocksWorkload} with a single lock, which some workers take as a native lock and the
 * others as an etcd lock. The end of each {@code acquire} records its {@link #KIND}.
 */
public record OneNameWorkload() implements Workload {
  /** The field of an event that is one of {@link #KINDS}. */
  public static final String KIND = "kind";

  public static final List<String> KINDS = List.of("native", "etcd");

  private static final String LOCK = "lock-of-both";

  /** In a run with fewer turns, a kind may have had none by chance. */
  private static final int MIN_TURNS = 20;

  /** A kind starves if it gets fewer than one in this many turns. */
  private static final int STARVING_SHARE = 20;

  @Override
  public String name() {
    return "one-name";
  }

  @Override
  public String explanation() {
    return "A native lock and an etcd lock with one name; they never overlap, and both get turns.";
  }

  @Override
  public int leastWorkers() {
    return 2;
  }

  @Override
  public Generator load(long seed) {
    return Generators.each(seed, (rng, _) -> new Operation(function(rng), LOCK, null));
  }

  private static String function(RandomGenerator rng) {
    int luck = rng.nextInt(10);
    return luck < 3 ? "acquire" : luck < 8 ? "check" : "release";
  }

  @Override
  public Generator last(List<Object> keys) {
    return OnceEach.tried("acquire", keys);
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("acquire", "check");
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    List<CheckResult> results = new ArrayList<>(new HeldLocksWorkload().judge(history, judging));
    results.add(judgeTurns(history, judging));
    return results;
  }

  private static CheckResult judgeTurns(History history, Judging judging) throws IOException {
    Findings findings = new Findings("one name: both kinds get turns", history);
    List<Call> attempts =
        history.calls().stream()
            .filter(call -> call.f().equals("acquire"))
            .filter(call -> call.outcome() == Outcome.OK || call.outcome() == Outcome.FAILED)
            .toList();
    long all = turnsIn(attempts);
    List<String> shares = new ArrayList<>();
    for (String kind : KINDS) {
      List<Call> own =
          attempts.stream()
              .filter(call -> kind.equals(history.op(call.completedAt()).extra().get(KIND)))
              .toList();
      if (own.isEmpty() || all < MIN_TURNS) {
        return findings.undecided(
            judging,
            "%,d turns and %,d attempts at the %s lock are too few; run longer, with more workers"
                .formatted(all, own.size(), kind));
      }
      long turns = turnsIn(own);
      findings.figure(kind + " turns", turns);
      shares.add("%,d turns of the %s lock".formatted(turns, kind));
      if (turns * STARVING_SHARE < all) {
        findings.wrong(
            List.of(history.line(own.getLast().completedAt())),
            "the %s lock starves: %,d attempts got %,d of %,d turns",
            kind,
            own.size(),
            turns,
            all);
      }
    }
    return findings.result(judging, "%s", String.join(" and ", shares));
  }

  private static long turnsIn(List<Call> attempts) {
    return attempts.stream().filter(call -> call.outcome() == Outcome.OK).count();
  }
}
