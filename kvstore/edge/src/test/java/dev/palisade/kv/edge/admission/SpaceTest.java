package dev.palisade.kv.edge.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.admission.Space.Level;
import dev.palisade.kv.edge.admission.Space.Measurement;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.store.StateSize;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node judges by the bytes that it needs, and reclaims dead data before it refuses anything. */
class SpaceTest {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;
  private static final long LIMIT = 100_000;
  private static final long FULL = 97_000;

  private final OneNode node = OneNode.leading();
  private final TestClient client = new TestClient(node);
  private final Space space = node.edge.space();
  private long drops;
  private long deadBytes;

  SpaceTest() throws IOException {}

  @Test
  void aDiskThatOtherProgramsFillServesWhileItHasTheBytesThatTheNodeNeeds() throws IOException {
    for (long state : List.of(2_000L, 2 * GIB, 4 * GIB)) {
      assertThat(disk(5 * GIB, state)).isEqualTo(Level.ENOUGH);
      assertThat(put(1_000)).isEqualTo("done");
      assertThat(space.cutsHistory()).isFalse();
      assertThat(space.hasRoomForBacklog()).isTrue();
      assertThat(space.measured().isTight()).isFalse();
    }
    assertThat(disk(5 * GIB, 100 * GIB)).isEqualTo(Level.ENOUGH);
    assertThat(space.cutsHistory()).isFalse();

    assertThat(disk(241 * MIB, 0)).isEqualTo(Level.ENOUGH);
    assertThat(space.hasRoomForBacklog()).isFalse();
    assertThat(disk(240 * MIB, 0)).isEqualTo(Level.NO_NEW_DATA);
    assertThat(disk(80 * MIB, 0)).isEqualTo(Level.READ_ONLY);
    assertThat(disk(250 * MIB, 0)).as("until a step is free").isEqualTo(Level.NO_NEW_DATA);
    assertThat(disk(251 * MIB, 0)).isEqualTo(Level.ENOUGH);
  }

  @Test
  void aSmallDiskRefusesPutsWhileItStillHasRoomToRewriteTheState() {
    assertThat(new DiskBudget(1_000 * MIB, 0, 64 * MIB, 200 * MIB, 0).neededBytes())
        .isEqualTo(578 * MIB);
    assertThat(new DiskBudget(1_000 * MIB, 0, 64 * MIB, 0, 700 * MIB).neededBytes())
        .isEqualTo(750 * MIB);
    assertThat(new DiskBudget(200 * MIB, 0, 64 * MIB, 0, 0).neededBytes()).isEqualTo(30 * MIB);
  }

  @Test
  void theHistoryIsCutOnlyIfThatCanMakeRoomAndTheSettingsAllowIt() {
    disk(100 * MIB, MIB);
    assertThat(space.cutsHistory()).isFalse();
    disk(2 * GIB, 2 * GIB);
    assertThat(space.cutsHistory()).isTrue();
    space.observe(
        new Measurement(space.measured().disk(), StateBudget.NONE, StateSize.NONE, false));
    assertThat(space.cutsHistory()).isFalse();
  }

  @Test
  void etcdsAlertFiresBeforePutsStop() {
    for (long state : List.of(4_096L, GIB, 50 * GIB)) {
      long needed = new DiskBudget(200 * GIB, 0, 64 * MIB, state, 0).neededBytes();
      disk(needed + 5 * GIB, state);
      assertThat(space.measured().quotaBytes()).isEqualTo(state + 5 * GIB);
      assertThat(disk(needed + 200 * MIB, state)).isEqualTo(Level.ENOUGH);
      assertThat((double) state / space.measured().quotaBytes()).isGreaterThan(0.95);
    }
    assertThat(state(95_100, false)).isEqualTo(Level.ENOUGH);
    assertThat(space.measured().quotaBytes()).isEqualTo(LIMIT);
  }

  @Test
  void aLimitTakesAtMostItsBytesAndAQuotaAtLeast() throws IOException {
    state(95_100, false);
    assertThat(put(3_000)).isEqualTo("full");
    assertThat(client.results.getLast().getError().getMessage())
        .contains("95 % of the state's limit");
    state(99_999, true);
    assertThat(put(3_000)).isEqualTo("done");

    assertThat(state(96_000, false)).isEqualTo(Level.NO_NEW_DATA);
    assertThat(state(LIMIT, false)).isEqualTo(Level.READ_ONLY);
    assertThat(state(100_000, true)).isEqualTo(Level.NO_NEW_DATA);
    assertThat(state(110_000, true)).isEqualTo(Level.READ_ONLY);
  }

