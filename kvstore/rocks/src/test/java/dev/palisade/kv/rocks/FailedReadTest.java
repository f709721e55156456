package dev.palisade.kv.rocks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.Store.Direction;
import dev.palisade.kv.state.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** A row that RocksDB cannot read is an error in every method of the store, never a missing row. */
class FailedReadTest {
  private static final int ROWS = 2_000;
  private static final byte[] LOST = key(1_000);

  @TempDir static Path oneTable;
  @TempDir static Path manyTables;
  @TempDir Path folder;

  @BeforeAll
  static void writeTables() throws RocksDBException {
    fill(oneTable, ROWS);
    fill(manyTables, ROWS / 40);
  }

  static Stream<Named<Consumer<Store>>> reads() {
    List<Named<Consumer<Store>>> reads =
        List.of(
            Named.of("get", store -> store.get(LOST)),
            Named.of("getAll", store -> store.getAll(List.of(key(0), LOST, LOST))),
            Named.of("ascending scan", store -> scan(store, Direction.ASCENDING)),
            Named.of("descending scan", store -> scan(store, Direction.DESCENDING)),
            Named.of("ascending seek", store -> seek(store, Direction.ASCENDING)),
            Named.of("descending seek", store -> seek(store, Direction.DESCENDING)));
    return Stream.concat(reads.stream(), reads.stream().map(FailedReadTest::ofASnapshot));
  }

  private static Named<Consumer<Store>> ofASnapshot(Named<Consumer<Store>> read) {
    return Named.of(
        read.getName() + " of a snapshot",
        store -> {
          try (Store snapshot = store.snapshot()) {
            read.getPayload().accept(snapshot);
          }
        });
  }

  @ParameterizedTest
  @MethodSource("reads")
  void aFlippedBitIsDamage(Consumer<Store> read) throws Exception {
    Replica.copyTree(oneTable, folder);
    Path table = tableOfTheLostRow();
    byte[] bytes = Files.readAllBytes(table);
    bytes[new String(bytes, ISO_8859_1).indexOf(value(1_000))] ^= 1;
    Files.write(table, bytes);

    try (RocksStore store = new RocksStore(folder)) {
      assertThat(store.get(key(0))).as("a row of another block").isNotNull();
      assertThatThrownBy(() -> read.accept(store)).isInstanceOf(StateDamagedException.class);
    }
  }

  /** RocksDB opens only some tables at its start. It cannot open a link to itself later. */
  @ParameterizedTest
  @MethodSource("reads")
  void anErrorOfTheDiskIsAFailure(Consumer<Store> read) throws Exception {
    Replica.copyTree(manyTables, folder);
    Path table = tableOfTheLostRow();

    try (RocksStore store = RocksStore.view(folder)) {
      Files.delete(table);
      Files.createSymbolicLink(table, table);
      assertThatThrownBy(() -> read.accept(store))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("While open a file");
    }
  }

  /** Leaves the tables uncompressed and unmerged, so that a test finds the bytes of a row. */
  private static void fill(Path folder, int rowsOfATable) throws RocksDBException {
    try (RocksOptions options = RocksOptions.live(StoreSizes.STANDARD);
        RocksDB db =
            RocksDB.open(
                options
                    .forDatabase()
                    .setDisableAutoCompactions(true)
                    .setLevel0SlowdownWritesTrigger(ROWS)
                    .setLevel0StopWritesTrigger(ROWS),
                folder.toString());
        FlushOptions flush = new FlushOptions()) {
      for (int i = 0; i < ROWS; i++) {
        db.put(key(i), value(i).getBytes(ISO_8859_1));
        if ((i + 1) % rowsOfATable == 0) {
          db.flush(flush);
        }
      }
    }
  }

  private Path tableOfTheLostRow() throws IOException {
    for (String name : DurableFiles.names(folder)) {
      Path file = folder.resolve(name);
      if (SstFiles.isTable(name) && Files.readString(file, ISO_8859_1).contains(value(1_000))) {
        return file;
      }
    }
    throw new AssertionError("no table has the row");
  }

  private static void scan(Store store, Direction direction) {
    try (Store.Cursor rows = store.scan(key(0), key(ROWS), direction)) {
      while (rows.valid()) {
        rows.next();
      }
    }
  }

  private static void seek(Store store, Direction direction) {
    try (Store.Cursor rows = store.scan(key(0), key(ROWS), direction)) {
      rows.seek(LOST);
    }
  }

  private static byte[] key(int number) {
    return "\2key-%05d".formatted(number).getBytes(ISO_8859_1);
  }

  private static String value(int number) {
    return "the value of row %05d".formatted(number);
  }
}
