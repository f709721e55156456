package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.OpenSessionResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OtherClusterDetail;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.RenewLeasesResponse;
import dev.palisade.proto.kv.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Sessions and leases of cluster 1, when cluster 2 answers and gives the same ids again. */
final class ClusterChangeTest {
  private static final String NODE = "one:1";
  private static final long SESSION = 7;

  private final ManualTime time = new ManualTime();
  private final ScriptedStreams streams = new ScriptedStreams();
  private final ClientEngine engine =
      new ClientEngine(
          new EngineSettings(List.of(NODE), 500, 250, 6_000), time, new Random(1), streams);
  private final List<Call> renewals = new ArrayList<>();
  private final LeaseKeeper keeper = new LeaseKeeper(time, this::now, renewals::add);
  private final List<String> losses = new ArrayList<>();

  @Test
  void mutationsInFlightAreUnknownAndLaterOnesGetANewSession() {
    streams.say(NODE, "leader", 2);
    RecordingCall first = put();
    RecordingCall second = put();
    openSessionIn(1);
    streams.last().breakOff();
    time.passMillis(100);
    RecordingCall later = put();
    ScriptedStreams.Stream again = streams.last();
    List<Operation> sent = again.operations();
    assertThat(sent).hasSize(3).allMatch(each -> each.getOnce().getCluster() == 1);

    again.answer(sent.get(0), ofOtherCluster(ErrorCode.SESSION_EXPIRED));
    again.answer(sent.get(2), ofOtherCluster(ErrorCode.SESSION_EXPIRED));
    openSessionIn(2);
    again.answer(sent.get(1), ofOtherCluster(ErrorCode.SESSION_EXPIRED));

    assertThat(List.of(first.end, second.end))
        .containsOnly("unknown: the cluster that it was sent to has been restored or replaced");
    assertThat(later.end).isEmpty();
    put();
    assertThat(again.lastOperation().getOnce().getCluster()).isEqualTo(2);
    assertThat(again.lastOperation().getOnce().getSequence())
        .as("the end of the old session leaves the new one open")
        .isEqualTo(2);
  }

  @Test
  void aSessionThatIsOlderThanTheIdentityLearnsItAndEndsOnlyThere() {
    put();
    openSessionIn(0);
    ScriptedStreams.Stream stream = streams.last();
    stream.answer(
        stream.lastOperation(),
        Result.newBuilder().setCluster(1).setPut(PutResponse.getDefaultInstance()));

    time.passMillis(2_100);
    assertThat(stream.lastOperation().hasKeepAlive()).isTrue();
    assertThat(stream.lastOperation().getCluster()).isEqualTo(1);

    engine.close(() -> {});
    assertThat(stream.lastOperation().getCloseSession().getSession()).isEqualTo(SESSION);
    assertThat(stream.lastOperation().getCluster()).isEqualTo(1);
  }

  @Test
  void aLeaseOfAnotherClusterIsLostAtOnceAndAlone() {
    keep("old", 5, 1);
    keep("new", 5, 2);
    time.passMillis(3_000);
    assertThat(renewals).extracting(each -> filled(each).getCluster()).containsExactly(1L, 2L);

    renewals.get(0).refused(ofOtherCluster(ErrorCode.LEASE_ENDED).getError());

    assertThat(losses).containsExactly("old CLUSTER_CHANGED");
  }

  @Test
  void aRestoreEndsOnlyTheLeasesThatItsBackupLacks() {
    keep("in the backup", 5, 1);
    keep("after the backup", 6, 1);
    time.passMillis(3_000);

    RenewLeasesResponse.Builder renewed = RenewLeasesResponse.newBuilder().addEnded(6);
    renewals.get(0).answered(Result.newBuilder().setCluster(2).setRenewLeases(renewed).build());
    time.passMillis(3_000);

    assertThat(losses).containsExactly("after the backup CLUSTER_CHANGED");
    assertThat(filled(renewals.get(1)).getCluster()).isEqualTo(2);
  }

  private RecordingCall put() {
    RecordingCall call = RecordingCall.put("k", time.nanoTime() + 30_000_000_000L);
    engine.add(call);
    engine.flush();
    return call;
  }

  private void openSessionIn(long cluster) {
    time.passMillis(1);
    Operation open = streams.last().lastOperation();
    assertThat(open.hasOpenSession()).isTrue();
    OpenSessionResponse.Builder opened =
        OpenSessionResponse.newBuilder().setSession(SESSION).setTtlMillis(6_000);
    streams.last().answer(open, Result.newBuilder().setCluster(cluster).setOpenSession(opened));
  }

  private static Result.Builder ofOtherCluster(ErrorCode code) {
    OtherClusterDetail.Builder detail = OtherClusterDetail.newBuilder().setNamed(1).setActual(2);
    return Result.newBuilder()
        .setCluster(2)
        .setError(Error.newBuilder().setCode(code).setOtherCluster(detail));
  }

  private ClockReading now() {
    return new ClockReading(time.nanoTime(), time.nanoTime());
  }

  private static Operation filled(Call call) {
    Operation.Builder operation = Operation.newBuilder();
    call.fill(operation);
    return operation.build();
  }

  private void keep(String name, long lease, long cluster) {
    LeaseKeeper.Holder holder =
        new LeaseKeeper.Holder() {
          @Override
          public boolean wantsRenewal() {
            return true;
          }

          @Override
          public void renewed(LeaseWindow window) {}

          @Override
          public void lost(LeaseLoss loss) {
            losses.add(name + " " + loss);
          }
        };
    var unused = keeper.keep(lease, cluster, new LeaseWindow(now(), 9_000_000_000L), holder);
  }
}
