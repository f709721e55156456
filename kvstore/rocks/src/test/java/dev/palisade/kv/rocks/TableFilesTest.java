package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.Store.Direction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Every row of a memtable reaches the files, and no file has a part of a batch. */
class TableFilesTest {
  private static final byte[] POSITION = {1};

  @TempDir Path directory;

  @Test
  void keysAndValuesSurviveWhereTheirLengthNeedsOneMoreByte() {
    List<byte[]> rows =
        IntStream.of(127, 128, 129, 16_383, 16_384, 16_385).mapToObj(n -> filled(n, 1)).toList();
    Batch batch = new Batch();
    rows.forEach(row -> batch.put(row, row));

    try (RocksStore store = reopenedAfter(batch)) {
      assertThat(rows).allSatisfy(row -> assertThat(store.get(row)).isEqualTo(row));
    }
  }

  @Test
  void aFlushAfterAnyWriteLeavesTheStateAfterSomeBatch() throws RocksDBException {
    int batches = 40;
    Memtable table = new Memtable(3 * Memtable.PART_BYTES);
    int ofASnapshot = 0;
    for (int i = 1; i <= batches; i++) {
      Batch batch = new Batch();
      batch.put(POSITION, new byte[] {(byte) i});
      batch.put(new byte[] {2, (byte) -i}, filled(Memtable.PART_BYTES / 16, i));
      batch.put(new byte[] {3, (byte) i}, new byte[0]);
      batch.delete(new byte[] {3, (byte) (i - 1)});
      table.add(batch);
      ofASnapshot = i == 3 ? table.end() : ofASnapshot;
    }
    List<Integer> positions = new ArrayList<>();

    try (RocksOptions options = RocksOptions.live(StoreSizes.STANDARD);
        RocksDB db = RocksDB.open(options.forDatabase(), directory.toString());
        RocksDB hasty = new FlushingAlways(db, () -> positions.add(positionOfWholeFiles()));
        TableFiles files = new TableFiles(hasty)) {
      files.add(table, new int[] {ofASnapshot}, _ -> {});
    }

    assertThat(positions).as("the snapshot, and three parts").containsExactly(3, 15, 30, batches);
  }

  private int positionOfWholeFiles() {
    try (RocksStore view = RocksStore.view(directory)) {
      int position = Objects.requireNonNull(view.get(POSITION))[0];
      List<byte[]> expected = new ArrayList<>();
      for (int i = position; i > 0; i--) {
        expected.add(new byte[] {2, (byte) -i});
      }
      expected.add(new byte[] {3, (byte) position});
      List<byte[]> keys = new ArrayList<>();
      try (Store.Cursor rows = view.scan(new byte[] {2}, new byte[] {4}, Direction.ASCENDING)) {
        for (; rows.valid(); rows.next()) {
          keys.add(rows.key());
        }
      }
      assertThat(keys).as("rows at position %d", position).containsExactlyElementsOf(expected);
      return position;
    }
  }

  /** The same database, which flushes by itself after every write. */
  private static final class FlushingAlways extends RocksDB {
    private final RocksDB db;
    private final Runnable flushed;

    FlushingAlways(RocksDB db, Runnable flushed) {
      super(db.getNativeHandle());
      disOwnNativeHandle();
      this.db = db;
      this.flushed = flushed;
    }

    @Override
    public void write(WriteOptions options, WriteBatch rows) throws RocksDBException {
      db.write(options, rows);
      try (FlushOptions now = new FlushOptions()) {
        db.flush(now);
      }
      flushed.run();
    }

    @Override
    public void flush(FlushOptions options) throws RocksDBException {
      db.flush(options);
    }
  }

  private RocksStore reopenedAfter(Batch batch) {
    RocksStore store = new RocksStore(directory);
    store.write(batch);
    store.flush();
    store.abandon();
    return new RocksStore(directory);
  }

  private static byte[] filled(int length, int with) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) with);
    return bytes;
  }
}
