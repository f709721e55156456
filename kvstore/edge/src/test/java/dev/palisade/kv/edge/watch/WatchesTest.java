package dev.palisade.kv.edge.watch;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.edge.TestClient.put;
import static dev.palisade.kv.edge.watch.TestWatcher.all;
import static dev.palisade.kv.edge.watch.TestWatcher.key;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.proto.kv.CarriedToken;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.OpenWatch;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.WatchGrant;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRequest;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;

/** Watches from their start to their end, on one node. The first put makes revision 2. */
class WatchesTest {
  @Test
  void aWatchFromThePastGetsEveryChangeOnceAndThenTheNewOnes() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.send(put(1, "a", "1"), put(2, "b", "2"), put(3, "a", "3"), delete(4, "a", ""));
    node.settle();

    TestWatcher watcher = new TestWatcher(node);
    watcher.start(key(1, "a", 1), all(2, 4), key(3, "a", 0));
    node.settle();
    client.send(put(5, "a", "5"));
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 1", "2: a=1", "4: a=3", "5: -a", "6: a=5");
    assertThat(watcher.of(2)).containsExactly("started 4", "4: a=3", "5: -a", "6: a=5");
    assertThat(watcher.of(3)).as("from now on").containsExactly("started 6", "6: a=5");
  }

  @Test
  void allChangesOfARevisionComeTogetherInTheirOrder() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0));
    node.settle();

    client.send(put(1, "a", "1"), put(2, "b", "2"), delete(3, "a", "z"));
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 2", "2: a=1", "3: b=2", "4: -a -b");
  }

  @Test
  void operatorsSeeWhatIsWatchedAndWhoLacksTheMost() throws Exception {
    OneNode node = OneNode.leading();
    TestWatcher fast = new TestWatcher(node);
    fast.start(key(1, "a", 0));
    TestWatcher slow = new TestWatcher(node);
    slow.start(all(1, 0));
    node.settle();
    slow.takes = false;
    new TestClient(node).send(put(1, "a", "1"), put(2, "b", "2"));
    node.pass(2_000);

    ByteString endOfKeys = ByteString.copyFrom(new byte[1]);
    assertThat(node.edge.openWatches(50))
        .containsExactly(
            OpenWatch.newBuilder()
                .setRangeEnd(endOfKeys)
                .setRevisionsBehind(2)
                .setBlocked(true)
                .setCaller(ClientName.getDefaultInstance())
                .build(),
            OpenWatch.newBuilder()
                .setCaller(ClientName.getDefaultInstance())
                .setKey(copyFromUtf8("a"))
                .setRangeEnd(copyFromUtf8("a").concat(endOfKeys))
                .build());
    assertThat(node.edge.openWatches(1)).hasSize(1);
    assertThat(node.edge.figures().watching())
        .extracting(
            EdgeFigures.Watching::open,
            EdgeFigures.Watching::lagging,
            EdgeFigures.Watching::started)
        .containsExactly(2L, 1L, 2L);
  }

  @Test
  void aFutureStartDeliversNothingOlder() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 4));
    node.settle();

    client.send(put(1, "a", "1"), put(2, "a", "2"));
    node.pass(2_000);
    client.send(put(3, "a", "3"));
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 4", "4: a=3");
  }

  @Test
  void previousVersionsAndFencingTokensWithTheirHoldersComeWithTheChanges() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 1).setPrevious(true), all(2, 1));
    client.send(
        Operation.newBuilder()
            .setId(1)
            .setGrant(GrantRequest.newBuilder().setFence("job").setHolder("A")),
        put(2, "a", "1"),
        guardedPut(3, "a", "2", 2));
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 1", "3: a=1", "4: a=2 was 1");
    assertThat(watcher.of(2)).containsExactly("started 1", "3: a=1", "4: a=2");
    for (WatchItem item : watcher.items) {
      if (item.getRevision().getRevision() == 4) {
        assertThat(item.getRevision().getTokensList())
            .containsExactly(
                CarriedToken.newBuilder().setFence("job").setToken(2).setHolder("A").build());
      } else {
        assertThat(item.getRevision().getTokensList()).isEmpty();
      }
    }
  }

  @Test
  void filtersLeaveOutPutsOrDeletions() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 1).setWithoutPuts(true), all(2, 1).setWithoutDeletes(true));

    client.send(put(1, "a", "1"), delete(2, "a", ""), put(3, "a", "3"));
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 1", "3: -a");
    assertThat(watcher.of(2)).containsExactly("started 1", "2: a=1", "4: a=3");
  }

  @Test
  void aWatchWhoseChangesAreCompactedIsToldFromWhichRevisionItCanRead() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.send(put(1, "a", "1"), put(2, "a", "2"), put(3, "a", "3"), compact(4, 3));
    node.settle();

    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 3), all(2, 4));
    node.settle();

    assertThat(watcher.of(1)).containsExactly("ended COMPACTED");
    assertThat(watcher.items.getFirst().getEnded().getCompacted().getCompactedRevision())
        .isEqualTo(3);
    assertThat(watcher.of(2)).containsExactly("started 4", "4: a=3");
  }

  @Test
  void aCompactionBetweenTheStartAndTheFirstChangeIsNoticed() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.send(put(1, "a", "1"), put(2, "a", "2"), put(3, "a", "3"));
    node.settle();

    TestWatcher watcher = new TestWatcher(node);
    watcher.takes = false;
    watcher.start(all(1, 2));
    node.settle();
    client.send(compact(4, 3));
    node.pass(32_000);
    watcher.takes = true;
    watcher.stream.ready();
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 2", "ended COMPACTED");
  }

  @Test
  void aWatcherThatDoesNotReadCostsOnlyItsOwnBudget() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    TestWatcher slow = new TestWatcher(node);
    TestWatcher fast = new TestWatcher(node);
    slow.start(all(1, 0));
    fast.start(all(1, 0));
    node.settle();

    slow.takes = false;
    String value = "x".repeat(100_000);
    for (int i = 0; i < 100; i++) {
      client.send(put(i, "k", value));
      node.settle();
      assertThat(slow.heldBytes()).isLessThan(WatchStream.MOST_WAITING_BYTES + 110_000);
    }
    assertThat(fast.of(1)).hasSize(101);

    slow.takes = true;
    slow.stream.ready();
    node.pass(100);
    assertThat(slow.of(1)).as("it gets the rest from the store").isEqualTo(fast.of(1));
    assertThat(slow.largestMessage).isLessThan(WatchStream.MOST_WAITING_BYTES + 110_000);
  }

  /** A transport takes messages once in a turn, in which the writers add more than one holds. */
  @Test
  void aWatcherThatReadsQuicklyKeepsUpWithManyWriters() throws Exception {
    OneNode node = OneNode.leading();
    TestWatcher watcher = writeWhileItReadsEvery(node, 10);

    assertThat(watcher.of(1)).hasSize(1 + 10 * 8);
    assertThat(watcher.largestMessage).isLessThan(WatchStream.MOST_WAITING_BYTES + 110_000);
  }

  @Test
  void aWatcherThatReadsSlowlyGetsOneMessageAtATime() throws Exception {
    OneNode node = OneNode.leading();
    TestWatcher watcher = writeWhileItReadsEvery(node, 1_100);

    assertThat(watcher.heldBytes()).isLessThan(WatchStream.MOST_WAITING_BYTES + 110_000);
  }

  @Test
  void aWatcherThatIsFarBehindAndReadsQuicklyCatchesUpInLongSteps() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    for (int i = 1; i <= 1_500; i++) {
      client.send(put(i, "k", "x".repeat(2_000)));
      if (i % 100 == 0) {
        node.settle();
      }
    }
    TestWatcher watcher = new TestWatcher(node);
    watcher.pausesAtMessages = true;
    watcher.start(all(1, 1));

    for (int turn = 0; turn < 5; turn++) {
      node.pass(10);
      watcher.takes = true;
      watcher.stream.ready();
      node.settle();
    }

    assertThat(watcher.of(1)).hasSize(1 + 1_500);
  }

  private static TestWatcher writeWhileItReadsEvery(OneNode node, long millis) throws Exception {
    TestClient client = new TestClient(node);
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0));
    node.settle();
    watcher.pausesAtMessages = true;
    for (int turn = 0; turn < 10; turn++) {
      for (int i = 1; i <= 8; i++) {
        client.send(put(8L * turn + i, "k", "x".repeat(100_000)));
        node.settle();
      }
      node.pass(millis);
      watcher.takes = true;
      watcher.stream.ready();
      node.settle();
    }
    return watcher;
  }

  @Test
  void aWatchWithAWindowGetsNoMoreThanItsClientGrants() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0).setWindowBytes(1), all(2, 0));
    node.settle();

    client.send(put(1, "a", "1"), put(2, "a", "2"), put(3, "a", "3"));
    node.pass(2_000);
    assertThat(watcher.of(1)).containsExactly("started 2", "2: a=1");
    assertThat(watcher.of(2)).containsExactly("started 2", "2: a=1", "3: a=2", "4: a=3");

    watcher.stream.take(
        WatchRequest.newBuilder()
            .addGrant(WatchGrant.newBuilder().setWatch(1).setBytes(1_000))
            .build());
    node.settle();
    assertThat(watcher.of(1)).containsExactly("started 2", "2: a=1", "3: a=2", "4: a=3");
  }

  @Test
  void progressIsToldAfterTheChangesUpToIt() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(key(1, "rare", 0));
    node.settle();

    client.send(put(1, "rare", "1"), put(2, "often", "2"));
    node.pass(1_100);
    client.send(put(3, "often", "3"));
    node.pass(1_100);
    node.pass(3_000);

    assertThat(watcher.of(1)).containsExactly("started 2", "2: rare=1", "progress 3", "progress 4");
  }

  @Test
  void aWatchEndsWithItsTokenAndShowsNothingThatCameAfter() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.send(grant(1));
    node.settle();
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0).addUntilFenced(Guard.newBuilder().setFence("job").setToken(2)));
    node.settle();
    client.send(put(2, "a", "1"));
    node.settle();
    client.send(grant(3), put(4, "a", "2"));
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 3", "3: a=1", "ended FENCED");
    assertThat(watcher.items.getLast().getEnded().getFenced().getState().getCurrentToken())
        .isEqualTo(4);
  }

  @Test
  void aNodeThatHasNotReachedATokenSendsItsWatchToAnotherNode() throws Exception {
    OneNode node = OneNode.leading();
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0).addUntilFenced(Guard.newBuilder().setFence("job").setToken(9)));
    node.settle();

    assertThat(watcher.of(1)).containsExactly("ended DEADLINE");
  }

  @Test
  void aWatchEndsWithItsTokenAlsoWhenNothingChanges() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.send(grant(1));
    node.settle();
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0).addUntilFenced(Guard.newBuilder().setFence("job").setToken(2)));
    node.settle();
    client.send(grant(3));
    node.pass(300);

    assertThat(watcher.of(1)).containsExactly("started 3", "ended FENCED");
  }

  @Test
  void aWatchThatWasStoppedBeforeItsStartIsForgotten() throws Exception {
    OneNode node = OneNode.leading();
    new TestWatcher(node).start(TestWatcher.all(1, 0)); // The applier does not answer yet.
    WeakReference<Connection> gone = new WeakReference<>(startAndLeave(node));

    for (int i = 0; i < 10 && gone.get() != null; i++) {
      System.gc();
    }

    assertThat(gone.get()).isNull();
  }

  private static Connection startAndLeave(OneNode node) {
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(TestWatcher.all(1, 0));
    watcher.stream.end();
    node.connections.ended(watcher);
    node.clientsTurn();
    return watcher;
  }

  @Test
  void aMessageWithTooManyStartsEndsTheStream() throws Exception {
    OneNode node = OneNode.leading();
    TestWatcher watcher = new TestWatcher(node);
    WatchRequest.Builder request = WatchRequest.newBuilder();
    for (int i = 1; i <= 1_025; i++) {
      request.addStart(key(i, "k", 0));
    }
    watcher.stream.take(request.build());
    node.settle();

    assertThat(watcher.events)
        .singleElement()
        .asString()
        .startsWith("refused: a message with 1,025");
    assertThat(watcher.items).isEmpty();
  }

  @Test
  void aStoppingNodeEndsItsWatches() throws Exception {
    OneNode node = OneNode.leading();
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0));
    node.settle();
    node.edge.stop();
    node.settle();
    watcher.start(all(2, 0));
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 2", "ended NODE_FAILED");
    assertThat(watcher.of(2)).containsExactly("ended NODE_FAILED");
  }

  @Test
  void aStreamEndsAfterItsClientHasStoppedAllWatches() throws Exception {
    OneNode node = OneNode.leading();
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0));
    node.settle();
    watcher.stream.clientDone();
    assertThat(watcher.events).isEmpty();
    watcher.stream.take(WatchRequest.newBuilder().addStop(1).build());
    node.settle();

    assertThat(watcher.events).containsExactly("complete");
    assertThat(watcher.heldBytes()).isZero();
  }

  private static Operation.Builder delete(long id, String key, String end) {
    return Operation.newBuilder()
        .setId(id)
        .setDelete(
            DeleteRequest.newBuilder().setKey(copyFromUtf8(key)).setRangeEnd(copyFromUtf8(end)));
  }

  private static Operation.Builder compact(long id, long revision) {
    return Operation.newBuilder()
        .setId(id)
        .setCompact(CompactRequest.newBuilder().setRevision(revision));
  }

  private static Operation.Builder grant(long id) {
    return Operation.newBuilder().setId(id).setGrant(GrantRequest.newBuilder().setFence("job"));
  }

  private static Operation.Builder guardedPut(long id, String key, String value, long token) {
    return Operation.newBuilder()
        .setId(id)
        .setPut(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .addGuards(Guard.newBuilder().setFence("job").setToken(token)));
  }
}
