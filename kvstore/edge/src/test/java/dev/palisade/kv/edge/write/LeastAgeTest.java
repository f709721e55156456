package dev.palisade.kv.edge.write;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.DiskBudget;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.admission.StateBudget;
import dev.palisade.kv.state.ForeignState;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.clock.Hlc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that keeps 5 revisions, and those of the last 60 seconds. */
class LeastAgeTest {
  private static final long HOUR_MILLIS = 3_600_000;

  private OneNode node = leading(60, false);
  private TestClient client = new TestClient(node);

  LeastAgeTest() throws IOException {}

  @Test
  void theSumKeepsWhatACompactionByRevisionAMinuteAgoWouldHaveLeft() throws IOException {
    node = leading(60, true);
    client = new TestClient(node);
    write(20);
    node.sleep(59_000);
    write(20);
    assertThat(oldestReadable()).isEqualTo(1);

    node.sleep(2_000);
    write(1);

    assertThat(oldestReadable()).as("clients of etcd read from 21 - 5 on").isEqualTo(15);
  }

  @Test
  void revisionsFromEtcdAreAsOldAsTheMove() {
    MemoryStore store = new MemoryStore();
    ForeignState etcd = new ForeignState(store, 1, 9);
    var _ = etcd.finish();
    KvStateMachine moved = new KvStateMachine(store);
    node.stepClock(500_000 * HOUR_MILLIS);
    long hlc = Hlc.of(node.wallMillis(), 0);
    var _ =
        moved.apply(
            List.of(new Entry(new EntryId(2, 2), EntryKind.NO_OP, hlc, ByteBuffer.allocate(0))));
    LeastAge oneDay = new LeastAge(86_400, node);
    oneDay.tick(node.monotonicNanos(), hlc);

    node.sleep(23 * HOUR_MILLIS);
    oneDay.tick(node.monotonicNanos(), hlc);
    assertThat(oneDay.mostToCompact(moved)).isZero();

    node.sleep(HOUR_MILLIS);
    oneDay.tick(node.monotonicNanos(), hlc);
    assertThat(oneDay.mostToCompact(moved)).isEqualTo(8);
  }

  @Test
  void aRevisionStaysUntilItIsBothOldAndNotAmongTheNewest() throws IOException {
    write(20); // Up to revision 21.
    node.sleep(59_000);
    write(20);
    assertThat(oldestReadable()).isEqualTo(1);

    node.sleep(2_000);
    write(1);
    assertThat(oldestReadable()).as("21 was the newest a minute ago").isEqualTo(20);

    node.sleep(61_000);
    write(1);
    assertThat(oldestReadable()).as("the newest is 43").isEqualTo(38);
  }

  @Test
  void aNodeThatRunsShortOfRoomKeepsOnlyTheNewest() throws IOException {
    useOfLimit(69);
    write(20);
    assertThat(oldestReadable()).isEqualTo(1);

    useOfLimit(71);
    node.pass(50);

    assertThat(oldestReadable()).isEqualTo(16);
    assertThat(node.edge.isHistoryCutShort()).isTrue();

    node.sleep(61_000);
    node.pass(200);
    assertThat(node.edge.isHistoryCutShort()).as("a minute after the last cut").isFalse();
  }

  @Test
  void aNodeThatKeepsAllCutsTheHistoryOnlyWhileItIsShortOfRoom() throws IOException {
    keepAll();
    write(20);
    node.sleep(24 * HOUR_MILLIS);
    useOfLimit(69);
    write(20);
    assertThat(oldestReadable()).isEqualTo(1);
    assertThat(node.edge.isHistoryCutShort()).isFalse();

    useOfLimit(71);
    node.pass(200);
    assertThat(oldestReadable()).as("the newest is 41").isEqualTo(36);
    assertThat(node.edge.isHistoryCutShort()).isTrue();

    useOfLimit(10);
    write(20);
    node.sleep(HOUR_MILLIS);
    write(1);
    assertThat(oldestReadable()).isEqualTo(36);
    assertThat(node.edge.isHistoryCutShort()).isFalse();
  }

