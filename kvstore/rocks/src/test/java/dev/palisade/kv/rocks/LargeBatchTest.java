package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.LargeBatch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeBatchTest {
  private final Random random = new Random(1);
  private final MemoryStore expected = new MemoryStore();
  @TempDir Path folder;

  @Test
  void rowsInAnyOrderTakeEffectAtOnceAndTheLastOfAKeyWins() {
    try (RocksStore store = new RocksStore(folder.resolve("db"))) {
      for (int round = 0; round < 3; round++) {
        store.write(rows());
        List<String> before = contentOf(expected);
        LargeBatch large = store.largeBatch();
        for (int piece = 0; piece < 20; piece++) {
          large.add(rows());
        }
        try (Store earlier = store.snapshot()) {
          large.commit(() -> {});

          assertThat(contentOf(earlier)).isEqualTo(before);
          assertThat(contentOf(store)).isEqualTo(contentOf(expected));
        }
      }
      store.checkpoint(folder.resolve("copy"));
    }
    try (RocksStore copy = RocksStore.view(folder.resolve("copy"))) {
      assertThat(contentOf(copy)).isEqualTo(contentOf(expected));
    }
  }

  @Test
  void aCrashLeavesNothingBeforeTheCommitAndAllAfterIt() throws IOException {
    RocksStore store = new RocksStore(folder);
    Batch piece = rows();
    store.largeBatch().add(piece);
    store.abandon();

    store = new RocksStore(folder);
    assertThat(contentOf(store)).isEmpty();
    assertThat(folder.resolve(StagedFiles.FOLDER)).doesNotExist();
    LargeBatch large = store.largeBatch();
    large.add(piece);
    large.commit(() -> {});
    store.abandon();

    try (RocksStore again = new RocksStore(folder)) {
      again.verify(folder, Set.of(), () -> {});
      assertThat(contentOf(again)).isEqualTo(contentOf(expected));
    }
  }

  /** Random changes in three tables, which the expected store gets too. */
  private Batch rows() {
    Batch batch = new Batch();
    for (int i = 0; i < 1_000; i++) {
      byte[] key = Layout.key((byte) (1 + random.nextInt(3)), random.nextInt(3_000));
      if (random.nextInt(3) == 0) {
        batch.delete(key);
      } else {
        batch.put(key, new byte[random.nextInt(100)]);
      }
    }
    expected.write(batch);
    return batch;
  }

  private static List<String> contentOf(Store store) {
    List<String> all = new ArrayList<>();
    try (Store.Cursor rows =
        store.scan(new byte[] {1}, new byte[] {4}, Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        all.add(HexFormat.of().formatHex(rows.key()) + " " + rows.value().length);
      }
    }
    return all;
  }
}
