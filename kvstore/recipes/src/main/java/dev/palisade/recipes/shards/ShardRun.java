package dev.palisade.recipes.shards;

import dev.palisade.recipes.internal.UserCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The application's work on one shard: it starts, is asked to stop, and is given up after a limit.
 * Only the member's thread calls it.
 */
final class ShardRun {
  private final Shard shard;
  private final ShardCounts counts;
  private final Duration stopLimit;
  private final UserCode code = new UserCode();
  private final CompletableFuture<Void> started;
  private final CompletableFuture<Void> ended;
  private volatile boolean hasFailed;
  private boolean isStopping;
  private long stopNanos;
  private boolean isLost;
  private boolean isSilent;
  private boolean isGivenUp;

  ShardRun(
      Shard shard,
      ShardListener listener,
      Executor threads,
      Duration stopLimit,
      ShardCounts counts,
      Runnable onEnd) {
    this.shard = shard;
    this.counts = counts;
    this.stopLimit = stopLimit;
    started = CompletableFuture.runAsync(() -> call(() -> listener.onAssigned(shard)), threads);
    ended =
        started.runAfterBothAsync(
            shard.revoked(), () -> call(() -> listener.onRevoked(shard)), threads);
    var unused = ended.whenComplete((done, failure) -> onEnd.run());
  }

  private void call(UserCode.Call call) {
    code.run(call)
        .ifPresent(
            failure -> {
              if (shard.isHeld()) { // Otherwise the loss is the cause, and has its own report.
                hasFailed = true;
                counts.failures.report("the handler of shard " + shard.id() + " failed", failure);
              }
              shard.revoke();
            });
  }

  Shard shard() {
    return shard;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /**
   * Stops the work if it must stop, and returns whether the shard can be given up now.
   *
   * @param isWanted whether this member should keep the shard
   */
  boolean step(boolean isWanted, long now) {
    noteLoss();
    if (isGivenUp || ended.isDone()) {
      return true;
    }
    if (!isStopping && (isLost || !isWanted || shard.revoked().isDone())) {
      isStopping = true;
      stopNanos = now;
      shard.revoke();
    }
    if (isStopping && now - stopNanos >= stopLimit.toNanos()) {
      reportHang("did not stop within %d ms, and loses the shard");
      isGivenUp = true;
      shard.lose();
      code.interrupt();
    } else if (!isStopping) {
      boolean wasSilent = isSilent;
      isSilent = !started.isDone() && shard.silentNanos(now) >= stopLimit.toNanos();
      if (isSilent && !wasSilent) {
        reportHang("has not looked for a revocation for %d ms");
      }
    }
    return isGivenUp;
  }

  private void noteLoss() {
    if (!isLost && !isGivenUp && !shard.isHeld()) {
      isLost = true;
      counts.losses.report("lost shard " + shard.id() + ", and stops its handler", null);
      code.interrupt();
    }
  }

  private void reportHang(String what) {
    counts.hangs.report(
        "the handler of shard " + shard.id() + " " + what.formatted(stopLimit.toMillis()),
        code.position());
  }
}
