package dev.palisade.kv.edge.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchLimitsTest {
  private final OneNode node =
      OneNode.leading(
          OneNode.SETTINGS.with(
              ClientLimits.STANDARD.with(new ClientLimits.Watches(10_000, 1 << 20))));
  private long lastId;

  WatchLimitsTest() throws IOException {}

  /** Opens another stream on this connection, and starts watches of keys with this prefix. */
  private WatchStream watch(TestWatcher client, int count, String prefix) throws IOException {
    WatchStream stream = node.edge.watch(client, Proof.NOTHING, client);
    for (int i = 0; i < count; i++) {
      lastId++;
      stream.take(
          WatchRequest.newBuilder().addStart(TestWatcher.key(lastId, prefix + lastId, 0)).build());
    }
    node.settle();
    return stream;
  }

  private long open() throws IOException {
    node.pass(2_000); // The figure is not renewed in every turn.
    return node.edge.figures().watching().open();
  }

  private static List<String> refusals(TestWatcher client) {
    return client.items.stream()
        .filter(WatchItem::hasEnded)
        .map(item -> item.getEnded().getMessage())
        .toList();
  }

  @Test
  void oneStreamMayHaveFourFifthsOfWhatOtherConnectionsLeave() throws IOException {
    for (long expected : List.of(8_000L, 9_600L, 9_920L, 9_984L, 9_997L)) {
      TestWatcher client = new TestWatcher(node);
      watch(client, (int) (expected - open()) + 1, "k");
      assertThat(refusals(client)).singleElement().asString().startsWith("this connection has");
      assertThat(open()).isEqualTo(expected);
    }
    TestWatcher last = new TestWatcher(node);
    watch(last, 4, "k");

    assertThat(refusals(last)).singleElement().asString().startsWith("this node has 10,000");
    assertThat(last.items.getFirst().getEnded().getCode()).isEqualTo(ErrorCode.OVERLOADED);
  }

  @Test
  void watchesOfLongKeysReachALimitInBytes() throws IOException {
    TestWatcher client = new TestWatcher(node);
    for (int i = 0; i < 6; i++) {
      client = new TestWatcher(node);
      watch(client, 1_100, "k".repeat(1_000));
    }
    assertThat(refusals(client)).isNotEmpty().allMatch(why -> why.contains("bytes of keys"));
    assertThat(open()).isBetween(500L, 1_048L);
  }

  @Test
  void aConnectionLeavesBytesOfKeysToOthersAndGetsItsOwnBack() throws IOException {
    TestWatcher greedy = new TestWatcher(node);
    TestWatcher other = new TestWatcher(node);
    WatchStream full = watch(greedy, 2_400, "k".repeat(250));
    watch(other, 100, "k".repeat(250));
    assertThat(refusals(greedy))
        .isNotEmpty()
        .allMatch(why -> why.startsWith("this connection has its share"));
    assertThat(refusals(other)).isEmpty();

    full.end();
    greedy.items.clear();
    watch(greedy, 1_000, "k".repeat(250));

    assertThat(refusals(greedy)).isEmpty();
  }
}
