package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.keys.Version.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HeadsTest {
  private static Version version(String key, long revision) {
    return new Version(
        bytes(key), bytes("value"), 5, revision, 0, revision, 1, 0, 0, new Digest(revision, 0));
  }

  @Test
  void theNewestVersionIsRememberedWithoutItsValue() {
    LatestVersionCache heads = new LatestVersionCache(10_000);
    heads.put(version("a", 1));
    heads.put(version("a", 2));

    assertThat(heads.get(bytes("a")))
        .extracting("modRevision", "digest", "value")
        .containsExactly(2L, new Digest(2, 0), null);
    assertThat(heads.get(bytes("b"))).isNull();
  }

  @Test
  void beyondItsBytesTheKeysUsedLongestAgoAreForgotten() {
    LatestVersionCache heads = new LatestVersionCache(4 * (71 + 1));
    for (String key : new String[] {"a", "b", "c", "d"}) {
      heads.put(version(key, 1));
    }
    heads.get(bytes("a"));

    heads.put(version("e", 1));

    assertThat(heads.get(bytes("b"))).isNull();
    assertThat(heads.get(bytes("a"))).isNotNull();
    assertThat(heads.get(bytes("e"))).isNotNull();
  }

  @Test
  void aKeyThatDoesNotFitIsNotRemembered() {
    LatestVersionCache heads = new LatestVersionCache(100);

    heads.put(version("k".repeat(101), 1));

    assertThat(heads.get(bytes("k".repeat(101)))).isNull();
  }

  /** Compares the cache with a map of everything put: what it still has must be right. */
  @Test
  void whatIsKnownIsWhatWasPutLast() {
    for (long seed = 0; seed < 50; seed++) {
      Random random = new Random(seed);
      LatestVersionCache heads = new LatestVersionCache(100 + random.nextInt(20_000));
      Map<String, Long> last = new HashMap<>();
      int known = 0;
      for (long step = 1; step <= 5_000; step++) {
        String key = "k".repeat(random.nextInt(40)) + random.nextInt(300);
        Version head = heads.get(bytes(key));
        assertThat(heads.knows(bytes(key))).isEqualTo(head != null);
        if (head != null) {
          known++;
          assertThat(head.modRevision()).as("seed %d, key %s", seed, key).isEqualTo(last.get(key));
        }
        if (random.nextBoolean()) {
          heads.put(version(key, step));
          last.put(key, step);
        }
      }
      assertThat(known).isPositive();
    }
  }

  @Test
  void fewKeysOfOneHashCodeAreKeptAndNoneIsStale() {
    Random random = new Random(1);
    LatestVersionCache heads = new LatestVersionCache(200_000);
    Map<String, Long> last = new HashMap<>();
    for (long step = 1; step <= 50_000; step++) {
      String colliding =
          Integer.toBinaryString(1_024 + random.nextInt(1_024))
              .replace("0", "Aa")
              .replace("1", "BB");
      String key = random.nextBoolean() ? colliding : "k" + random.nextInt(5_000);
      Version head = heads.get(bytes(key));
      assertThat(head == null || head.modRevision() == last.get(key)).as(key).isTrue();
      heads.put(version(key, step));
      last.put(key, step);
    }

    assertThat(last.keySet())
        .filteredOn(key -> key.startsWith("BB") && heads.knows(bytes(key)))
        .hasSizeBetween(1, 64);
  }
}
