package dev.palisade.kv.edge.watch;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.edge.TestClient.put;
import static dev.palisade.kv.edge.watch.TestWatcher.all;
import static dev.palisade.kv.edge.watch.TestWatcher.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.WatchEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Watches that ask for the versions that changes replace. The first put makes revision 2. */
class PreviousVersionsTest {
  /** A connection may hold 2 MiB. */
  private final OneNode node =
      OneNode.leading(
          new EdgeSettings(
              OneNode.SETTINGS.inFlight(),
              OneNode.SETTINGS.waiting(),
              8 << 20,
              500,
              0,
              0,
              false,
              ClientLimits.STANDARD));

  private final TestClient client = new TestClient(node);
  private final TestWatcher watcher = new TestWatcher(node);

  PreviousVersionsTest() throws IOException {}

  @Test
  void aWatchThatKeepsUpGetsThemWithoutAReadOfTheStore() throws IOException {
    client.send(put(1, "a", "1"));
    node.settle();
    watcher.start(all(1, 0).setPrevious(true));
    node.settle();

    client.send(put(2, "a", "2"), put(3, "a", "3"), delete("a", "b"));
    settleWithoutReader();

    assertThat(watcher.of(1))
        .containsExactly("started 3", "3: a=2 was 1", "4: a=3 was 2", "5: -a was 3");
  }

  @Test
  void largeValuesComeFromTheMemoryToo() throws IOException {
    watcher.start(all(1, 0).setPrevious(true));
    putLarge("a");
    client.send(put(1, "a", "y".repeat(600_000)));
    settleWithoutReader();

    assertThat(eventsOf(1, 3).getFirst().getPrevious().getValue().size()).isEqualTo(600_000);
  }

  @Test
  void aWatchReadsTheStoreForThoseThatWereNotKeptBeforeItsStart() throws IOException {
    watcher.start(key(1, "a", 0).setPrevious(true));
    node.settle();
    client.send(put(1, "b", "1"), put(2, "b", "2"));
    node.settle();

    watcher.start(key(2, "b", 2).setPrevious(true));
    settleWithoutReader();
    assertThat(watcher.of(2))
        .as("only those of a were kept")
        .containsExactly("started 2", "2: b=1");
    node.settle();

    assertThat(watcher.of(2)).containsExactly("started 2", "2: b=1", "3: b=2 was 1");
  }

  @Test
  void beyondAMebibyteTheyAreLeftOutUnlessTheWatchAsksForEveryOne() throws IOException {
    putLarge("a", "b", "c");
    TestWatcher other = new TestWatcher(node);
    other.start(all(1, 0).setPrevious(true));
    watcher.start(all(1, 0).setPrevious(true).setEveryPrevious(true));
    node.settle();

    client.send(delete("a", "z"));
    node.pass(50);

    assertThat(eventsOf(1, 5))
        .extracting(WatchEvent::hasPrevious)
        .containsExactly(true, true, true);
    assertThat(other.items.getLast().getRevision().getEventsList())
        .extracting(WatchEvent::getPreviousLeftOut)
        .containsExactly(false, false, true);
  }

  @Test
  void theStateKeepsThoseOfExactlyTheKeysThatWatchesAskFor() {
    SplittableRandom random = new SplittableRandom(1);
    PreviousKeys keys = new PreviousKeys(1);
    List<Interest> open = new ArrayList<>();
    for (int step = 0; step < 500; step++) {
      if (random.nextInt(8) < open.size()) {
        keys.remove(open.remove(random.nextInt(open.size())));
      } else {
        byte[] end = random.nextInt(8) == 0 ? null : new byte[] {(byte) random.nextInt(12)};
        KeyRange range = new KeyRange(new byte[] {(byte) random.nextInt(12)}, end);
        open.add(Interest.of(range, false, random.nextBoolean(), random.nextInt(4) > 0));
        keys.add(open.getLast());
      }
      Predicate<byte[]> copy = keys.copy();
      for (byte each = 0; each < 13; each++) {
        byte[] key = {each};
        assertThat(copy.test(key))
            .as("step %d, key %d", step, each)
            .isEqualTo(
                open.stream().anyMatch(i -> i.wantsPrevious() && Keys.contains(i.range(), key)));
      }
    }
  }

  private void putLarge(String... keys) throws IOException {
    node.settle();
    for (String key : keys) {
      client.send(put(1, key, "x".repeat(600_000)));
      node.settle();
    }
  }

  private void settleWithoutReader() throws IOException {
    for (int i = 0; i < 4; i++) {
      node.replicaTurn();
      node.finishWrites();
      node.clientsTurn();
    }
  }

  private List<WatchEvent> eventsOf(long watch, long revision) {
    return watcher.items.stream()
        .filter(item -> item.getWatch() == watch && item.getRevision().getRevision() == revision)
        .flatMap(item -> item.getRevision().getEventsList().stream())
        .toList();
  }

  private static Operation.Builder delete(String key, String end) {
    return Operation.newBuilder()
        .setId(9)
        .setDelete(
            DeleteRequest.newBuilder().setKey(copyFromUtf8(key)).setRangeEnd(copyFromUtf8(end)));
  }
}
