package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.LargeBatch;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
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

  private static Batch put(int value) {
    Batch batch = new Batch();
    batch.put(KEY, new byte[] {(byte) value});
    return batch;
  }
}
