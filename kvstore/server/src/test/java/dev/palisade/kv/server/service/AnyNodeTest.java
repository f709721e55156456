package dev.palisade.kv.server.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.TransferLeadershipRequest;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plain gRPC clients of real nodes need not know who leads. */
class AnyNodeTest {
  private static final long PATIENCE_SECONDS = 60;

  @TempDir Path directory;

  @Test
  @Tag("long")
  void aFollowerServesTheLargestWriteAndTheActionsOfOperators() throws Exception {
    try (ServerCluster cluster = start()) {
      NodeId follower = cluster.follower();
      ByteString value = ByteString.copyFrom(new byte[1_040_000]);
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = 0; i < 4; i++) {
        TxnPut.Builder put = TxnPut.newBuilder().setKey(copyFromUtf8("k" + i)).setValue(value);
        txn.addSuccess(TxnOperation.newBuilder().setPut(put));
      }
      KvGrpc.KvBlockingStub kv =
          cluster.kv(follower).withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);

      assertThat(kv.txn(txn.build()).getRevision()).isEqualTo(2);
      GetRequest get = GetRequest.newBuilder().setKey(copyFromUtf8("k3")).build();
      assertThat(kv.get(get).getKv().getValue()).isEqualTo(value);

      NodeId leader = cluster.leader();
      NodeId third = new NodeId(6 - leader.value() - follower.value());
      TransferLeadershipRequest transfer =
          TransferLeadershipRequest.newBuilder().setTo(third.value()).build();
      assertThat(cluster.node(follower).transferLeadership(transfer).getLeader())
          .isEqualTo(third.value());
      assertThat(kv.put(put("after")).getRevision()).isGreaterThan(2);
      ChangeMembershipRequest remove =
          ChangeMembershipRequest.newBuilder().addRemove(third.value()).build();
      var changed = cluster.node(follower).changeMembership(remove);
      assertThat(changed.getMembersList())
          .extracting(Member::getNode)
          .containsExactlyInAnyOrder(follower.value(), leader.value());
      assertThat(changed.getRetiredList()).containsExactly(third.value());
      Awaitility.await("the status has the retired id")
          .atMost(Duration.ofSeconds(PATIENCE_SECONDS))
          .until(
              () ->
                  cluster
                      .node(follower)
                      .status(StatusRequest.getDefaultInstance())
                      .getRetiredList(),
              changed.getRetiredList()::equals);
      assertThat(cluster.halts).isEmpty();
    }
  }

  @Test
  void writesThroughAFollowerTakeEffectOnceThoughTheLeaderCrashes() throws Exception {
    try (ServerCluster cluster = start();
        ExecutorService threads = Executors.newCachedThreadPool()) {
      KvGrpc.KvBlockingStub kv =
          cluster.kv(cluster.follower()).withDeadlineAfter(2 * PATIENCE_SECONDS, TimeUnit.SECONDS);
      Queue<Long> revisions = new ConcurrentLinkedQueue<>();
      // The writers never pause, so the crash meets puts in flight, whenever it comes.
      Runnable writer =
          () -> {
            while (!threads.isShutdown()) {
              revisions.add(kv.put(put("k")).getRevision());
            }
          };
      var writers = Stream.generate(() -> threads.submit(writer)).limit(32).toList();
      Awaitility.await("puts before the crash")
          .atMost(Duration.ofSeconds(PATIENCE_SECONDS))
          .until(revisions::size, count -> count > 100);

      cluster.crash(cluster.leader());
      revisions.add(kv.put(put("after the crash")).getRevision());
      threads.shutdown();
      for (Future<?> each : writers) {
        each.get();
      }

      long last = kv.put(put("last")).getRevision();
      assertThat(revisions).doesNotHaveDuplicates().allMatch(revision -> revision < last);
      assertThat(versionOf(kv, "k") + versionOf(kv, "after the crash"))
          .as("one version for each put")
          .isEqualTo(revisions.size());
    }
  }

  private static long versionOf(KvGrpc.KvBlockingStub kv, String key) {
    return kv.get(GetRequest.newBuilder().setKey(copyFromUtf8(key)).build()).getKv().getVersion();
  }

  private ServerCluster start() throws IOException {
    ServerCluster cluster = ServerCluster.of(directory);
    Awaitility.await("all nodes know the feature level that forwards")
        .atMost(Duration.ofSeconds(PATIENCE_SECONDS))
        .until(
            () ->
                cluster.running().stream()
                    .map(id -> cluster.server(id).node().replica().membership())
                    .allMatch(members -> members.featureLevel() >= FeatureLevel.ANY_NODE));
    return cluster;
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).build();
  }
}
