package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergeTurnsTest {
  @TempDir Path folder;

  @Test
  void newFilesWaitForTheTurnOfTheirNode() {
    try (RocksStore store = new RocksStore(folder)) {
      for (int i = 1; i < MergeTurns.FILES_OUT_OF_TURN; i++) {
        put(store, 1);
        store.flush();
        store.mergeInTurn(false);
      }
      assertThat(files()).isEqualTo(MergeTurns.FILES_OUT_OF_TURN - 1);

      store.mergeInTurn(true);
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> files() == 1);
    }
  }

  @Test
  void aMemtableIsWrittenInTheLastTurnBeforeItWouldBeFull() {
    try (RocksStore store = new RocksStore(folder, 100_000)) {
      for (int turn = 0; turn < 2; turn++) {
        put(store, 40_000);
        store.flushIfSoonFull();
      }

      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> store.figures().memoryTableBytes() < 40_000);
      assertThat(files()).isEqualTo(1);
    }
  }

  @Test
  void aMemtableWithManyChangesIsWrittenBeforeItIsFull() {
    try (RocksStore store = new RocksStore(folder)) {
      for (int i = 0; i <= Memtables.MOST_CHANGES; i++) {
        put(store, 0);
      }
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> store.figures().memoryTableBytes() < 100);
    }
  }

  private static void put(RocksStore store, int bytes) {
    Batch batch = new Batch();
    batch.put(new byte[] {1}, new byte[bytes]);
    store.write(batch);
  }

  private int files() {
    return folder.toFile().list((_, name) -> SstFiles.isTable(name)).length;
  }
}
