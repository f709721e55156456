package dev.palisade.harness.workload;

import dev.palisade.checker.check.CounterBounds;
import dev.palisade.checker.check.HistoryCheck;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Op;
import dev.palisade.checker.history.OpType;
import dev.palisade.checker.model.NilRead;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Counters whose replies are sometimes lost. {@code add n} increments the count and stores its
 * number {@code n}, which no other add uses. It returns {@code [count before]}: the new count and
 * the previously stored number, or null. {@code read} returns {@code [count n]} with the last
 * stored number.
 *
 * <p>A client whose reply is lost retries. The field {@code lost} of an answer counts the replies
 * lost since the client's last operation.
 */
public record CounterWorkload(String name, String explanation) implements Workload {
  /** Each add is one put. */
  public static final CounterWorkload PLAIN =
      new CounterWorkload(
          "counter",
          "Increments are retried when their replies are lost; each counts exactly once.");

  /** Each add takes a lock, reads, and writes with its release. */
  public static final CounterWorkload LOCKED =
      new CounterWorkload(
          "locked-counter",
          "Holders of a lock read a count and commit the next; none is lost or repeated.");

  private static final long COUNTERS = 3;

  @Override
  public Generator load(long seed) {
    return Generators.each(seed, CounterWorkload::operation);
  }

  private static Operation operation(RandomGenerator rng, long number) {
    String counter = "c" + rng.nextLong(COUNTERS);
    return rng.nextInt(4) == 0
        ? new Operation("read", counter, null)
        : new Operation("add", counter, number);
  }

  @Override
  public Generator last(List<Object> keys) {
    return Generators.eachUntilOk(
        LongStream.range(0, COUNTERS)
            .mapToObj(counter -> new Operation("read", "c" + counter, null))
            .toList());
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("add", "read");
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    HistoryCheck bounds = HistoryCheck.independent(new CounterBounds(NilRead.ABSENT));
    return List.of(
        judging.rule(
            "counter: within the bounds of certain and possible adds", bounds, counted(history)),
        new CountedOnce(history).result(judging));
  }

  /** Converts each add to an add of 1, and each read to its count. */
  private static History counted(History history) {
    return Rewritten.each(history, (op, invoked) -> Rewritten.with(op, op.f(), count(op, invoked)));
  }

  private static @Nullable Object count(Op op, Op invoked) {
    if (invoked.f().equals("add")) {
      return 1L;
    }
    return op.type() == OpType.OK && op.value() instanceof List<?> read ? read.getFirst() : null;
  }
}
