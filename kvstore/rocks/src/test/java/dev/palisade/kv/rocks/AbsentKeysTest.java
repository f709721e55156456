package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.LargeBatch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AbsentKeysTest {
  private final MemoryStore store = new MemoryStore();
  private final ArrayDeque<Runnable> builds = new ArrayDeque<>();

  @Test
  void itHasTheKeysFromBeforeDuringAndAfterItsScanAndFewOthers() {
    Store before = store.snapshot();
    before.write(puts(0, 1_000));
    AbsentKeys absent = new AbsentKeys(() -> before, 3_000, builds::add);
    miss(absent);
    absent.written(puts(1_000, 2_000));
    assertThat(absentAmong(absent, 0, 4_000)).as("before the scan has ended").isZero();

    builds.remove().run();
    absent.written(puts(2_000, 3_000));
    assertThat(absentAmong(absent, 0, 3_000)).isZero();
    assertThat(absentAmong(absent, 3_000, 13_000)).isGreaterThan(9_600);
    assertThat(absent.isAbsent(Layout.key(Layout.FENCES, 1))).as("of another table").isFalse();
  }

  @Test
  void oneThatDeletedKeysHaveWornOutIsBuiltAgain() {
    AbsentKeys absent = new AbsentKeys(store::snapshot, 64, Runnable::run);
    miss(absent);
    absent.written(puts(0, 5_000));
    assertThat(absentAmong(absent, 0, 100)).isZero();

    miss(absent);
    assertThat(absentAmong(absent, 0, 100)).isEqualTo(100);
  }

  @Test
  void aScanThatFailsProvesNothing() {
    AbsentKeys absent =
        new AbsentKeys(
            () -> {
              throw new StoreException("the disk fails", null);
            },
            64,
            Runnable::run);
    miss(absent);
    assertThat(absentAmong(absent, 0, 100)).isZero();
  }

  @Test
  void aStoreFindsTheKeysOfOrdinaryAndOfLargeBatches(@TempDir Path folder) {
    try (RocksStore rocks = new RocksStore(folder)) {
      rocks.getAll(
          LongStream.range(0, AbsentKeys.FIRST_MISSES).mapToObj(AbsentKeysTest::key).toList());
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> rocks.absentKeys().isAbsent(key(0)));

      rocks.write(puts(0, 1));
      rocks.flush();
      assertThat(rocks.get(key(0))).isNotNull();

      LargeBatch large = rocks.largeBatch();
      large.add(puts(1, 2));
      large.commit(() -> {});
      assertThat(rocks.getAll(List.of(key(0), key(1)))).doesNotContainNull();
    }
  }

  private static void miss(AbsentKeys absent) {
    LongStream.range(0, AbsentKeys.FIRST_MISSES).forEach(_ -> absent.missed(key(-1)));
  }

  private static long absentAmong(AbsentKeys absent, long from, long toExclusive) {
    return LongStream.range(from, toExclusive).filter(each -> absent.isAbsent(key(each))).count();
  }

  private static Batch puts(long from, long toExclusive) {
    Batch batch = new Batch();
    LongStream.range(from, toExclusive).forEach(each -> batch.put(key(each), new byte[1]));
    return batch;
  }

  private static byte[] key(long number) {
    return Layout.key(Layout.LATEST, number);
  }
}
