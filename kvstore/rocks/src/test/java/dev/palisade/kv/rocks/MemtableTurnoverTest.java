package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.jobs.Jobs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When a memtable is full, and when its memory may be used again. */
@Timeout(60)
class MemtableTurnoverTest {
  private static final int TABLE_BYTES = 1 << 10;
  private static final byte[] KEY = {1};

  /** The header of an entry, and the key. */
  private static final int OVERHEAD = 17;

  private final List<Memtable> written = new CopyOnWriteArrayList<>();
  private final Memtables tables = new Memtables(Jobs.withoutNode(), TABLE_BYTES, written::add);

  @AfterEach
  void end() {
    tables.end();
  }

  @Test
  void aTableThatStopsGrowingIsWrittenBeforeItIsFull() throws Exception {
    CompletableFuture<Integer> early = new CompletableFuture<>();
    Memtables roomy =
        new Memtables(
            Jobs.withoutNode(),
            2 * Memtables.WORTH_A_FILE_BYTES,
            table -> early.complete(table.usedBytes()));
    Batch batch = new Batch();
    batch.put(new byte[] {1}, new byte[Memtables.WORTH_A_FILE_BYTES]);
    try {
      roomy.write(batch);

      assertThat(early.get(1, TimeUnit.MINUTES)).isEqualTo(Memtable.bytesOf(batch));
    } finally {
      roomy.end();
    }
  }

  @Test
  @Tag("long")
  void aTableGrowsWithItsUseAndAQuietStoreGivesThatMemoryUp() {
    Memtables roomy = new Memtables(Jobs.withoutNode(), 64 << 20, written::add);
    try {
      roomy.write(batchOf(1, 100));
      try (Memtables.View early = roomy.view()) {
        roomy.write(batchOf(1, 30 << 20));
        assertThat(early.get(KEY)).hasSize(100);
      }
      roomy.flush();
      // The large table is the spare one now. Only a quiet look writes the next one.
      roomy.write(batchOf(2, Memtables.WORTH_A_FILE_BYTES));
      Awaitility.await().atMost(Duration.ofSeconds(50)).until(() -> written.size() == 2);
      roomy.write(batchOf(3, 100));
      roomy.flush();

      assertThat(written.getFirst().allocatedBytes()).isEqualTo(64 << 20);
      assertThat(written.getLast().allocatedBytes()).isLessThan(1 << 20);
    } finally {
      roomy.end();
    }
  }

  private static Batch batchOf(int key, int valueBytes) {
    Batch batch = new Batch();
    batch.put(new byte[] {(byte) key}, new byte[valueBytes]);
    return batch;
  }

  @Test
  void aSmallDiskKeepsTablesSmall() {
    assertThat(Memtables.tableBytesOn(1L << 30, 64 << 20)).isEqualTo(12 << 20);
    assertThat(Memtables.tableBytesOn(8L << 30, 64 << 20)).isEqualTo(32 << 20);
    assertThat(Memtables.tableBytesOn(1L << 40, 64 << 20)).isEqualTo(64 << 20);
  }

  @Test
  void aTableIsFilledToItsLastByte() {
    write(100);
    write(TABLE_BYTES - 100);
    assertThat(tables.bytes()).isEqualTo(TABLE_BYTES);
    write(100);

    tables.flush();

    assertThat(written).hasSize(2);
    assertThat(tables.bytes()).isZero();
    assertThat(tables.get(KEY)).as("the files decide").isNull();
  }

  @Test
  void aLargeBatchGetsATableOfItsOwnAndAnEmptyTableIsNeverWritten() {
    tables.flush();
    writeAndFlush(3 * TABLE_BYTES);
    writeAndFlush(100);
    writeAndFlush(100);

    assertThat(written)
        .extracting(Memtable::capacity)
        .containsExactly(3 * TABLE_BYTES, TABLE_BYTES, TABLE_BYTES);
  }

  @Test
  void twoTablesTakeTurnsAndBeginEmptyEachTime() {
    for (int i = 0; i < 4; i++) {
      write(100);
      assertThat(tables.get(KEY)).isNotNull();
      tables.flush();
      assertThat(tables.get(KEY)).isNull();
    }

    assertThat(written.subList(2, 4)).isEqualTo(written.subList(0, 2));
  }

  @Test
  void aViewKeepsItsRowsWhileTablesComeAndGo() {
    write(100);
    try (Memtables.View view = tables.view()) {
      assertThat(view.fitsFiles()).isTrue();

      for (int i = 0; i < 4; i++) {
        writeAndFlush(200);
      }

      assertThat(view.fitsFiles()).isFalse();
      assertThat(view.get(KEY)).hasSize(100 - OVERHEAD);
    }
  }

  @Test
  void aViewThatIsClosedFreesItsTable() {
    write(100);
    tables.view().close();

    for (int i = 0; i < 3; i++) {
      writeAndFlush(100);
    }

    assertThat(written.get(2)).isSameAs(written.get(0));
  }

  @Test
  void anInterruptedFlushStillWaitsAndKeepsTheInterruption() {
    write(100);
    Thread.currentThread().interrupt();

    tables.flush();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(written).hasSize(1);
  }

  @Test
  void afterTheEndNothingIsWrittenAndNoFlushClaimsOtherwise() {
    write(100);

    tables.end();

    assertThatThrownBy(() -> write(100))
        .isInstanceOf(StoreException.class)
        .hasMessage("the store is closed");
    assertThatThrownBy(tables::flush).hasMessage("the store is closed");
    assertThat(written).isEmpty();
  }

  private void writeAndFlush(int bytes) {
    write(bytes);
    tables.flush();
  }

  /** Writes a batch that takes this much room. */
  private void write(int bytes) {
    Batch batch = new Batch();
    batch.put(KEY, new byte[bytes - OVERHEAD]);
    tables.write(batch);
  }
}
