package dev.palisade.kv.edge.watch;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.edge.TestClient.put;
import static dev.palisade.kv.edge.watch.TestWatcher.all;
import static dev.palisade.kv.edge.watch.TestWatcher.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.InvalidReason;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchGrant;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Revisions that leave in pieces, here of one event. Revisions 2 to 4 put the keys a, b and c. */
class WideRevisionsTest {
  private final OneNode node =
      OneNode.leading(
          OneNode.SETTINGS.with(ClientLimits.STANDARD.with(new ClientLimits.LongAnswers(64, 1))));
  private final TestClient client = new TestClient(node);
  private final TestWatcher watcher = new TestWatcher(node);

  WideRevisionsTest() throws IOException {
    run(put(1, "a", "1"), put(2, "b", "2"), put(3, "c", "3"));
  }

  @Test
  void eachWatchGetsItsOwnChangesWhetherItKeepsUpOrComesLater() throws IOException {
    watcher.start(all(1, 5).setFragments(true).setPrevious(true));
    run(deleteAll(), put(1, "z", "4"));
    watcher.start(all(2, 5).setFragments(true), key(3, "b", 5), all(4, 5).setWithoutDeletes(true));
    run();

    assertThat(watcher.of(1))
        .containsExactly("started 5", "5: -a was 1 …", "5: -b was 2 …", "5: -c was 3", "6: z=4");
    assertThat(watcher.of(2)).containsExactly("started 5", "5: -a …", "5: -b …", "5: -c", "6: z=4");
    assertThat(watcher.of(3)).containsExactly("started 5", "5: -b");
    assertThat(watcher.of(4)).containsExactly("started 5", "6: z=4");
    assertThat(watcher.events).isEmpty();
    assertThat(watcher.heldBytes()).isZero();
  }

  @Test
  void theLengthOfAWholeMessageIsExactAlsoIfPreviousVersionsAreLeftOut() throws IOException {
    run(put(1, "a", "x".repeat(600_000)));
    run(put(2, "b", "x".repeat(600_000)));
    watcher.start(all(1, 7).setPrevious(true));
    run(deleteAll());

    List<WatchEvent> events =
        watcher.items.stream()
            .flatMap(item -> item.getRevision().getEventsList().stream())
            .toList();
    assertThat(events)
        .extracting(WatchEvent::getPreviousLeftOut)
        .containsExactly(false, false, true);
    assertThat(watcher.events)
        .containsExactly("join " + events.stream().mapToInt(EventEncoding.NATIVE.bytesOf()).sum());
  }

  @ParameterizedTest
  @CsvSource({"2000, 3, '3,000 bytes'", "3000, 2, 3 changes"})
  void aRevisionThatFitsNoMessageEndsOnlyTheWatchThatNeedsOne(long bytes, int events, String excess)
      throws IOException {
    watcher.encoding = new EventEncoding(_ -> 1_000, bytes, events);
    watcher.start(
        all(1, 5), all(2, 5).setFragments(true), key(3, "b", 5).setRangeEnd(copyFromUtf8("z")));
    run(deleteAll());

    assertThat(watcher.of(1)).containsExactly("started 5", "ended COMPACTED");
    Error why =
        watcher.items.stream().filter(WatchItem::hasEnded).findFirst().orElseThrow().getEnded();
    assertThat(why.getReason()).isEqualTo(InvalidReason.ANSWER_TOO_LONG);
    assertThat(why.getCompacted().getCompactedRevision()).isEqualTo(5);
    assertThat(why.getMessage()).contains("revision 5", excess, "holds 2", "fragments");
    assertThat(List.of(watcher.of(2).getLast(), watcher.of(3).getLast())).containsOnly("5: -c");
  }

  @Test
  void nothingComesBetweenTheFragmentsOfARevision() throws IOException {
    watcher.start(key(2, "z", 5));
    pauseAfterTheFirstFragment();
    watcher.stream.take(
        WatchRequest.newBuilder().addStart(all(0, 0)).addStop(1).setProgress(true).build());
    run(put(1, "z", "4"));
    watcher.takes = true;
    node.pass(2_000);
    resume();

    assertThat(watcher.items.subList(2, 5)).extracting(WatchItem::getWatch).containsOnly(1L);
    assertThat(watcher.of(1)).startsWith("started 5", "5: -a …", "5: -b …", "5: -c");
    assertThat(watcher.of(2)).containsExactly("started 5", "6: z=4", "progress 6");
    assertThat(watcher.stream.open()).containsOnlyKeys(2L);
  }

