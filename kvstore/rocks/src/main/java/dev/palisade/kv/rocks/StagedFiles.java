package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;

/**
 * The rows of a large batch, as table files in a folder of their own. Rows that ascend within their
 * table go straight into a file. The others are newer than any such row with their key; a scratch
 * store sorts them, and their files come last. Not thread-safe.
 */
final class StagedFiles implements AutoCloseable {
  /** Its name in the folder of a database. */
  static final String FOLDER = "staged";

  private static final int MOST_UNSORTED_BYTES = 512 << 10;
  private static final int ROWS_OF_A_STEP = 1_024;

  /** In the scratch store; each other value has one more byte at its end. */
  private static final byte[] DELETION = {};

  private final Path folder;
  private final Options options;
  private final List<String> files = new ArrayList<>();
  private final TreeMap<Byte, SortedRun> runs = new TreeMap<>();
  private Batch unsorted = new Batch();
  private @Nullable RocksStore scratch;

  StagedFiles(Path folder, Options options) throws IOException {
    this.folder = Files.createDirectory(folder);
    this.options = options;
  }

  void add(Batch piece) throws RocksDBException {
    for (Batch.Change change : piece.changes()) {
      switch (change) {
        case Batch.Change.Put(var key, var value) -> add(key, value);
        case Batch.Change.Delete(var key) -> add(key, null);
      }
    }
  }

  private void add(byte[] key, byte @Nullable [] value) throws RocksDBException {
    SortedRun run = runOf(key);
    if (run.takes(key)) {
      run.add(key, value);
      return;
    }
    unsorted.put(key, value == null ? DELETION : Arrays.copyOf(value, value.length + 1));
    if (unsorted.bytes() >= MOST_UNSORTED_BYTES) {
      sort();
    }
  }

  /**
   * Returns the files, which are durable. Of two rows with one key, the newer is in the later file.
   */
  List<String> finish(Runnable meanwhile) throws RocksDBException {
    endRuns(meanwhile);
    if (scratch == null && unsorted.changes().isEmpty()) {
      return files;
    }
    try (Store.Cursor rows =
        sort().scan(new byte[0], new byte[] {(byte) 0xff}, Store.Direction.ASCENDING)) {
      for (long count = 1; rows.valid(); rows.next(), count++) {
        byte[] key = rows.key();
        byte[] value = rows.value();
        runOf(key).add(key, value.length == 0 ? null : Arrays.copyOf(value, value.length - 1));
        if (count % ROWS_OF_A_STEP == 0) {
          meanwhile.run();
        }
      }
    }
    endRuns(meanwhile);
    return files;
  }

  private RocksStore sort() {
    RocksStore store = scratch == null ? RocksStore.small(folder.resolve("scratch")) : scratch;
    scratch = store;
    store.write(unsorted);
    unsorted = new Batch();
    return store;
  }

  private SortedRun runOf(byte[] key) {
    return runs.computeIfAbsent(key[0], _ -> new SortedRun(options, this::newFile));
  }

  private String newFile() {
    files.add(folder.resolve(files.size() + ".rows").toString());
    return files.getLast();
  }

  private void endRuns(Runnable meanwhile) throws RocksDBException {
    for (SortedRun run : runs.values()) {
      run.finish();
      run.close();
      meanwhile.run();
    }
    runs.clear();
  }

  /** Frees the memory; the caller deletes the folder. */
  @Override
  public void close() {
    runs.values().forEach(SortedRun::close);
    if (scratch != null) {
      scratch.abandon();
    }
  }
}
