package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Checkpoint;
import org.rocksdb.Env;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/** RocksDB has room for the files of memtables, but refuses every merge for lack of it. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FailingMergesTest {
  private static final long DISK_BYTES = 1L << 40;

  private final Path folder;
  private final RocksOptions options = RocksOptions.live(StoreSizes.STANDARD);
  private final SstFileManager room = new SstFileManager(Env.getDefault());
  private final RocksDB db;
  private final TableFiles files;

  FailingMergesTest(@TempDir Path folder) throws RocksDBException {
    this.folder = folder;
    room.setMaxAllowedSpaceUsage(DISK_BYTES);
    room.setCompactionBufferSize(DISK_BYTES);
    db = RocksDB.open(options.forDatabase().setSstFileManager(room), folder + "/db");
    files = new TableFiles(db);
  }

  @AfterEach
  void close() throws RocksDBException {
    db.cancelAllBackgroundWork(true); // It ends a wait that has failed the test.
    files.between(db::close);
    files.close();
    options.close();
    room.close();
  }

  @Test
  @Tag("long")
  void memtablesAndCheckpointsAreStillWritten() throws RocksDBException {
    addFiles(TableFiles.MOST_NEW_FILES + 2);
    try (Checkpoint checkpoint = Checkpoint.create(db)) {
      checkpoint.createCheckpoint(folder + "/copy");
    }

    assertThat(MergeTurns.newFiles(db)).isEqualTo(TableFiles.MOST_NEW_FILES + 2);
    assertThat(db.getLongProperty("rocksdb.background-errors")).isPositive();
  }

  @Test
  void aReclaimIsPutOffUntilThereIsRoom() throws RocksDBException {
    addFiles(2);
    SpaceReclaim reclaim = new SpaceReclaim(db, files, new BlobGarbage(db, folder), 0);
    reclaim.wish();

    reclaim.round(() -> DISK_BYTES);
    assertThat(MergeTurns.newFiles(db)).isEqualTo(2);
    room.setCompactionBufferSize(0);
    reclaim.round(() -> DISK_BYTES);

    assertThat(MergeTurns.newFiles(db)).isZero();
  }

  private void addFiles(int count) throws RocksDBException {
    for (int i = 0; i < count; i++) {
      Batch batch = new Batch();
      batch.put(new byte[] {1}, new byte[] {(byte) i});
      Memtable table = new Memtable(1 << 10);
      table.add(batch);
      files.add(table);
    }
  }
}
