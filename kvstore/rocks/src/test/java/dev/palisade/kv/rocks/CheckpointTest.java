package dev.palisade.kv.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A checkpoint has every earlier batch, and never a part of one. */
@Timeout(60)
class CheckpointTest {
  private static final byte[] KEY = bytes("key");

  private final Path live;
  private final Path copy;

  CheckpointTest(@TempDir Path folder) {
    live = folder.resolve("live");
    copy = folder.resolve("copy");
  }

  @Test
  void itHasWhatWasOnlyInMemoryAndNothingThatCameLater() {
    try (RocksStore store = new RocksStore(live)) {
      store.write(put("before"));
      store.checkpoint(copy);
      store.write(put("after"));
    }

    try (RocksStore copied = RocksStore.view(copy)) {
      assertThat(copied.get(KEY)).isEqualTo(bytes("before"));
    }
  }

  @Test
  void itWaitsWhileAMemtableIsHalfWritten() throws Exception {
    try (RocksStore store = new RocksStore(live)) {
      FutureTask<?> checkpoint = new FutureTask<>(Executors.callable(() -> store.checkpoint(copy)));

      store
          .files()
          .between(
              () -> {
                runUntilBlocked(checkpoint);
                assertThat(copy).doesNotExist();
              });

      checkpoint.get();
      assertThat(copy).isNotEmptyDirectory();
    }
  }

  @Test
  void noMemtableIsWrittenWhileItIsTaken() throws Exception {
    Memtable table = new Memtable(1 << 10);
    table.add(put("value"));
    try (RocksStore store = new RocksStore(live)) {
      FutureTask<?> write =
          new FutureTask<>(
              () -> {
                store.files().add(table);
                return table;
              });

      store
          .files()
          .between(
              () -> {
                runUntilBlocked(write);
                assertThat(store.get(KEY)).isNull();
              });

      write.get();
      assertThat(store.get(KEY)).isEqualTo(bytes("value"));
    }
  }

  @Test
  void aFolderThatExistsIsRefused() {
    try (RocksStore store = new RocksStore(live)) {
      store.checkpoint(copy);

      assertThatThrownBy(() -> store.checkpoint(copy))
          .isExactlyInstanceOf(StoreException.class)
          .hasMessageStartingWith("cannot take a checkpoint of the store in " + live);
    }
  }

  /** Returns once the work waits for the files, or has ended. */
  private static void runUntilBlocked(Runnable work) {
    Thread thread = Thread.ofPlatform().daemon().start(work);
    await("the other thread to wait or to end")
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(1))
        .until(() -> !thread.isAlive() || LockSupport.getBlocker(thread) != null);
  }

  private static Batch put(String value) {
    Batch batch = new Batch();
    batch.put(KEY, bytes(value));
    return batch;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
