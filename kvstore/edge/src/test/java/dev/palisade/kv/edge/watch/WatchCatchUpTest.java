package dev.palisade.kv.edge.watch;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.edge.TestClient.put;
import static dev.palisade.kv.edge.watch.TestWatcher.all;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.WatchGrant;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchStart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Watches that fall behind get every change once, in order. The first put makes revision 2. */
class WatchCatchUpTest {
  private static final int KEYS = 8;

  /** A watch of the keys from {@code low} up to {@code high}, which is excluded. */
  private record Asked(TestWatcher watcher, long id, int low, int high, long from) {}

  private final OneNode node;
  private final TestClient client;

  /** The key that each revision changed, from revision 2 on. */
  private final List<Integer> changed = new ArrayList<>();

  private final List<Asked> running = new ArrayList<>();
  private long lastId;

  WatchCatchUpTest() throws IOException {
    node = OneNode.leading();
    client = new TestClient(node);
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Boolean.getBoolean("tests.full") ? 6 : 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void whereverWatchesStartAndHoweverTheirClientsReadTheyGetExactlyTheirChanges(int seed)
      throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    List<TestWatcher> watchers =
        List.of(new TestWatcher(node), new TestWatcher(node), new TestWatcher(node));
    for (int i = 0; i < 400; i++) {
      step(random, watchers.get(random.nextInt(watchers.size())));
    }

    running.forEach(asked -> grant(asked, 1 << 30));
    watchers.forEach(WatchCatchUpTest::resume);
    node.pass(1_200);

    assertThat(running).hasSizeGreaterThan(10).allSatisfy(this::assertComplete);
    for (TestWatcher watcher : watchers) {
      watcher.stream.end();
      assertThat(watcher.heldBytes()).isZero();
    }
  }

  private void step(SplittableRandom random, TestWatcher watcher) throws IOException {
    switch (random.nextInt(12)) {
      case 0, 1 -> start(random, watcher);
      case 2 -> watcher.takes = false;
      case 3 -> resume(watcher);
      case 4 -> node.pass(random.nextInt(8) == 0 ? 1_000 : 10);
      case 5 -> node.readerTurn();
      case 6 -> node.clientsTurn();
      case 7 -> {
        if (!running.isEmpty()) {
          grantOrStop(random, running.get(random.nextInt(running.size())));
        }
      }
      default -> {
        // Large values push older revisions out of the memory.
        write(random.nextInt(KEYS), random.nextInt(12) == 0 ? 300_000 : 1);
        node.replicaTurn();
        node.finishWrites();
      }
    }
  }

  private void start(SplittableRandom random, TestWatcher watcher) {
    int low = random.nextInt(KEYS);
    Asked asked =
        new Asked(
            watcher,
            ++lastId,
            low,
            random.nextInt(low, KEYS) + 1,
            random.nextLong(2, newest() + 4));
    running.add(asked);
    watcher.start(
        WatchStart.newBuilder()
            .setWatch(asked.id)
            .setKey(copyFromUtf8("k" + asked.low))
            .setRangeEnd(copyFromUtf8("k" + asked.high))
            .setFromRevision(asked.from)
            .setPrevious(random.nextInt(4) == 0)
            .setWindowBytes(random.nextInt(3) == 0 ? 100 : 0));
  }

  private void grantOrStop(SplittableRandom random, Asked asked) {
    if (random.nextBoolean()) {
      grant(asked, 200);
    } else {
      asked.watcher.stream.take(WatchRequest.newBuilder().addStop(asked.id).build());
      running.remove(asked);
    }
  }

  /** Also checks that each progress mark came after everything that it covers. */
  private void assertComplete(Asked asked) {
    List<Long> expected =
        LongStream.rangeClosed(asked.from, newest())
            .filter(revision -> asked.low <= keyOf(revision) && keyOf(revision) < asked.high)
            .boxed()
            .toList();
    List<Long> got = new ArrayList<>();
    long known = asked.from - 1;
    for (WatchItem item : asked.watcher.items) {
      if (item.getWatch() == asked.id && item.hasRevision()) {
        assertThat(item.getRevision().getRevision()).as("%s", asked).isGreaterThan(known);
        known = item.getRevision().getRevision();
        got.add(known);
      } else if (item.getProgress().getWatchesList().contains(asked.id)) {
        assertThat(item.getProgress().getRevision()).as("%s", asked).isGreaterThan(known);
        known = item.getProgress().getRevision();
      }
    }
    assertThat(got).as("%s", asked).isEqualTo(expected);
    assertThat(known).as("what the client of %s knows", asked).isGreaterThanOrEqualTo(newest());
  }