  @Test
  void keysCanBeDeletedAndReadWhileNoDataIsAccepted() throws Exception {
    client.sendPuts(0, 1);
    node.settle();
    disk(MIB, 0);

    Operation.Builder delete =
        Operation.newBuilder()
            .setId(3)
            .setDelete(DeleteRequest.newBuilder().setKey(ByteString.copyFromUtf8("k0")));
    client.send(
        TestClient.put(1, "a", "1"),
        TestClient.get(2, "k0"),
        TestClient.openSession(4, 60_000),
        delete);
    node.settle();

    assertThat(client.results)
        .filteredOn(Result::hasError)
        .extracting(result -> result.getError().getCode())
        .containsExactly(ErrorCode.OVERLOADED);
    assertThat(client.results).as("a new client needs one").anyMatch(Result::hasOpenSession);
    assertThat(client.results).filteredOn(Result::hasGet).hasSize(1);
    assertThat(client.results).filteredOn(Result::hasDelete).hasSize(1);

    disk(GIB, 0);
    client.send(TestClient.put(5, "a", "1"));
    node.settle();
    assertThat(client.results.getLast().hasPut()).as("without an operator").isTrue();
  }

  @Test
  void putsBetweenTwoMeasurementsDoNotOvershootTheLimit() throws IOException {
    state(0, false);
    for (int number = 1; number <= 12; number++) {
      assertThat(put(10_000)).isEqualTo(number <= 9 ? "done" : "wait");
      if (number == 5) { // The state does not have these puts yet.
        state(0, false);
      }
    }
    state(1_000, false); // They compress well.
    assertThat(put(10_000)).isEqualTo("done");
  }

  @Test
  void aPutWaitsUntilDeadDataIsReclaimed() throws IOException {
    assertThat(put(1)).isEqualTo("done");
    assertThat(files(FULL)).isEqualTo(Level.RECLAIMING);
    assertThat(put(1)).isEqualTo("wait");
    assertThat(space.cutsHistory()).isFalse();
    assertThat(passLeaves(FULL)).isEqualTo(Level.NO_NEW_DATA);
    assertThat(put(1)).isEqualTo("full");
    assertThat(space.cutsHistory()).isTrue();

    client.send(
        Operation.newBuilder().setId(1).setCompact(CompactRequest.newBuilder().setRevision(2)));
    node.settle();
    assertThat(put(1)).isEqualTo("wait");
    drops++;
    files(FULL);
    assertThat(files(FULL)).as("the alarm stays").isEqualTo(Level.NO_NEW_DATA);
    assertThat(put(1)).isEqualTo("wait");
    assertThat(passLeaves(0)).isEqualTo(Level.ENOUGH);
    assertThat(put(1)).isEqualTo("done");
  }

  @Test
  void aLargePutGetsAPassOfItsOwn() throws IOException {
    files(50_000);
    assertThat(space.plan().begins()).isFalse();
    assertThat(put(60_000)).isEqualTo("wait");
    files(50_000);
    passLeaves(50_000);
    assertThat(put(60_000)).isEqualTo("full");
    assertThat(put(1)).isEqualTo("done");
  }

  @Test
  void aStoreWithoutDeadDataIsRewrittenOnlyAFewTimes() {
    int passes = 0;
    for (long look = 0; look < 10_000; look++) {
      files(Math.min(FULL, 100 * look));
      if (space.plan().begins()) {
        space.plan().ended();
        passes++;
      }
    }
    assertThat(passes).isBetween(5, 8);
    assertThat(space.level()).isEqualTo(Level.NO_NEW_DATA);

    deadBytes = LIMIT / 2; // A reader has let go of old files.
    files(FULL);
    assertThat(space.plan().begins()).isTrue();
  }

  @Test
  void withoutMeasurementsTheDiskIsForgottenAndTheOperatorsLimitHolds() throws IOException {
    space.observe(
        new Measurement(new DiskBudget(GIB, 0, 0, 0, 0), new StateBudget(0, LIMIT, false)));
    assertThat(put(60_000)).isEqualTo("full");
    node.sleep(30_000);
    node.pass(200);
    assertThat(put(60_000)).isEqualTo("done");
    assertThat(put(60_000)).isEqualTo("full");
  }

  private Level disk(long freeBytes, long stateBytes) {
    DiskBudget disk = new DiskBudget(200 * GIB, freeBytes, 64 * MIB, stateBytes, 0);
    return space.observe(new Measurement(disk, new StateBudget(stateBytes, 0, false)));
  }

  private Level state(long bytes, boolean isQuota) {
    return space.observe(
        new Measurement(DiskBudget.UNKNOWN, new StateBudget(bytes, LIMIT, isQuota)));
  }

  /** Half a second later, of a store that may have dead data. */
  private Level files(long bytes) {
    node.sleep(500);
    StateSize size = new StateSize(bytes, bytes, deadBytes, drops, true);
    return space.observe(
        new Measurement(DiskBudget.UNKNOWN, new StateBudget(bytes, LIMIT, false), size, true));
  }

  private Level passLeaves(long bytes) {
    assertThat(space.plan().begins()).isTrue();
    assertThat(space.plan().hasFreedEnough()).isFalse();
    space.plan().ended();
    return files(bytes);
  }

  private String put(int bytes) throws IOException {
    client.send(TestClient.put(1, "k", "v".repeat(bytes)));
    node.settle();
    Result result = client.results.getLast();
    if (result.hasPut()) {
      return "done";
    }
    assertThat(result.getError().getMessage()).contains("no room for new data");
    assertThat(result.getError().getOverloaded().getDiskFull())
        .as("no reason to hold back deletions")
        .isTrue();
    return WireErrors.isOutOfSpace(result.getError()) ? "full" : "wait";
  }
}
