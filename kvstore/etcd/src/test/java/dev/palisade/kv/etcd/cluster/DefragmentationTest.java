package dev.palisade.kv.etcd.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.admission.DiskBudget;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.admission.StateBudget;
import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.proto.etcd.AlarmAction;
import dev.palisade.proto.etcd.AlarmRequest;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.DefragmentRequest;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.HashKVRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import io.grpc.Deadline;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** etcd's runbook frees what the newest revision has deleted, if much space depends on it. */
class DefragmentationTest {
  private final OneEtcdNode node = new OneEtcdNode();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel());
  private final MaintenanceGrpc.MaintenanceBlockingStub maintenance =
      MaintenanceGrpc.newBlockingStub(node.channel());

  @ParameterizedTest(name = "{0} of {1} MiB, compacted at {2}")
  @CsvSource({
    "1, 1000, 4, 4",
    "600, 1000, 4, 5",
    "600, 1000, 3, 3",
    "1000, 1000, 4, 5",
    "1000, 1000, 3, 3"
  })
  void theNewestChangesGoOnlyAfterACompactionThatAskedForThem(
      long usedMib, long quotaMib, long compactAt, long firstWatched) {
    for (String key : List.of("a", "b")) {
      kv.put(PutRequest.newBuilder().setKey(copyFromUtf8(key)).build());
    }
    kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("a")).build());
    StateBudget size = new StateBudget(usedMib << 20, quotaMib << 20, true);
    node.space().observe(new Space.Measurement(DiskBudget.UNKNOWN, size));

    kv.compact(CompactionRequest.newBuilder().setRevision(compactAt).build());
    maintenance.defragment(DefragmentRequest.getDefaultInstance());
    maintenance.alarm(AlarmRequest.newBuilder().setAction(AlarmAction.DEACTIVATE).build());

    assertThat(maintenance.hashKV(HashKVRequest.getDefaultInstance()).getCompactRevision())
        .isEqualTo(firstWatched);
    assertThat(
            kv.range(RangeRequest.newBuilder().setKey(copyFromUtf8("b")).setRevision(4).build())
                .getCount())
        .isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"600, true", "1000, false"})
  void slowWorkIsAnsweredBeforeTheDeadlineUnlessTheStoreIsFull(long usedMib, boolean isAnswered) {
    kv.put(PutRequest.newBuilder().setKey(copyFromUtf8("a")).build());
    kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("a")).build());
    StateBudget size = new StateBudget(usedMib << 20, 1000 << 20, true);
    node.space().observe(new Space.Measurement(DiskBudget.UNKNOWN, size));
    kv.compact(CompactionRequest.newBuilder().setRevision(3).build());
    Deadline.Ticker clock =
        new Deadline.Ticker() {
          @Override
          public long nanoTime() {
            return node.nowNanos();
          }
        };
    node.letSync(false);

    var answer =
        MaintenanceGrpc.newFutureStub(node.channel())
            .withDeadline(Deadline.after(1, TimeUnit.SECONDS, clock))
            .defragment(DefragmentRequest.getDefaultInstance());
    node.pass(700);
    assertThat(answer.isDone()).isFalse();
    node.pass(200);

    assertThat(answer.isDone()).isEqualTo(isAnswered);
    node.letSync(true);
    assertThat(node.resultOf(answer).getHeader().getRevision()).isEqualTo(3);
  }
}
