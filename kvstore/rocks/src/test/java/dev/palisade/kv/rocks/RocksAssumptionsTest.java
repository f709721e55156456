package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.LargeBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** The items of docs/internals/rocksdb.md that no test of a class of ours shows. */
class RocksAssumptionsTest {
  @TempDir Path folder;

  @Test
  void aWriteThatExceedsTheWriteBufferGoesToOneFile() throws RocksDBException {
    int rows = 100;
    try (RocksOptions options = RocksOptions.live(StoreSizes.STANDARD);
        RocksDB db =
            RocksDB.open(options.forDatabase().setWriteBufferSize(200_000), folder.toString());
        WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
        FlushOptions flush = new FlushOptions()) {
      for (int write = 0; write < 3; write++) {
        try (WriteBatch batch = new WriteBatch()) {
          for (int row = 0; row < rows; row++) {
            batch.put(new byte[] {(byte) write, (byte) row}, new byte[10_000]);
          }
          db.write(unlogged, batch);
        }
      }
      db.flush(flush);

      assertThat(db.getLiveFilesMetaData())
          .hasSizeGreaterThan(1)
          .extracting(LiveFileMetaData::numEntries)
          .allMatch(entries -> entries % rows == 0);
    }
  }

  @Test
  void theFilesOfACheckpointNeverChange() throws IOException {
    Path copy = folder.resolve("copy");
    Map<String, Integer> before;
    try (RocksStore store = new RocksStore(folder.resolve("live"))) {
      store.allowBlobFiles();
      store.write(put(1));
      LargeBatch ingested = store.largeBatch();
      ingested.add(put(2));
      ingested.commit(() -> {});
      store.checkpoint(copy);
      before = checksumsIn(copy);

      store.write(put(1));
      store.reclaim().wish();
      store.checkpoint(folder.resolve("later"));
    }

    assertThat(before.keySet()).anyMatch(BlobFiles::isBlob).anyMatch(SstFiles::isTable);
    assertThat(checksumsIn(copy)).isEqualTo(before);
  }

  @Test
  void aViewChangesNoFile() throws IOException {
    try (RocksStore store = new RocksStore(folder)) {
      store.write(put(1));
    }
    Map<String, Integer> before = checksumsIn(folder);

    try (RocksStore view = RocksStore.view(folder)) {
      assertThat(view.get(new byte[] {1})).isNotNull();
    }

    assertThat(checksumsIn(folder)).isEqualTo(before);
  }

  private static Batch put(int key) {
    Batch batch = new Batch();
    batch.put(new byte[] {(byte) key}, new byte[RocksOptions.LEAST_BLOB_BYTES]);
    return batch;
  }

  private static Map<String, Integer> checksumsIn(Path folder) throws IOException {
    Map<String, Integer> checksums = new TreeMap<>();
    for (String name : DurableFiles.names(folder)) {
      checksums.put(name, DurableFiles.crc32c(folder.resolve(name)));
    }
    return checksums;
  }
}
