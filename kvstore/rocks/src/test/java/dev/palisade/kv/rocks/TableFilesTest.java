package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every row of a memtable reaches the files. */
class TableFilesTest {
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
  void noRowIsLostBetweenTwoChunks() {
    Batch batch = new Batch();
    for (int i = 1; i <= 100; i++) {
      batch.put(filled(2, i), filled(10_000, i));
    }

    try (RocksStore store = reopenedAfter(batch)) {
      for (int i = 1; i <= 100; i++) {
        assertThat(store.get(filled(2, i))).as("row %d", i).isEqualTo(filled(10_000, i));
      }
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
