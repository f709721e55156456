package dev.palisade.harness.workload;

import dev.palisade.checker.history.History;
import dev.palisade.checker.model.CasRegister;
import dev.palisade.checker.model.NilRead;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Registers in a cluster whose membership changes, and the membership as reported by nodes: {@code
 * members k} asks the node at position k, modulo the number of nodes, and returns {@code [members
 * voters retired]}, each a list of ids.
 *
 * <p>Each answer also records the {@code node}'s number, the {@code life} of its process, its
 * {@code statusTerm}, whether it {@code leads}, whether the configuration is {@code joint}, and
 * whether it is {@code certain} that this membership is committed.
 */
public record MembershipWorkload() implements Workload {
  private static final RotatingKeys KEYS = new RotatingKeys("m", 3, 300);
  private static final long VALUES = 5;
  private static final long PLACES = 2520; // Divisible by every possible number of nodes.

  @Override
  public String name() {
    return "membership";
  }

  @Override
  public String explanation() {
    return "Registers under membership changes; no removed member id comes back.";
  }

  @Override
  public Generator load(long seed) {
    return Generators.each(seed, MembershipWorkload::operation);
  }

  private static Operation operation(RandomGenerator rng, long number) {
    String key = KEYS.key(number, rng);
    return switch (rng.nextInt(5)) {
      case 0 -> new Operation("read", key, null);
      case 1, 2 -> new Operation("write", key, rng.nextLong(VALUES));
      default -> new Operation("members", null, rng.nextLong(PLACES));
    };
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
    return Set.of("read", "write", "members");
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    History registers = Rewritten.only(history, f -> !f.equals("members"));
    return List.of(
        judging.linearizable(
            "membership: registers are linearizable",
            new CasRegister(null, CasRegister.FailedCas.DROPPED, NilRead.ABSENT),
            registers),
        new ReportedMemberships(history).result(judging));
  }
}
