package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.KeyValue;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KeyTreeTest {
  @Test
  void itAgreesWithASortedMapAndSoDoItsDifferences() {
    Random random = new Random(1);
    TreeMap<Integer, KeyValue> model = new TreeMap<>();
    KeyTree tree = KeyTree.EMPTY;
    for (int round = 0; round < 500; round++) {
      TreeMap<Integer, KeyValue> earlier = new TreeMap<>(model);
      KeyTree before = tree;
      for (int steps = random.nextInt(1 << random.nextInt(8)); steps > 0; steps--) {
        int key = random.nextInt(256);
        if (random.nextBoolean()) {
          model.put(key, pair(key, random.nextInt(2)));
          tree = tree.with(Objects.requireNonNull(model.get(key)));
        } else {
          model.remove(key);
          tree = tree.without(key(key));
        }
        assertThat(tree.get(key(key))).isEqualTo(model.get(key));
      }
      TreeSet<Integer> changed = new TreeSet<>(model.keySet());
      changed.addAll(earlier.keySet());
      changed.removeIf(key -> Objects.equals(earlier.get(key), model.get(key)));

      assertThat(tree).containsExactlyElementsOf(model.values());
      assertThat(tree.size()).isEqualTo(model.size());
      assertThat(tree.bytes()).isEqualTo(258L * model.size());
      assertThat(tree.height()).as("the most for an AVL tree of 256").isLessThanOrEqualTo(11);
      assertThat(tree.since(before))
          .isEqualTo(
              changed.stream()
                  .map(key -> new KeyTree.Difference(key(key), earlier.get(key), model.get(key)))
                  .toList());
    }
  }

  @Test
  void keysInOrderKeepItShallow() {
    KeyTree rising = KeyTree.EMPTY;
    KeyTree falling = KeyTree.EMPTY;
    for (int key = 1; key < 1 << 12; key++) {
      rising = rising.with(pair(key, 1));
      falling = falling.with(pair(-key, 1));
    }
    assertThat(List.of(rising.height(), falling.height())).containsOnly(12);
  }

  private static KeyValue pair(int key, int version) {
    return KeyValue.newBuilder().setKey(key(key)).setVersion(version).build();
  }

  private static ByteString key(int number) {
    return ByteString.copyFrom(new byte[] {(byte) (number >> 8), (byte) number});
  }
}