  @Test
  void aWatchThatKeptUpGetsTheLastRevisionOfABatchThatIsTooLargeForTheMemory() throws IOException {
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0));
    node.settle();

    write(0, 1 << 20);
    node.settle();
    write(1, 1);
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 2", "2: k0=x", "3: k1=x");
  }

  @Test
  void aWatchOfARareKeyIsNotEndedByACompactionOfWhatItHasPassed() throws IOException {
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(TestWatcher.key(1, "k0", 0), TestWatcher.key(2, "k2", 0));
    node.settle();
    write(1, 1);
    write(1, 1);
    node.settle();
    compact(3);
    node.settle();

    watcher.takes = false;
    write(0, 1);
    node.settle();
    write(2, 1 << 20);
    node.settle();
    resume(watcher);
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 2", "4: k0=x");
    assertThat(watcher.of(2)).containsExactly("started 2", "5: k2=x");
  }

  @Test
  void ofTwoWatchesThatCatchUpTogetherOnlyTheOneThatLacksACompactedChangeEnds() throws IOException {
    for (int key = 0; key < 3; key++) {
      write(key, 1);
    }
    node.settle();
    TestWatcher watcher = new TestWatcher(node);
    watcher.takes = false;
    watcher.start(all(1, 3), all(2, 4));
    node.settle();
    compact(3);
    node.pass(32_000);
    resume(watcher);
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 3", "ended COMPACTED");
    assertThat(watcher.of(2)).containsExactly("started 4", "4: k2=x");
  }

  @Test
  void aWatchThatKeepsUpGetsPreviousVersionsWhichOnlyTheStoreHas() throws IOException {
    write(0, 1);
    node.settle();
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(TestWatcher.key(1, "k0", 0).setPrevious(true));
    node.settle();
    write(1, 1);
    node.settle();
    compact(3);
    node.settle();

    write(0, 1);
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 3", "4: k0=x was x");
  }

  @Test
  void aBlockedWatchContinuesEvenIfItsTransportNeverSaysThatItIsReady() throws IOException {
    TestWatcher watcher = new TestWatcher(node);
    watcher.takes = false;
    watcher.start(all(1, 2));
    node.settle();
    write(0, 1);
    node.settle();

    watcher.takes = true;
    node.pass(10);

    assertThat(watcher.of(1)).containsExactly("started 2", "2: k0=x");
  }

  @Test
  void aWatchGetsWhatWasWrittenWhileNobodyWatched() throws IOException {
    TestWatcher first = new TestWatcher(node);
    first.start(all(1, 0));
    node.settle();
    first.stream.end();
    node.pass(100);
    write(0, 1);
    node.settle();

    TestWatcher second = new TestWatcher(node);
    second.start(all(1, 2));
    node.settle();
    write(1, 1);
    node.settle();

    assertThat(second.of(1)).containsExactly("started 2", "2: k0=x", "3: k1=x");
  }

  private void write(int key, int bytes) {
    changed.add(key);
    client.send(put(changed.size(), "k" + key, "x".repeat(bytes)));
  }

  private void compact(long revision) {
    CompactRequest.Builder request = CompactRequest.newBuilder().setRevision(revision);
    client.send(Operation.newBuilder().setId(1_000).setCompact(request));
  }

  private long newest() {
    return changed.size() + 1;
  }

  private int keyOf(long revision) {
    return changed.get(Math.toIntExact(revision - 2));
  }

  private static void resume(TestWatcher watcher) {
    watcher.takes = true;
    watcher.stream.ready();
  }

  private static void grant(Asked asked, int bytes) {
    WatchGrant.Builder grant = WatchGrant.newBuilder().setWatch(asked.id).setBytes(bytes);
    asked.watcher.stream.take(WatchRequest.newBuilder().addGrant(grant).build());
  }
}
