package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class SpaceReclaimTest {
  private static final int VALUE_BYTES = 10_000;
  private static final int ROWS = 100;

  @TempDir Path folder;
  private RocksStore store;

  /** One file with the rows, and one that deletes all but the first. */
  @BeforeEach
  void fillAndDelete() {
    store = new RocksStore(folder);
    Batch puts = new Batch();
    Batch deletions = new Batch();
    for (int row = 0; row < ROWS; row++) {
      puts.put(key(row), value(row));
      if (row > 0) {
        deletions.delete(key(row));
      }
    }
    store.write(puts);
    store.flush();
    store.write(deletions);
    store.flush();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void deletedRowsLeaveTheFilesOnlyAfterAWish() throws RocksDBException {
    store.reclaim().round(() -> Long.MAX_VALUE);
    assertThat(store.figures().fileBytes()).isGreaterThan(ROWS * VALUE_BYTES);

    reclaimWith(Long.MAX_VALUE);

    assertThat(store.figures().fileBytes()).isLessThan(2 * VALUE_BYTES);
    assertThat(store.get(key(0))).isEqualTo(value(0));
  }

  @Test
  void aDiskThatCannotHoldACopyOfTheStateIsFreedPieceByPiece() throws RocksDBException {
    int parts = 8;
    reclaimWith(Long.MAX_VALUE);
    for (int part = 2; part < 2 + parts; part++) {
      Batch puts = new Batch();
      for (int row = 0; row < ROWS; row++) {
        puts.put(new byte[] {(byte) part, (byte) row}, value(row));
      }
      store.write(puts);
      store.flush();
      reclaimWith(Long.MAX_VALUE); // So each part is one file of the deepest level.
    }
    for (int part = 2; part < 2 + parts; part += 2) {
      Batch deletions = new Batch();
      for (int row = 0; row < ROWS; row++) {
        deletions.delete(new byte[] {(byte) part, (byte) row});
      }
      store.write(deletions);
      store.flush();
    }
    long partBytes = ROWS * VALUE_BYTES;

    reclaimWith(5 * partBytes);

    assertThat(store.figures().fileBytes()).isBetween(4 * partBytes, 5 * partBytes - 1);
  }

  @Test
  void aReaderThatKeptDroppedVersionsThroughAPassCausesAnother() throws RocksDBException {
    byte[] version = {Layout.HISTORY, 1};
    Batch put = new Batch();
    put.put(version, value(1));
    store.write(put);
    long drops;
    try (Store _ = store.snapshot()) {
      Batch drop = new Batch();
      drop.delete(version);
      store.write(drop);
      store.flush();
      reclaimWith(Long.MAX_VALUE);
      assertThat(store.figures().fileBytes()).isGreaterThan(2 * VALUE_BYTES);
      drops = store.size(0).drops();
    }

    assertThat(store.size(0).drops()).isNotEqualTo(drops);
    reclaimWith(Long.MAX_VALUE);
    assertThat(store.figures().fileBytes()).isLessThan(2 * VALUE_BYTES);
  }

  private void reclaimWith(long freeBytes) throws RocksDBException {
    store.reclaim().wish();
    while (store.reclaim().isUnderWay()) {
      store.reclaim().round(() -> freeBytes);
    }
  }

  @Test
  void aPassThatIsCancelledRewritesNothingMore() throws RocksDBException {
    store.reclaim().wish();
    store.reclaim().round(() -> 0);

    store.reclaim().cancel();
    assertThat(store.reclaim().isUnderWay()).isFalse();
    store.reclaim().round(() -> Long.MAX_VALUE);

    assertThat(store.figures().fileBytes()).isGreaterThan(ROWS * VALUE_BYTES);
  }

  @Test
  void aPieceThatMightFillTheDiskWaitsForOneSnapshotAndIsThenGivenUp() throws RocksDBException {
    long before = store.figures().fileBytes();
    store.reclaim().wish();

    store.reclaim().round(() -> before);
    assertThat(store.reclaim().isUnderWay()).isTrue();
    store.reclaim().round(() -> before);

    assertThat(store.reclaim().isUnderWay()).isFalse();
    assertThat(store.figures().fileBytes()).isEqualTo(before);
  }

  private static byte[] key(int row) {
    return new byte[] {1, (byte) row};
  }

  private static byte[] value(int row) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(row).nextBytes(value);
    return value;
  }
}
