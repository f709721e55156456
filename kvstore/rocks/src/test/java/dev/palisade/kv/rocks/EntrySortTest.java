package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntrySortTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 9, 200, 5_000})
  void keysThatDifferLateOrOnlyInLengthAreSortedAndTheNewestValueWins(int changes) {
    Random random = new Random(changes);
    TreeMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
    Batch batch = new Batch();
    for (int i = 0; i < changes; i++) {
      byte[] key = new byte[1 + random.nextInt(60)];
      for (int at = 1; at < key.length; at += 9) {
        key[at] = (byte) -random.nextInt(2);
      }
      byte[] value = {(byte) (i >> 8), (byte) i};
      batch.put(key, value);
      expected.put(key, value);
    }
    Memtable table = new Memtable(1 << 20);

    table.add(batch);

    assertThat(Arrays.stream(table.allSorted(0)).mapToObj(table::value).toArray())
        .isEqualTo(expected.values().toArray());
  }
}
