package dev.palisade.harness.workload;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Clients fill small disks, and make room again. {@code fill n} writes a large value under a new
 * key; it fails with the result {@link #NO_ROOM} if the store refuses it for lack of space. {@code
 * free} lists the keys, deletes these and compacts, but only if fills have been refused for a
 * while; {@code clear} does that in any case. Both return the numbers that they listed, even if
 * they fail.
 */
public record FullDiskWorkload() implements Workload {
  /** The result of a fill that was refused for lack of space. */
  public static final String NO_ROOM = "no room";

  private static final String KEPT = "full-disk: no acknowledged put is lost";
  private static final String RETURNS = "full-disk: puts work again without an operator";
  private static final int DISK_MIB = 1_024;
  private static final int ONE_FREE_IN = 20;
  private static final long LAST_FILL = -1;

  @Override
  public String name() {
    return "full-disk";
  }

  @Override
  public String explanation() {
    return "Puts fill disks of 1 GiB; none is lost, and deletions make room. Needs root.";
  }

  @Override
  public int diskMib() {
    return DISK_MIB;
  }

  @Override
  public Generator load(long seed) {
    return Generators.each(seed, FullDiskWorkload::operation);
  }

  private static Operation operation(RandomGenerator rng, long number) {
    return rng.nextInt(ONE_FREE_IN) == 0
        ? new Operation("free", null, null)
        : new Operation("fill", null, number);
  }

  @Override
  public Generator last(List<Object> keys) {
    Generator clear = Generators.eachUntilOk(List.of(new Operation("clear", null, null)));
    Generator fill = Generators.eachUntilOk(List.of(new Operation("fill", null, LAST_FILL)));
    return Generators.phases(List.of(clear, fill, clear));
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("fill", "clear");
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) {
    return List.of(kept(history.calls()), returns(history.calls()));
  }

  /** Only keys that were listed are deleted, so every acknowledged one must be in some list. */
  private static CheckResult kept(List<Call> calls) {
    Set<Object> listed = new HashSet<>();
    int lastList = -1;
    for (Call call : calls) {
      if (!call.f().equals("fill") && call.outcome() == Outcome.UNKNOWN) {
        return CheckResult.of(
            KEPT,
            CheckResult.Outcome.UNDECIDED,
            "it is unknown what " + call + " deleted",
            Map.of());
      }
      if (call.result() instanceof List<?> numbers) {
        listed.addAll(numbers);
        lastList = Math.max(lastList, call.invokedAt());
      }
    }
    int before = lastList;
    List<Call> fills =
        calls.stream().filter(call -> isFilled(call) && call.completedAt() < before).toList();
    List<Call> lost = fills.stream().filter(call -> !listed.contains(call.argument())).toList();
    Map<String, Object> figures = Map.of("puts", (long) fills.size(), "lost", (long) lost.size());
    if (fills.isEmpty()) {
      return CheckResult.nothingToJudge(KEPT, "no keys were listed after a put", figures);
    }
    return lost.isEmpty()
        ? CheckResult.of(
            KEPT,
            CheckResult.Outcome.VERIFIED,
            "all %,d were read".formatted(fills.size()),
            figures)
        : CheckResult.of(
            KEPT,
            CheckResult.Outcome.VIOLATION,
            "%,d were never read, first %s".formatted(lost.size(), lost.getFirst()),
            figures);
  }

  private static CheckResult returns(List<Call> calls) {
    List<Call> refused = calls.stream().filter(call -> NO_ROOM.equals(call.result())).toList();
    long frees =
        calls.stream()
            .filter(call -> call.f().equals("free") && call.outcome() == Outcome.OK)
            .count();
    Map<String, Object> figures = Map.of("refused", (long) refused.size(), "frees", frees);
    if (refused.isEmpty()) {
      return CheckResult.of(
          RETURNS, CheckResult.Outcome.UNDECIDED, "the disks never filled; run it longer", figures);
    }
    if (calls.stream().anyMatch(call -> isFilled(call) && refused.getLast().precedes(call))) {
      String summary = "%,d puts were refused for lack of space, and later ones succeeded";
      return CheckResult.of(
          RETURNS, CheckResult.Outcome.VERIFIED, summary.formatted(refused.size()), figures);
    }
    boolean isOver = calls.stream().anyMatch(call -> call.f().equals("clear"));
    return CheckResult.of(
        RETURNS,
        isOver ? CheckResult.Outcome.VIOLATION : CheckResult.Outcome.UNDECIDED,
        "no put succeeded after the last one that was refused for lack of space",
        figures);
  }

  private static boolean isFilled(Call call) {
    return call.f().equals("fill") && call.outcome() == Outcome.OK;
  }
}
