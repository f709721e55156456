package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.LargeBatch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * A large batch whose files another thread writes, because each of their syncs may take seconds.
 * The caller waits for that thread, and answers renewals meanwhile.
 *
 * <p>It reports progress only when that thread has made some, so the failure detectors still notice
 * a disk that hangs.
 */
record AwaitedBatch(LargeBatch batch, Runnable whileWaiting) implements LargeBatch {
  @Override
  public void add(Batch piece) {
    await(() -> batch.add(piece), whileWaiting);
  }

  @Override
  public void commit(Runnable meanwhile) {
    AtomicBoolean hasProgressed = new AtomicBoolean();
    await(
        () -> batch.commit(() -> hasProgressed.set(true)),
        () -> (hasProgressed.getAndSet(false) ? meanwhile : whileWaiting).run());
  }

  private static void await(Runnable work, Runnable meanwhile) {
    Thread caller = Thread.currentThread();
    CompletableFuture<Void> done =
        CompletableFuture.runAsync(work, Thread.ofPlatform().daemon().name("batch-writer")::start);
    var _ = done.whenComplete((_, _) -> LockSupport.unpark(caller));
    try {
      while (!done.isDone() && !caller.isInterrupted()) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TableFiles.STEP_MILLIS));
        meanwhile.run();
      }
    } finally {
      ParallelReads.awaitAll(List.of(done));
    }
  }
}