  @Test
  void noCompactionOvertakesAWatcherThatKeepsUp() throws IOException {
    TestWatcher other = new TestWatcher(node);
    other.start(key(1, "z", 0));
    watcher.start(all(1, 0).setPrevious(true));
    run();

    String beyondTheMemory = "x".repeat(1 << 20);
    applyWithoutReader(deleteAll(), compact(5), put(1, "a", "4"), put(2, "b", "5"), compact(6));
    applyWithoutReader(compact(7), deleteAll());
    for (int i = 0; i < 4; i++) {
      applyWithoutReader(put(1, "y" + i, beyondTheMemory), compact(9 + i));
    }
    assertThat(node.machine().compactedRevision()).isEqualTo(12);
    node.sleep(60_000); // The node is slow, not the client.
    applyWithoutReader(put(1, "z", "6"));
    node.pass(100);

    other.items.removeIf(WatchItem::hasProgress);
    watcher.items.removeIf(WatchItem::hasProgress);
    assertThat(other.of(1)).containsExactly("started 5", "13: z=6");
    assertThat(String.join(", ", watcher.of(1)))
        .isEqualTo(
            "started 5, 5: -a was 1 …, 5: -b was 2 …, 5: -c was 3, 6: a=4, 7: b=5, 8: -a was 4 …,"
                + " 8: -b was 5, 9: y0=x, 10: y1=x, 11: y2=x, 12: y3=x, 13: z=6");
  }

  @Test
  void aWatcherMayPauseAfterEachPieceOfACompactedRevision() throws IOException {
    pauseAfterTheFirstFragment();
    run(compact(5));

    for (int piece = 0; piece < 2; piece++) {
      passSeconds(25, 0);
      watcher.takes = true;
      node.pass(20);
    }

    assertThat(watcher.of(1)).containsExactly("started 5", "5: -a …", "5: -b …", "5: -c");
  }

  @ParameterizedTest
  @CsvSource({"590, 2000, '5: -c'", "602, 2000, ended COMPACTED", "32, 17, ended COMPACTED"})
  void aNarrowConnectionHasTenMinutesForACompactedRevision(
      int seconds, int bytesASecond, String last) throws IOException {
    pauseAfterTheFirstFragment();
    run(compact(5));

    passSeconds(seconds, bytesASecond);
    resume();

    assertThat(watcher.of(1)).endsWith(last);
  }

  @Test
  void aWatchWithoutAWindowHoldsNothingAlthoughItsConnectionIsBusy() throws IOException {
    watcher.start(all(1, 4).setWindowBytes(1));
    run(deleteAll(), compact(5));

    passSeconds(32, 100_000);
    watcher.stream.take(
        WatchRequest.newBuilder()
            .addGrant(WatchGrant.newBuilder().setWatch(1).setBytes(1_000))
            .build());
    run();

    assertThat(watcher.of(1)).containsExactly("started 4", "4: c=3", "ended COMPACTED");
  }

  @Test
  void aWatchStartsAndCatchesUpHoweverSlowTheApplierIs() throws IOException {
    watcher.start(all(1, 4));

    for (int turn = 0; turn < 3; turn++) {
      node.sleep(20_000);
      node.finishWrites();
      node.readerTurn();
      node.clientsTurn();
    }

    assertThat(watcher.of(1)).containsExactly("started 4", "4: c=3");
  }

  @Test
  void aCompactionEndsAWatchThatStallsInTheMiddleAndFreesItsStream() throws IOException {
    watcher.start(key(2, "z", 5));
    pauseAfterTheFirstFragment();

    run(put(1, "z", "4"), compact(5));
    passSeconds(32, 0);
    resume();

    assertThat(watcher.of(1)).containsExactly("started 5", "5: -a …", "ended COMPACTED");
    assertThat(watcher.of(2)).containsExactly("started 5", "6: z=4");
  }

  @Test
  void aTokenThatEndsInTheMiddleEndsTheWatch() throws IOException {
    Operation.Builder grant =
        Operation.newBuilder().setId(1).setGrant(GrantRequest.newBuilder().setFence("job"));
    run(grant);
    watcher.pausesAtFragments = true;
    watcher.start(all(1, 6).addUntilFenced(Guard.newBuilder().setFence("job").setToken(5)));
    run(deleteAll());
    run(grant);
    resume();

    assertThat(watcher.of(1)).containsExactly("started 6", "6: -a …", "ended FENCED");
  }

