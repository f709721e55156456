package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.ForeignState;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.PieceWriter;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.StateSizes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValueCacheTest {
  @ParameterizedTest
  @ValueSource(ints = {117, 1_000, 16_384})
  void aValueIsRightOrAbsentWhileTheRingTurns(int bytes) {
    ValueCache cache = new ValueCache(bytes);
    Random random = new Random(bytes);
    int hits = 0;
    for (int i = 0; i < 20_000; i++) {
      int revision = 1 + random.nextInt(200);
      int sub = random.nextInt(3);
      Random ofVersion = new Random(1_000_003L * revision + sub);
      byte[] value = new byte[ofVersion.nextInt(101)];
      ofVersion.nextBytes(value);
      Version version = version(revision, sub, value);

      if (cache.get(version) == null) {
        cache.put(version, value);
      } else {
        hits++;
      }

      assertThat(cache.get(version)).isEqualTo(value);
    }
    assertThat(hits).isBetween(1, 15_000);
  }

  @Test
  void theRingGrowsForValuesThatAreReadAgainAndForNoOthers() {
    ValueCache cache = new ValueCache(64 << 20);

    assertThat(hitsOfReading(cache, 1, 20_000)).isZero();
    assertThat(hitsOfReading(cache, 10_000, 18_000)).as("it has kept only 1 MiB").isZero();
    assertThat(hitsOfReading(cache, 10_000, 18_000)).isGreaterThan(7_000);
    assertThat(hitsOfReading(cache, 10_000, 18_000)).isEqualTo(8_000);
  }

  private static int hitsOfReading(ValueCache cache, int from, int toExclusive) {
    int hits = 0;
    for (int revision = from; revision < toExclusive; revision++) {
      byte[] value = ByteBuffer.allocate(1_000).putInt(revision).array();
      Version version = version(revision, 0, value);
      if (cache.get(version) == null) {
        cache.put(version, value);
      } else {
        hits++;
      }
      assertThat(cache.get(version)).isEqualTo(value);
    }
    return hits;
  }

  @Test
  void aValueThatLooksLikeAnOverwrittenEntryIsNotTakenForIt() {
    ValueCache cache = new ValueCache(256);
    byte[] honest = {1};
    cache.put(version(1, 0, new byte[0]), new byte[0]);
    cache.put(version(2, 0, honest), honest);
    byte[] forged = new byte[235];
    ByteBuffer.wrap(forged).putLong(2).putInt(0).putInt(1).put((byte) 1);

    cache.put(version(3, 0, forged), forged);

    assertThat(cache.get(version(2, 0, honest))).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1 << 20})
  void aLongValueIsNotKept(int bytes) {
    ValueCache cache = new ValueCache(bytes);
    byte[] value = new byte[ValueCache.LONGEST_VALUE_BYTES + 1];

    cache.put(version(1, 0, value), value);

    assertThat(cache.get(version(1, 0, value))).isNull();
  }

  @Test
  void importedKeysOfOneRevisionKeepTheirOwnValues() {
    MemoryStore store = new MemoryStore();
    ForeignState imported = new ForeignState(store, 7, 7);
    List<String> keys = List.of("a", "b", "ab");
    keys.forEach(
        key ->
            imported.add(
                new Version(
                    bytes(key),
                    bytes("b" + key),
                    1 + key.length(),
                    7,
                    0,
                    7,
                    1,
                    7,
                    0,
                    Version.Digest.NONE)));
    imported.finish();
    StateHash hash = new StateHash(0, 0);
    Keyspace keyspace =
        new Keyspace(
            store,
            hash,
            new RevisionLog(hash),
            new StateSizes(1 << 20, 63, 1),
            new PieceWriter(store, 1, () -> false));

    for (String key : List.of("a", "b", "a", "ab", "a", "a")) {
      assertThat(keyspace.valueOf(requireNonNull(keyspace.find(bytes(key)))))
          .asString()
          .isEqualTo("b" + key);
    }
  }

  private static Version version(long revision, int sub, byte[] value) {
    return new Version(
        new byte[] {1}, null, value.length, revision, sub, 1, 1, 0, 0, Version.Digest.NONE);
  }
}
