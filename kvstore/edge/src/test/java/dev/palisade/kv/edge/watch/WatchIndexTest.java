package dev.palisade.kv.edge.watch;

import static com.google.protobuf.ByteString.copyFrom;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.state.ChangeReader.Wish;
import dev.palisade.proto.kv.WatchStart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The interval tree finds what a search through a list finds. Keys have one byte. */
class WatchIndexTest {
  private static final int KEYS = 40;

  private record Listed(Watch watch, int from, int toExclusive, Wish wish) {}

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(ints = {1, 2, 3})
  void whileWatchesComeAndGoEachKeyFindsItsOwn(int seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    WatchStream stream = new TestWatcher(OneNode.leading()).stream;
    WatchIndex index = new WatchIndex(seed);
    List<Listed> list = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      if (random.nextInt(30) < list.size()) {
        index.remove(list.remove(random.nextInt(list.size())).watch);
      } else {
        list.add(anyWatch(random, stream));
        index.add(list.getLast().watch);
      }

      assertThat(index.watches())
          .containsExactlyInAnyOrderElementsOf(list.stream().map(Listed::watch).toList());
      for (int key = 1; key <= KEYS; key++) {
        assertThat(index.wanted().of(bytes(key))).isEqualTo(wishFor(key, list));
      }
    }
  }

  private static Listed anyWatch(SplittableRandom random, WatchStream stream) {
    int from = random.nextInt(1, KEYS);
    int toExclusive = from + random.nextInt(1, random.nextInt(5) == 0 ? KEYS : 3);
    boolean previous = random.nextInt(4) == 0;
    WatchStart start =
        WatchStart.newBuilder()
            .setKey(copyFrom(bytes(from)))
            .setRangeEnd(copyFrom(bytes(toExclusive)))
            .setPrevious(previous)
            .build();
    Wish wish = previous ? Wish.CHANGE_AND_PREVIOUS : Wish.CHANGE;
    return new Listed(WireWatches.watch(start, stream), from, toExclusive, wish);
  }

  private static Wish wishFor(int key, List<Listed> list) {
    return list.stream()
        .filter(each -> each.from <= key && key < each.toExclusive)
        .map(Listed::wish)
        .max(Wish::compareTo)
        .orElse(Wish.NOTHING);
  }

  private static byte[] bytes(int key) {
    return new byte[] {(byte) key};
  }
}
