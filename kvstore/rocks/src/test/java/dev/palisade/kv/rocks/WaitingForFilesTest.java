package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.LargeBatch;
import dev.palisade.kv.state.store.StoreException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Only the work of the waiting thread ends the wait, so a thread that just blocks never returns.
 */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WaitingForFilesTest {
  private static final byte[] KEY = {1};

  /** More than a commit makes without waiting. */
  private static final int STEPS = 10;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeBatchKeepsWorkingWhileTheFilesAreRewritten(boolean needsFlush, @TempDir Path folder)
      throws Exception {
    try (RocksStore store = new RocksStore(folder.resolve("db"))) {
      store.write(put(1));
      if (!needsFlush) {
        store.flush();
      }
      LargeBatch large = store.largeBatch();
      large.add(put(2));
      Semaphore steps = new Semaphore(0);
      CountDownLatch began = new CountDownLatch(1);
      FutureTask<Boolean> rewrite =
          new FutureTask<>(
              () -> {
                store
                    .files()
                    .between(
                        () -> {
                          began.countDown();
                          steps.acquireUninterruptibly(STEPS);
                        });
                return true;
              });
      Thread.ofPlatform().daemon().start(rewrite);
      began.await();

      large.commit(steps::release);

      assertThat(rewrite.get()).isTrue();
      assertThat(store.get(KEY)).containsExactly(2);
    }
  }

  @Test
  void aWriteAnswersRenewalsWhileAllMemtablesAreFull(@TempDir Path live) throws Exception {
    try (RocksStore store = new RocksStore(live, 1 << 10)) {
      Semaphore steps = new Semaphore(0);
      store.whileWaiting(steps::release);
      FutureTask<?> writes =
          new FutureTask<>(
              () -> IntStream.range(-100, 100).forEach(i -> store.write(put(i))), true);

      store
          .files()
          .between(
              () -> {
                Thread.ofPlatform().daemon().start(writes);
                steps.acquireUninterruptibly(STEPS);
              });

      writes.get();
      assertThat(store.get(KEY)).containsExactly(99);
    }
  }

  @Test
  void aLargeBatchAnswersRenewalsDuringItsSyncsAndPassesOnTheirFailure() {
    Semaphore steps = new Semaphore(0);
    StoreException failure = new StoreException("the sync failed", null);
    LargeBatch slow =
        new LargeBatch() {
          @Override
          public void add(Batch piece) {
            steps.acquireUninterruptibly(STEPS);
          }

          @Override
          public void commit(Runnable meanwhile) {
            steps.acquireUninterruptibly(STEPS);
            throw failure;
          }
        };
    LargeBatch awaited = new AwaitedBatch(slow, steps::release);

    awaited.add(put(1));

    assertThatThrownBy(() -> awaited.commit(() -> {})).isSameAs(failure);
  }

  private static Batch put(int value) {
    Batch batch = new Batch();
    batch.put(KEY, new byte[] {(byte) value});
    return batch;
  }
}
