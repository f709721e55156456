package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class BlobFilesTest {
  private static final int VALUE_BYTES = 100_000;
  private static final byte[] FROM = {1};
  private static final byte[] TO = {2};

  @TempDir Path folder;

  @Test
  void theyAppearOnlyAtTheirFeatureLevelAndOlderValuesMoveIntoThem() throws Exception {
    try (Replica replica = new Replica(folder)) {
      Entries.change(replica.state, Entries.INITIAL.atFeatureLevel(FeatureLevel.BLOB_FILES - 1));
      Entries.put(replica.state, 200);
      replica.kept.reclaimSpace();
      replica.kept.take(Entries.INITIAL);
      assertThat(blobBytesIn(folder.resolve("db-1"))).isZero();

      Entries.change(replica.state, Entries.INITIAL.atFeatureLevel(FeatureLevel.BLOB_FILES));
      Entries.put(replica.state, 1);
      replica.kept.reclaimSpace();
      replica.kept.take(Entries.INITIAL);
      assertThat(blobBytesIn(folder.resolve("db-1"))).isGreaterThan(200_000);
      assertThat(replica.kept.size().bytes()).isGreaterThan(200_000);
      assertThat(replica.recomputedHash()).isEqualTo(replica.hash());
    }
  }

  @Test
  void aSnapshotCarriesThemToAnotherReplica() throws Exception {
    try (Replica leader = new Replica(folder.resolve("leader"));
        Replica follower = new Replica(folder.resolve("follower"))) {
      Entries.change(leader.state, Entries.INITIAL.atFeatureLevel(FeatureLevel.BLOB_FILES));
      Entries.put(leader.state, 1_200);
      Snapshot taken = leader.kept.take(Entries.INITIAL);

      assertThat(follower.fetch(taken, leader, Long.MAX_VALUE)).isTrue();
      follower.state.restore(taken);
      assertThat(blobBytesIn(folder.resolve("follower/db-2"))).isGreaterThan(1_200_000);
      assertThat(follower.recomputedHash()).isEqualTo(leader.hash());
    }
  }

  @Test
  void everyFlippedBitAndEveryCutIsDamage() throws Exception {
    Path blob = oneValue();
    byte[] whole = Files.readAllBytes(blob);
    assertThat(BlobFiles.verify(blob)).isEqualTo(1);
    for (int bit = 0; bit < 8 * whole.length; bit++) {
      byte[] flipped = whole.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(blob, flipped);
      assertThatThrownBy(() -> BlobFiles.verify(blob), "bit %d", bit)
          .isInstanceOf(StateDamagedException.class);
    }
    for (int length = 0; length < whole.length; length++) {
      Files.write(blob, Arrays.copyOf(whole, length));
      assertThatThrownBy(() -> BlobFiles.verify(blob), "length %d", length)
          .isInstanceOf(StateDamagedException.class);
    }
    assertThat(StateInspection.database(folder, false).problems())
        .anyMatch(each -> each.contains(".blob does not match"));
  }

  /**
   * RocksDB ignores some bytes of the header. Any other error would be taken for a failing disk.
   */
  @Test
  @Tag("long")
  void aReadOfADamagedOneIsRightOrReportsDamage() throws Exception {
    Path blob = oneValue();
    byte[] whole = Files.readAllBytes(blob);
    for (int bit = 0; bit < 8 * whole.length; bit += bit < 128 ? 1 : 9) {
      byte[] flipped = whole.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(blob, flipped);
      assertThat(read()).as("bit %d", bit).isIn("right", "damage");
    }
    Files.write(blob, Arrays.copyOf(whole, whole.length - 1));
    assertThat(read()).isEqualTo("damage");
    Files.delete(blob);
    assertThat(read()).isEqualTo("damage");
  }

  private String read() {
    try (RocksStore store = RocksStore.view(folder)) {
      return Arrays.equals(
              store.getAll(List.of(FROM)).getFirst(), new byte[RocksOptions.LEAST_BLOB_BYTES])
          ? "right"
          : "wrong";
    } catch (StateDamagedException e) {
      return "damage";
    } catch (StoreException e) {
      return e.toString();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void skimmingReadsNoneOfThem() throws Exception {
    Files.write(oneValue(), new byte[1]);
    try (RocksStore store = new RocksStore(folder);
        Store snapshot = store.snapshot()) {
      for (Store.Direction direction : Store.Direction.values()) {
        try (Store.Cursor rows = snapshot.skim(FROM, TO, direction)) {
          assertThat(rows.key()).isEqualTo(FROM);
          assertThat(rows.value()).isEmpty();
        }
      }
      assertThatThrownBy(() -> snapshot.get(FROM)).isInstanceOf(StateDamagedException.class);
    }
  }

  @Test
  @Tag("long")
  void valuesMoveOnlyOnceAQuarterIsDropped() throws Exception {
    try (RocksStore store = filled(1_000)) {
      List<Path> first = blobsIn(folder);
      drop(store, 1_000, row -> row % 5 == 0);
      assertThat(store.collectGarbage()).isFalse();
      assertThat(blobsIn(folder)).isEqualTo(first);

      drop(store, 1_000, row -> row % 5 < 4);
      assertThat(store.collectGarbage()).isTrue();
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !store.collectGarbage() && store.figures().fileBytes() < 210 * VALUE_BYTES);
      for (int row = 0; row < 1_000; row++) {
        assertThat(store.get(key(row))).isEqualTo(row % 5 < 4 ? null : value(row));
      }
    }
  }

  @Test
  @Tag("long")
  void aFullDiskIsFreedOfLittleGarbageTooAFewFilesAtATime() throws Exception {
    try (RocksStore store = filled(400)) {
      drop(store, 400, row -> row % 10 == 0);
      reclaimWith(store, 20 * VALUE_BYTES);
      assertThat(store.figures().fileBytes())
          .as("no file has room")
          .isGreaterThan(400 * VALUE_BYTES);

      store.reclaim().wish();
      store.reclaim().round(() -> 20 * VALUE_BYTES);
      assertThat(store.reclaim().isUnderWay())
          .as("until the next snapshot has freed room")
          .isTrue();

      reclaimWith(store, 160 * VALUE_BYTES);
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> store.figures().fileBytes() < 369 * VALUE_BYTES);
      assertThat(store.get(key(1))).isEqualTo(value(1));
    }
  }

  @Test
  @Tag("long")
  void manyShortOnesAreJoined() throws Exception {
    int rows = BlobGarbage.FEW_FILES + 20;
    try (RocksStore store = new RocksStore(folder)) {
      store.allowBlobFiles();
      for (int row = 0; row < rows; row++) {
        Batch batch = new Batch();
        batch.put(FROM, new byte[1]);
        batch.put(key(row), new byte[2_000]);
        store.write(batch);
        store.flush();
      }
      assertThat(blobsIn(folder)).hasSize(rows);

      reclaimWith(store, 1 << 20);
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> blobsIn(folder).size() < 10);
      assertThat(store.get(key(0))).hasSize(2_000);
    }
  }

  private static void reclaimWith(RocksStore store, long freeBytes) {
    store.reclaim().wish();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> {
              store.reclaim().round(() -> freeBytes);
              return !store.reclaim().isUnderWay();
            });
  }

  /** Deletes rows, and merges the tables with too little room to move values. */
  private static void drop(RocksStore store, int rows, IntPredicate which) {
    Batch batch = new Batch();
    IntStream.range(0, rows).filter(which).forEach(row -> batch.delete(key(row)));
    store.write(batch);
    store.flush();
    reclaimWith(store, 20 * VALUE_BYTES);
  }

  private RocksStore filled(int rows) {
    RocksStore store = new RocksStore(folder, 51 * VALUE_BYTES);
    store.allowBlobFiles();
    for (int row = 0; row < rows; row++) {
      Batch batch = new Batch();
      batch.put(key(row), value(row));
      store.write(batch);
    }
    store.flush();
    return store;
  }

  private Path oneValue() throws IOException {
    try (RocksStore store = new RocksStore(folder)) {
      store.allowBlobFiles();
      Batch batch = new Batch();
      batch.put(FROM, new byte[RocksOptions.LEAST_BLOB_BYTES]);
      store.write(batch);
    }
    return blobsIn(folder).getFirst();
  }

  private static List<Path> blobsIn(Path database) throws IOException {
    return DurableFiles.names(database).stream()
        .filter(BlobFiles::isBlob)
        .map(database::resolve)
        .toList();
  }

  private static long blobBytesIn(Path database) throws IOException {
    return blobsIn(database).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  private static byte[] key(int row) {
    return new byte[] {1, (byte) row, (byte) (row >> 8)};
  }

  private static byte[] value(int row) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(row).nextBytes(value);
    return value;
  }
}
