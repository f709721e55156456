package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.LargeBatch;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.Store.Direction;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.jobs.Jobs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Memtables so small that they are written to files all the time. */
class MemtablesTest {
  private static final int SMALL = 2 << 10;

  @TempDir Path directory;

  @Test
  @Tag("long")
  void aStoreReadsTheSameAsOneInMemoryWhereverItsRowsAre() {
    int seeds = Boolean.getBoolean("tests.full") ? 3 : 1;
    for (int seed = 1; seed <= seeds; seed++) {
      new Comparison(seed, directory.resolve("seed-" + seed)).run();
    }
  }

  /** The same random batches and reads on both stores. */
  private static final class Comparison {
    private final SplittableRandom random;
    private final int seed;
    private final Path folder;
    private RocksStore rocks;
    private final MemoryStore memory = new MemoryStore();
    private final List<Store[]> snapshots = new ArrayList<>();

    Comparison(int seed, Path folder) {
      this.seed = seed;
      this.folder = folder;
      random = new SplittableRandom(seed);
      rocks = new RocksStore(folder, SMALL);
    }

    void run() {
      for (int step = 0; step < 300; step++) {
        int kind = random.nextInt(100);
        if (kind < 60) {
          write();
        } else if (kind < 62) {
          closeSnapshots();
          rocks.flush();
          memory.flush();
          rocks.abandon();
          rocks = new RocksStore(folder, SMALL);
        } else if (kind < 70) {
          snapshots.add(new Store[] {rocks.snapshot(), memory.snapshot()});
        } else if (kind < 73) {
          closeSnapshots();
        } else {
          compare(rocks, memory);
          snapshots.forEach(pair -> compare(pair[0], pair[1]));
        }
      }
      closeSnapshots();
      rocks.close();
    }

    private void closeSnapshots() {
      snapshots.forEach(pair -> pair[0].close());
      snapshots.clear();
    }

    private void write() {
      Batch batch = new Batch();
      for (int i = random.nextInt(12); i >= 0; i--) {
        if (random.nextInt(3) == 0) {
          batch.delete(key());
        } else {
          // Some rows are larger than a memtable.
          int bytes = random.nextInt(40) == 0 ? 2 * SMALL : random.nextInt(60);
          byte[] value = new byte[bytes];
          random.nextBytes(value);
          batch.put(key(), value);
        }
      }
      rocks.write(batch);
      memory.write(batch);
    }

    private byte[] key() {
      byte[] key = new byte[1 + random.nextInt(10)];
      for (int i = 0; i < key.length; i++) {
        key[i] = (byte) "\0\1ab\u00ff".charAt(random.nextInt(i == 0 ? 4 : 5));
      }
      return key;
    }

    private void compare(Store actual, Store expected) {
      byte[] one = key();
      assertThat(actual.get(one)).as("seed %d", seed).isEqualTo(expected.get(one));
      List<byte[]> some = List.of(key(), one, key());
      assertThat(actual.getAll(some)).containsExactlyElementsOf(expected.getAll(some));
      byte[] from = random.nextBoolean() ? new byte[] {0} : key();
      byte[] to = random.nextBoolean() ? new byte[] {(byte) 0xFF} : key();
      for (Direction direction : Direction.values()) {
        try (Store.Cursor found = actual.scan(from, to, direction);
            Store.Cursor wanted = expected.scan(from, to, direction)) {
          for (int i = 0; requireSame(found, wanted); i++) {
            if (i % 7 == 6) {
              byte[] key = key();
              boolean isWithin =
                  Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
              if (isWithin && random.nextInt(4) == 0) {
                found.seek(key);
                wanted.seek(key);
                continue;
              }
            }
            if (i == 60) {
              break;
            }
            found.next();
            wanted.next();
          }
        }
      }
    }

