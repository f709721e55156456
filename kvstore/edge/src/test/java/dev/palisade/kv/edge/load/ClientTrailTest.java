package dev.palisade.kv.edge.load;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.ClientsResponse;
import dev.palisade.proto.kv.LeaseClient;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientTrailTest {
  private final ClientTrail trail = new ClientTrail();

  @Test
  void theOldestNotesMakeRoom() {
    for (int i = 2; i <= 10_000; i++) {
      Operation.Builder renewal = Operation.newBuilder();
      renewal.getRenewLeasesBuilder().addLeases(1).addLeases(i);
      Result.Builder result = Result.newBuilder();
      result.getRenewLeasesBuilder().addTtlMillis(1_000);
      ended(renewal, result);
      result.getErrorBuilder().getUnguardedBuilder().setPrefix(copyFromUtf8("p" + i));
      ended(Operation.newBuilder(), result);
    }
    ClientsResponse report = trail.report(List.of(1L, 2L, 10_000L), 0);

    assertThat(report.getLeasesList())
        .extracting(LeaseClient::getLease)
        .containsExactly(1L, 10_000L);
    assertThat(report.getRefusalsList()).hasSize(128);
    assertThat(report.getRefusalsList().getLast().getBy().toStringUtf8()).isEqualTo("p10000");
  }

  @Test
  void aConflictOnTheWrittenKeyIsNoRefusal() {
    for (String compared : List.of("pod", "lock/1f")) {
      Operation.Builder txn = Operation.newBuilder();
      txn.getTxnBuilder().addComparesBuilder().setKey(copyFromUtf8(compared));
      txn.getTxnBuilder().addSuccessBuilder().getPutBuilder().setKey(copyFromUtf8("pod"));
      Result.Builder failed = Result.newBuilder();
      failed.getTxnBuilder().setSucceeded(false);
      ended(txn, failed);
    }
    assertThat(trail.report(List.of(), 0).getRefusalsList())
        .extracting(write -> write.getBy().toStringUtf8())
        .containsExactly("lock/1f");
  }

  @Test
  void aLeaseThatHasEndedWasNotRenewed() {
    Operation.Builder renewal = Operation.newBuilder();
    renewal.getRenewLeasesBuilder().addLeases(1).addLeases(2);
    Result.Builder result = Result.newBuilder();
    result.getRenewLeasesBuilder().addEnded(1);
    ended(renewal, result);

    assertThat(trail.report(List.of(1L, 2L), 0).getLeasesList())
        .extracting(LeaseClient::getLease)
        .containsExactly(2L);
  }

  private void ended(Operation.Builder operation, Result.Builder result) {
    trail.ended(CallSubject.of(operation.build()), result, ClientName::getDefaultInstance, 0);
  }
}