  @Test
  void anUnreadPieceOfALongMessageIsCountedButClosesNoConnection() throws IOException {
    watcher.pausesAtFragments = true;
    watcher.start(all(1, 5));
    run(deleteAll());
    node.connections.closeStalled(node);
    node.clientsTurn();
    node.sleep(20_000);
    node.connections.closeStalled(node);
    node.clientsTurn();
    long counted = node.edge.figures().answerBytes().used();
    watcher.stream.end();

    assertThat(watcher.events).singleElement().asString().startsWith("join");
    assertThat(counted - node.edge.figures().answerBytes().used())
        .isEqualTo(watcher.items.getLast().getSerializedSize());
  }

  @Test
  void aWindowClosesOnlyAfterTheLastFragment() throws IOException {
    watcher.start(all(1, 5).setFragments(true).setWindowBytes(1));
    run(deleteAll(), put(1, "z", "4"));
    assertThat(watcher.of(1)).endsWith("5: -c");

    watcher.stream.take(
        WatchRequest.newBuilder()
            .addGrant(WatchGrant.newBuilder().setWatch(1).setBytes(1_000))
            .build());
    run();
    assertThat(watcher.of(1)).endsWith("6: z=4");
  }

  @Test
  void aWatchThatStartsDuringASharedReadMissesNothing() throws IOException {
    watcher.start(key(1, "a", 5));
    run();
    client.send(put(1, "z", "x".repeat(1 << 20)));
    settleWithoutReader();
    watcher.start(key(2, "z", 5));
    settleWithoutReader();
    run();

    assertThat(watcher.of(2)).containsExactly("started 5", "5: z=x");
  }

  @Test
  void aStreamThatARevisionDoesNotConcernIsNotTouched() throws IOException {
    watcher.start(key(1, "idle", 5));
    node.pass(10);
    watcher.polls = 0;
    run(put(1, "a", "x".repeat(1 << 20)), deleteAll());
    node.pass(100);

    assertThat(watcher.polls).isZero();
    assertThat(watcher.stream.progressOf(1)).isEqualTo(6);
  }

  @Test
  @Tag("long")
  void watchesOfSingleKeysShareTheirReads() throws IOException {
    OneNode usual = OneNode.leading();
    TestClient writer = new TestClient(usual);
    int keys = 1_500;
    for (int i = 1; i <= keys; i++) {
      writer.send(put(i, "k" + i, "x".repeat(1_000)));
      usual.settle();
    }
    TestWatcher many = new TestWatcher(usual);
    for (int i = 1; i <= keys; i++) {
      many.start(key(i, "k" + i, keys + 2).setPrevious(true));
    }
    many.takes = false;
    usual.settle();
    assertThat(many.items).as("starts wait for a client that does not read").hasSize(1_024);
    writer.send(deleteAll());
    for (int i = 0; i < 4; i++) {
      writer.send(put(1, "z", "x".repeat(1 << 20))); // Pushes the deletion out of the memory.
      usual.settle();
    }

    many.takes = true;
    usual.pass(50); // Time for 40 reads.

    assertThat(many.items.stream().filter(WatchItem::hasRevision).map(WatchItem::getWatch))
        .hasSize(keys)
        .doesNotHaveDuplicates();
  }

  private void pauseAfterTheFirstFragment() throws IOException {
    watcher.pausesAtFragments = true;
    watcher.start(all(1, 5).setFragments(true));
    run(deleteAll());
  }

  private void resume() throws IOException {
    watcher.pausesAtFragments = false;
    watcher.takes = true;
    watcher.stream.ready();
    run();
  }

  private void run(Operation.Builder... operations) throws IOException {
    node.settle();
    for (Operation.Builder each : operations) {
      client.send(each);
    }
    for (int i = 0; i < 5; i++) {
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

  private void applyWithoutReader(Operation.Builder... operations) throws IOException {
    for (Operation.Builder each : operations) {
      client.send(each);
      settleWithoutReader();
      node.edge.tick();
    }
  }

  private void passSeconds(int seconds, int bytesReadInEach) throws IOException {
    for (int i = 0; i < seconds; i++) {
      watcher.wrote(bytesReadInEach);
      node.sleep(990);
      node.pass(10);
    }
  }

  private static Operation.Builder compact(long revision) {
    return Operation.newBuilder()
        .setId(8)
        .setCompact(CompactRequest.newBuilder().setRevision(revision));
  }

  private static Operation.Builder deleteAll() {
    return Operation.newBuilder()
        .setId(9)
        .setDelete(
            DeleteRequest.newBuilder().setKey(copyFromUtf8("a")).setRangeEnd(copyFromUtf8("z")));
  }
}
