package dev.palisade.harness.workload;

import dev.palisade.checker.history.History;
import dev.palisade.checker.model.FencedRegister;
import dev.palisade.checker.model.NilRead;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Registers protected by fences. {@code grant} obtains a new token. {@code write v} writes with the
 * client's last token, however many others were granted since: the client acts as a holder that
 * returns after its grant has ended. {@code read} returns {@code [value revision token]}.
 *
 * <p>The checked history has {@code write [token v]} with the token that was presented.
 */
public record FencedRegisterWorkload() implements Workload {
  private static final RotatingKeys KEYS = new RotatingKeys("f", 3, 300);

  @Override
  public String name() {
    return "fenced-register";
  }

  @Override
  public String explanation() {
    return "Holders return with a stale token; none of their writes may land.";
  }

  @Override
  public Generator load(long seed) {
    return Generators.each(seed, FencedRegisterWorkload::operation);
  }

  private static Operation operation(RandomGenerator rng, long number) {
    String key = KEYS.key(number, rng);
    int kind = rng.nextInt(10);
    if (kind < 2) {
      return new Operation("grant", key, null);
    }
    return kind < 7 ? new Operation("write", key, number) : new Operation("read", key, null);
  }

  @Override
  public Generator last(List<Object> keys) {
    return OnceEach.of("read", keys);
  }

  @Override
  public Optional<String> lastRead() {
    return Optional.of("read");
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("grant", "write", "read");
  }

  @Override
  public boolean sendsStaleTokens() {
    return true;
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    StaleWrites stale = StaleWrites.of(history).withOvertaken(history);
    String summary = "%,d writes with a stale token: %s, none landed";
    return List.of(
        judging.linearizable(
            "fenced register: linearizable per key",
            new FencedRegister(NilRead.ABSENT),
            Presented.of(history)),
        stale.result(
            "fenced register: no stale write lands",
            summary.formatted(stale.trials(), stale.refusals()),
            Map.of(),
            history,
            judging));
  }
}