    private boolean requireSame(Store.Cursor found, Store.Cursor wanted) {
      assertThat(found.valid())
          .as("seed %d: whether there is a row", seed)
          .isEqualTo(wanted.valid());
      if (wanted.valid()) {
        assertThat(found.key()).as("seed %d", seed).isEqualTo(wanted.key());
        assertThat(found.value()).as("seed %d", seed).isEqualTo(wanted.value());
      }
      return wanted.valid();
    }
  }

  @Test
  void otherThreadsSeeCompleteBatchesWhileMemtablesComeAndGo() throws Exception {
    AtomicBoolean hasEnded = new AtomicBoolean();
    try (RocksStore store = new RocksStore(directory, 4 * SMALL);
        ExecutorService readers = Executors.newFixedThreadPool(2)) {
      store.write(numbered(0));
      List<Future<Integer>> seen = new ArrayList<>();
      seen.add(readers.submit(() -> watch(store, hasEnded, true)));
      seen.add(readers.submit(() -> watch(store, hasEnded, false)));
      for (int i = 1; i <= 1_500; i++) {
        store.write(numbered(i));
      }
      hasEnded.set(true);
      for (Future<Integer> reader : seen) {
        assertThat(reader.get()).as("the last number that a reader saw").isPositive();
      }
    }
  }

  /** Three rows with the same number, in three tables of the state. */
  private static Batch numbered(int number) {
    Batch batch = new Batch();
    for (String key : List.of("a", "b", "c")) {
      batch.put(bytes(key), bytes("%08d".formatted(number)));
      batch.delete(bytes(key + "-" + (number - 1)));
      batch.put(bytes(key + "-" + number), new byte[20]);
    }
    return batch;
  }

  private static int watch(Store store, AtomicBoolean hasEnded, boolean bySnapshot) {
    int last = 0;
    while (!hasEnded.get()) {
      Store view = bySnapshot ? store.snapshot() : store;
      try (Store.Cursor rows = view.scan(bytes("a"), bytes("d"), Direction.ASCENDING)) {
        StringBuilder keys = new StringBuilder();
        int number = Integer.parseInt(new String(rows.value(), StandardCharsets.UTF_8));
        for (; rows.valid(); rows.next()) {
          keys.append(new String(rows.key(), StandardCharsets.UTF_8)).append(' ');
          if (rows.key().length == 1) {
            assertThat(rows.value()).isEqualTo(bytes("%08d".formatted(number)));
          }
        }
        assertThat(keys.toString()).isEqualTo("a a-%1$d b b-%1$d c c-%1$d ".formatted(number));
        assertThat(number).isGreaterThanOrEqualTo(last);
        last = number;
      }
      if (bySnapshot) {
        view.close();
      }
    }
    return last;
  }

