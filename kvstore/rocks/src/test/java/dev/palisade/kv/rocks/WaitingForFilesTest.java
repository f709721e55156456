package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/**
 * Only the work of the waiting thread ends each wait, so a thread that just blocks never returns.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WaitingForFilesTest {
  private static final int STEPS = 3;
  private final Semaphore steps = new Semaphore(0);

  @Test
  void aFlushKeepsWorkingWhileTheFilesAreBusy() {
    Memtables tables = new Memtables(1 << 20, _ -> steps.acquireUninterruptibly(STEPS));
    Batch batch = new Batch();
    batch.put(new byte[] {1}, new byte[] {2});
    tables.write(batch);

    tables.flush(steps::release);

    assertThat(tables.get(new byte[] {1})).isNull();
    tables.end();
  }

  @Test
  void anIngestionKeepsWorkingWhileTheFilesAreRewritten(@TempDir Path folder) throws Exception {
    RocksStore.small(folder.resolve("db")).close();
    try (Options options = new Options();
        RocksDB db = RocksDB.open(options, folder.resolve("db").toString());
        TableFiles files = new TableFiles(db);
        StagedFiles rows = new StagedFiles(folder.resolve("staged"), options);
        ExecutorService other = Executors.newSingleThreadExecutor()) {
      Batch batch = new Batch();
      batch.put(new byte[] {1}, new byte[] {2});
      rows.add(batch);
      CountDownLatch began = new CountDownLatch(1);
      Future<Boolean> rewrite =
          other.submit(
              () -> {
                files.between(
                    () -> {
                      began.countDown();
                      steps.acquireUninterruptibly(STEPS);
                    });
                return true;
              });
      began.await();

      files.ingest(rows.finish(() -> {}), steps::release);

      assertThat(rewrite.get()).isTrue();
      assertThat(db.get(new byte[] {1})).containsExactly(2);
    }
  }
}
