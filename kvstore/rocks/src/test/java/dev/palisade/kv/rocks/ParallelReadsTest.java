package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.Store;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ParallelReadsTest {
  private static final int THREADS = 1 + ParallelReads.HELPERS;
  private static final List<Integer> ITEMS =
      IntStream.range(0, THREADS * ParallelReads.LEAST_ITEMS + 3).boxed().toList();

  @Test
  void theCallerReadsAllIfNoHelperComes() {
    ParallelReads reads = new ParallelReads(_ -> {});
    for (int size = 0; size <= ITEMS.size(); size++) {
      assertThat(reads.run(ITEMS.subList(0, size), part -> part)).isEqualTo(ITEMS.subList(0, size));
    }
  }

  @Test
  void aFailureKeepsItsKindAndWaitsForTheOtherParts() {
    Thread caller = Thread.currentThread();
    StateDamagedException damage = new StateDamagedException("a flipped bit", null);
    Phaser allRun = new Phaser(THREADS);
    AtomicBoolean hasFailed = new AtomicBoolean();
    AtomicInteger ended = new AtomicInteger();

    assertThatThrownBy(
            () ->
                new ParallelReads()
                    .run(
                        ITEMS,
                        part -> {
                          allRun.arriveAndAwaitAdvance();
                          if (Thread.currentThread().equals(caller)) {
                            hasFailed.set(true);
                            throw damage;
                          }
                          while (caller.isAlive()
                              && !(hasFailed.get() && caller.getState() == Thread.State.WAITING)) {
                            Thread.onSpinWait();
                          }
                          ended.incrementAndGet();
                          return part;
                        }))
        .isSameAs(damage);

    assertThat(ended).hasValue(ParallelReads.HELPERS);
  }

  @Test
  void allThreadsSeeTheMomentOfAnIdleSnapshot(@TempDir Path folder) {
    try (RocksStore store = new RocksStore(folder)) {
      store.allowBlobFiles();
      write(store, 0);
      try (Store then = store.snapshot()) {
        then.idle();
        write(store, 1);
        store.flush();
        Phaser allRun = new Phaser(THREADS);

        List<byte[]> values =
            then.inParts(
                ITEMS,
                part -> {
                  allRun.arriveAndAwaitAdvance();
                  return part.stream().map(item -> then.get(keyOf(item))).toList();
                });

        assertThat(values)
            .containsExactlyElementsOf(ITEMS.stream().map(ParallelReadsTest::valueOf).toList());
      }
    }
  }

  private static void write(Store store, int shift) {
    Batch batch = new Batch();
    ITEMS.forEach(item -> batch.put(keyOf(item), valueOf(item + shift)));
    store.write(batch);
  }

  private static byte[] keyOf(int item) {
    return new byte[] {3, (byte) item};
  }

  private static byte[] valueOf(int item) {
    return Arrays.copyOf(keyOf(item), RocksOptions.LEAST_BLOB_BYTES);
  }
}