  @Test
  void aSnapshotKeepsItsRowsButNoMemtableThatWasWritten() throws Exception {
    RocksOptions options = RocksOptions.small();
    try (options;
        RocksDB db = RocksDB.open(options.forDatabase(), directory.toString());
        TableFiles files = new TableFiles(db)) {
      Moments moments = new Moments(db, files, cause -> new StoreException("", cause));
      Memtables tables = new Memtables(Jobs.withoutNode(), SMALL, moments);
      List<Moments.Moment> all = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        tables.write(numbered(i));
        all.add(moments.now(tables));
      }
      tables.flush();
      tables.end();

      for (int i = 0; i < all.size(); i++) {
        Moments.Rows rows = all.get(i).rows();
        assertThat(rows.recent().get(bytes("a"))).isNull();
        assertThat(text(db.get(rows.asOf(), bytes("a")))).isEqualTo("%08d".formatted(i));
      }
      moments.closeAll();
    }
  }

  @Test
  void aSnapshotDoesNotSeeFilesThatAreIngestedLater() {
    try (RocksStore store = new RocksStore(directory, SMALL);
        Store empty = store.snapshot()) {
      LargeBatch large = store.largeBatch();
      large.add(numbered(1));
      large.commit(() -> {});
      store.write(numbered(2));
      store.flush();

      assertThat(empty.get(bytes("a"))).isNull();
    }
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aStoreClosesUnderAnIdleSnapshot() {
    RocksStore store = new RocksStore(directory, SMALL);
    store.write(numbered(1));
    try (Store snapshot = store.snapshot()) {
      snapshot.idle();
      assertThat(text(snapshot.get(bytes("a")))).isEqualTo("00000001");
      snapshot.idle();

      store.close();

      assertThatThrownBy(() -> snapshot.get(bytes("a"))).hasMessageContaining("being closed");
    }
  }

  @Test
  @Timeout(60)
  void changesWaitWhileTwoTablesAreFullAndContinueWhenOneIsWritten() throws Exception {
    Semaphore disk = new Semaphore(0);
    Memtables tables = new Memtables(Jobs.withoutNode(), SMALL, _ -> disk.acquireUninterruptibly());
    AtomicInteger written = new AtomicInteger();
    Thread applier =
        Thread.ofPlatform()
            .daemon()
            .start(
                () -> {
                  while (written.get() < SMALL) {
                    tables.write(numbered(written.incrementAndGet()));
                  }
                });
    while (applier.isAlive() && applier.getState() != Thread.State.WAITING) {
      Thread.yield();
    }
    assertThat(written).hasValueLessThan(SMALL);
    assertThat(tables.bytes()).isLessThanOrEqualTo(2L * SMALL);

    disk.release(SMALL);
    applier.join();
    assertThat(written).hasValue(SMALL);
    tables.end();
  }

  @Test
  void whatCannotBeWrittenToAFileFailsTheNextChangeAndNothingBefore() {
    Memtables tables =
        new Memtables(
            Jobs.withoutNode(),
            SMALL,
            table -> {
              throw new RocksDBException("No space left on device");
            });
    tables.write(numbered(1));
    assertThat(tables.get(bytes("a"))).isEqualTo(bytes("00000001"));
    assertThatThrownBy(tables::flush)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("No space left on device");
    assertThatThrownBy(() -> tables.write(numbered(2))).isInstanceOf(StoreException.class);
    assertThat(text(tables.get(bytes("a")))).isEqualTo("00000001");
    tables.end();
  }

  private static @Nullable String text(byte @Nullable [] bytes) {
    return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void aKeyIsNotMistakenForAnotherWithTheSameHash() {
    Memtable table = new Memtable(SMALL);
    table.add(numbered(0));
    int hash = Memtable.hashOf(bytes("a"));

    assertThat(table.find(bytes("a"), hash, table.end())).isNotEqualTo(Memtable.NONE);
    assertThat(table.find(bytes("other"), hash, table.end())).isEqualTo(Memtable.NONE);
  }

  @Test
  void aCursorOutlastsTheWritingOfItsMemtable() {
    try (RocksStore store = new RocksStore(directory, SMALL)) {
      Batch rows = new Batch();
      IntStream.range(100, 1_000).forEach(i -> rows.put(bytes("k" + i), bytes("v")));
      store.write(rows);
      try (Store snapshot = store.snapshot();
          Store.Cursor cursor = snapshot.scan(bytes("k"), bytes("l"), Direction.ASCENDING)) {
        for (int i = 100; i < 105; i++) {
          Batch batch = new Batch();
          batch.put(bytes("a"), new byte[SMALL / 2]);
          store.write(batch);
          store.flush();
          assertThat(text(cursor.key())).isEqualTo("k" + i);
          cursor.next();
        }
        assertThat(text(snapshot.get(bytes("k999")))).isEqualTo("v");
      }
    }
  }

  @Test
  void keysOfOneHashCodeSpreadOverTheIndex() {
    long hashes =
        IntStream.range(1_024, 2_048)
            .mapToObj(i -> Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB"))
            .mapToInt(key -> Memtable.hashOf(key.getBytes(StandardCharsets.UTF_8)))
            .distinct()
            .count();

    assertThat(hashes).isGreaterThan(1_000);
  }
}