  @Test
  void anotherMembersFullDiskCostsOnlyTheHistoryBeyondTenMinutes() throws IOException {
    keepAll();
    write(20);
    node.sleep(601_000);
    useOfLimit(10);
    write(20);

    node.edge.space().observePeers(true);
    node.pass(200);

    assertThat(oldestReadable()).as("21 was the newest ten minutes ago").isEqualTo(20);
    assertThat(node.edge.isHistoryCutShort()).isTrue();
  }

  @Test
  void droppingOldRevisionsOnAFullDiskCutsNothingShort() throws IOException {
    write(20);
    node.sleep(61_000);
    useOfLimit(71);
    node.pass(200);

    assertThat(oldestReadable()).isEqualTo(16);
    assertThat(node.edge.isHistoryCutShort()).isFalse();
  }

  @Test
  void aClockThatWasAheadOnceNeitherDropsTheHistoryNorKeepsItForEver() throws IOException {
    write(20);
    node.stepClock(2 * HOUR_MILLIS);
    write(1);
    node.stepClock(-2 * HOUR_MILLIS);
    write(19);
    assertThat(oldestReadable()).isEqualTo(1);

    node.sleep(61_000);
    write(10);
    assertThat(oldestReadable()).as("41 was the newest a minute ago").isEqualTo(40);
  }

  @Test
  void anHourAfterARestartALongHistoryAgesByTheClockAndNotByATimestampAhead() {
    node.stepClock(100 * HOUR_MILLIS);
    long started = node.wallMillis();
    long ahead = Hlc.of(started + 48 * HOUR_MILLIS, 0);
    LeastAge oneDay = new LeastAge(86_400, node);
    oneDay.tick(node.monotonicNanos(), ahead);
    assertThat(oneDay.isOld(Hlc.of(started - 24 * HOUR_MILLIS, 0))).isFalse();

    node.sleep(HOUR_MILLIS);
    oneDay.tick(node.monotonicNanos(), ahead + 1);

    assertThat(oneDay.isOld(Hlc.of(started - 24 * HOUR_MILLIS, 0))).isTrue();
    assertThat(oneDay.isOld(Hlc.of(started - 22 * HOUR_MILLIS, 0))).isFalse();
  }

  @Test
  void revisionsThatARestoreSkippedDoNotCount() throws IOException {
    write(20);
    node.restore();
    write(10);
    node.sleep(61_000);
    write(10);
    long newest = client.results.getLast().getPut().getRevision();

    assertThat(canRead(newest - 11)).isTrue();
    assertThat(canRead(newest - 12)).isFalse();
  }

  private void keepAll() throws IOException {
    node = leading(EdgeSettings.KEEP_ALL, false);
    client = new TestClient(node);
  }

  private static OneNode leading(long keepSeconds, boolean keepsSum) throws IOException {
    EdgeSettings usual = OneNode.SETTINGS;
    return OneNode.leading(
        new EdgeSettings(
            usual.inFlight(),
            usual.waiting(),
            32 << 20,
            500,
            5,
            keepSeconds,
            keepsSum,
            ClientLimits.STANDARD));
  }

  private void useOfLimit(int percent) {
    StateBudget state = new StateBudget(percent * 1_000_000L, 100_000_000, false);
    node.edge.space().observe(new Space.Measurement(DiskBudget.UNKNOWN, state));
  }

  private void write(int revisions) throws IOException {
    client.sendPuts(1, revisions);
    node.pass(200);
  }

  private long oldestReadable() throws IOException {
    long revision = 1;
    while (!canRead(revision)) {
      assertThat(++revision).isLessThan(100);
    }
    return revision;
  }

  private boolean canRead(long revision) throws IOException {
    GetRequest.Builder get =
        GetRequest.newBuilder().setKey(copyFromUtf8("k1")).setAtRevision(revision);
    client.send(Operation.newBuilder().setId(1).setGet(get));
    node.settle();
    return client.results.getLast().hasGet();
  }
}
