package dev.palisade.harness.workload;

import dev.palisade.checker.history.History;
import dev.palisade.checker.model.FencedRegister;
import dev.palisade.checker.model.NilRead;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Registers protected by fences, with holders in processes that are really paused. A holder obtains
 * a grant and keeps writing. At a random moment its process is stopped by SIGSTOP. Then another
 * holder obtains a grant and writes. Finally the first one continues where it was, with its writes
 * in flight and its old token.
 *
 * <p>Operations are those of {@link FencedRegisterWorkload}, plus {@code pause w} and {@code resume
 * w} for the process of worker {@code w}, on the key that it holds.
 */
public record PausedHolderWorkload() implements Workload {
  @Override
  public String name() {
    return "paused-holder";
  }

  @Override
  public String explanation() {
    return "Holders are paused until another client has the grant; none of their later writes may land.";
  }

  @Override
  public int leastWorkers() {
    return 2;
  }

  @Override
  public Generator load(long seed) {
    return HolderRotation.among(seed);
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
    return Set.of("grant", "write", "read", "pause");
  }

  @Override
  public boolean sendsStaleTokens() {
    return true;
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    return judge("paused holder", ClientTimeline.of(history), judging);
  }

  /**
   * The checks that do not depend on how the holders get their tokens.
   *
   * @param seen the history, in the order in which the holders saw it
   */
  static List<CheckResult> judge(String name, History seen, Judging judging) throws IOException {
    StaleWrites stale = StaleWrites.of(seen);
    Pauses pauses = Pauses.of(seen);
    String summary =
        "%,d pauses past the end of the grant; of %,d writes with the old token, %s, none landed; of %,d writes in flight at a pause, %,d failed and %,d had landed before the other grant"
            .formatted(
                pauses.beyondGrant(),
                stale.trials(),
                stale.refusals(),
                pauses.underWay(),
                pauses.failedLate(),
                pauses.landedBefore());
    Map<String, Object> figures =
        Map.of(
            "pausesBeyondGrant",
            pauses.beyondGrant(),
            "underWay",
            pauses.underWay(),
            "underWayFailed",
            pauses.failedLate(),
            "underWayLandedBefore",
            pauses.landedBefore());
    return List.of(
        judging.linearizable(
            name + ": linearizable per key",
            new FencedRegister(NilRead.ABSENT),
            Presented.of(seen)),
        stale.result(name + ": no stale write lands", summary, figures, seen, judging));
  }
}
