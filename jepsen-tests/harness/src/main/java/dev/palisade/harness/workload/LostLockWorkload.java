package dev.palisade.harness.workload;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Op;
import dev.palisade.checker.history.Outcome;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Findings;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Like {@link PausedHolderWorkload}, but each holder has a lock with a lease, so a {@code grant}
 * waits until the lease of the paused holder has ended. Writes record whether the holder was {@code
 * sure} of its lock when it began.
 */
public record LostLockWorkload() implements Workload {
  private static final Workload HOLDERS = new PausedHolderWorkload();

  @Override
  public String name() {
    return "lost-lock";
  }

  @Override
  public String explanation() {
    return "Lock holders are paused until their lease has ended and another client has the lock; none of their later writes may land.";
  }

  @Override
  public int leastWorkers() {
    return HOLDERS.leastWorkers();
  }

  @Override
  public Generator load(long seed) {
    return HOLDERS.load(seed);
  }

  @Override
  public Generator last(List<Object> keys) {
    return HOLDERS.last(keys);
  }

  @Override
  public Optional<String> lastRead() {
    return HOLDERS.lastRead();
  }

  @Override
  public Set<String> mustSucceed() {
    return HOLDERS.mustSucceed();
  }

  @Override
  public boolean sendsStaleTokens() {
    return true;
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    History seen = ClientTimeline.of(history);
    List<CheckResult> results = new ArrayList<>();
    results.addAll(PausedHolderWorkload.judge("lost lock", seen, judging));
    results.add(exclusive(seen, judging));
    return results;
  }

  /** No holder is sure of its lock after another one was granted it. */
  private static CheckResult exclusive(History seen, Judging judging) throws IOException {
    Findings findings = new Findings("lost lock: a holder knows when it has lost", seen);
    Map<String, Call> newest = new HashMap<>();
    List<Call> grants =
        seen.calls().stream()
            .filter(call -> call.f().equals("grant") && call.outcome() == Outcome.OK)
            .sorted((one, other) -> Integer.compare(one.completedAt(), other.completedAt()))
            .toList();
    int next = 0;
    long sure = 0;
    for (Call write : seen.calls()) {
      int end = seen.partner(write.invokedAt());
      if (!write.f().equals("write") || end == History.NONE) {
        continue;
      }
      for (; next < grants.size() && grants.get(next).completedAt() < write.invokedAt(); next++) {
        Call grant = grants.get(next);
        newest.merge(String.valueOf(grant.key()), grant, LostLockWorkload::higher);
      }
      Op ended = seen.op(end);
      Call grant = newest.get(String.valueOf(write.key()));
      if (!Boolean.TRUE.equals(ended.extra().get("sure")) || grant == null) {
        continue;
      }
      sure++;
      long token = StaleWrites.token(ended.extra().get("token"));
      if (token < StaleWrites.token(grant.result())) {
        findings.wrong(
            List.of(seen.line(grant.completedAt()), seen.line(end)),
            "line %d: the holder of token %d was sure of %s after token %s had been granted",
            seen.line(end),
            token,
            write.key(),
            grant.result());
      }
    }
    findings.figure("sure", sure);
    return sure == 0
        ? findings.nothingToJudge(judging, "no holder was sure of its lock")
        : findings.result(judging, "holders were sure of their locks %,d times, and right", sure);
  }

  private static Call higher(Call one, Call other) {
    return StaleWrites.token(other.result()) > StaleWrites.token(one.result()) ? other : one;
  }
}
