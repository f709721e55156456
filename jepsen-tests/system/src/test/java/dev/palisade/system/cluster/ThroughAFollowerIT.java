package dev.palisade.system.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.system.ProcessCluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that know only a follower get the guarantees of the leader, on both of its ports. */
@Timeout(300)
class ThroughAFollowerIT {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  @AutoClose private static ProcessCluster nodes;

  private final LocalCluster cluster = nodes.cluster();
  private final int leader = nodes.awaitLeader();
  private final ClusterFile.Node follower = cluster.file().node(leader % 3 + 1);
  private final PalisadeClient client = nodes.client();
  private final ManagedChannel nativePort = channelTo(follower.clientEndpoint());
  private final ManagedChannel etcdPort = channelTo(follower.etcdEndpoint().orElseThrow());
  private final KVGrpc.KVBlockingStub etcd =
      KVGrpc.newBlockingStub(etcdPort).withDeadlineAfter(PATIENCE);

  ThroughAFollowerIT() throws InterruptedException {}

  @BeforeAll
  static void start() throws Exception {
    // The follower stays one, and still believes in its leader while that is paused.
    nodes = ProcessCluster.create(3).keepLeader();
    try (PalisadeClient observer = nodes.start().client()) {
      for (String node : nodes.endpoints()) {
        await("the newest feature level at " + node)
            .atMost(PATIENCE)
            .until(() -> observer.status(node).featureLevel() == FeatureLevel.newest());
      }
    }
  }

  @AfterEach
  void disconnect() {
    client.close();
    nativePort.shutdownNow();
    etcdPort.shutdownNow();
  }

  @Test
  void theEtcdPortRefusesAStaleToken() {
    long stale = takeFence("a");
    client.fences().protect("job/", "job");
    assertThat(putsIf(isLive(stale), "job/state", "by a")).isTrue();
    long live = takeFence("b");
    assertThat(putsIf(isLive(live), "job/state", "by b")).isTrue();

    for (String key : List.of("job/state", "unprotected")) {
      DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(copyFromUtf8(key)).build();
      carrying(live).put(put(key, "by b"));

      assertThat(putsIf(isLive(stale), key, "late")).as("a late put of " + key).isFalse();
      assertRefused("fenced", () -> carrying(stale).put(put(key, "late")));
      assertRefused("fenced", () -> carrying(stale).deleteRange(delete));
      assertThat(client.get(key).text()).contains("by b");
    }
    assertRefused("unguarded", () -> etcd.put(put("job/state", "late")));
    assertThat(client.get("job/state").text()).contains("by b");
  }

  @Test
  void theEtcdPortRefusesAFormerHolderOfALock() {
    client.fences().protectByLock(Bytes.of("report/"), Bytes.of("mutex"));
    Compare first = lockWithLease(101);
    assertThat(putsIf(first, "report/state", "by a")).isTrue();
    leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(101).build());
    assertThat(putsIf(lockWithLease(102), "report/state", "by b")).isTrue();

    assertThat(putsIf(first, "report/state", "late")).isFalse();
    assertRefused("unguarded", () -> etcd.put(put("report/state", "late")));
    assertThat(client.get("report/state").text()).contains("by b");
  }

  @Test
  void aReadSeesEveryAcknowledgedWrite() throws Exception {
    KvGrpc.KvBlockingStub kv = KvGrpc.newBlockingStub(nativePort).withDeadlineAfter(PATIENCE);
    for (int round = 0; round < 100; round++) {
      long written = client.put("seen", "").revision();
      assertThat(kv.get(get("seen")).getKv().getModRevision()).isEqualTo(written);
      written = client.put("seen", "").revision();
      assertThat(etcd.range(range("seen")).getKvs(0).getModRevision()).isEqualTo(written);
    }
    try (PalisadeClient atLeader =
        PalisadeClient.builder()
            .endpoints(cluster.file().node(leader).clientEndpoint())
            .timeout(PATIENCE)
            .build()) {
      atLeader.put("seen", "");
      for (int round = 0; round < 3; round++) {
        assertReadsSeeAMissedWrite(atLeader);
      }
    }
  }

  /** The reads are sent while the follower certainly lacks the write. */
  private void assertReadsSeeAMissedWrite(PalisadeClient atLeader) throws Exception {
    assertThat(cluster.pause(follower.number())).isTrue();
    try {
      long written = atLeader.put("seen", "").revision();
      var got = KvGrpc.newFutureStub(nativePort).withDeadlineAfter(PATIENCE).get(get("seen"));
      var ranged = KVGrpc.newFutureStub(etcdPort).withDeadlineAfter(PATIENCE).range(range("seen"));
      cluster.resume(follower.number());

      assertThat(got.get().getKv().getModRevision()).isEqualTo(written);
      assertThat(ranged.get().getKvs(0).getModRevision()).isEqualTo(written);
    } finally {
      cluster.resume(follower.number());
    }
  }

  @Test
  void aFollowerThatReachesNobodyAnswersOnlyStaleReads() throws Exception {
    long written = client.put("alone", "").revision();
    // Both connections are open and warm, so that a wrong answer would arrive in time.
    etcd.range(range("alone"));
    KvGrpc.KvBlockingStub kv = KvGrpc.newBlockingStub(nativePort).withDeadlineAfter(PATIENCE);
    kv.get(get("alone"));
    int third = 6 - leader - follower.number();
    try {
      assertThat(cluster.pause(third) && cluster.pause(leader)).isTrue();

      List<Future<?>> reads =
          List.of(
              KvGrpc.newFutureStub(nativePort).withDeadlineAfter(PATIENCE).get(get("alone")),
              KVGrpc.newFutureStub(etcdPort).withDeadlineAfter(PATIENCE).range(range("alone")));

      // These follow on the same connections, so their answers show that the reads have arrived.
      RangeRequest stale = range("alone").toBuilder().setSerializable(true).build();
      assertThat(etcd.range(stale).getKvs(0).getModRevision()).isEqualTo(written);
      GetRequest staleGet = get("alone").toBuilder().setConsistency(Consistency.STALE).build();
      assertThat(kv.get(staleGet).getKv().getModRevision()).isEqualTo(written);
      for (Future<?> read : reads) {
        assertThatThrownBy(
                () -> read.get(500, TimeUnit.MILLISECONDS),
                "a linearizable read without a majority")
            .satisfiesAnyOf(
                waits -> assertThat(waits).isInstanceOf(TimeoutException.class),
                refused -> assertThat(refused).hasMessageContaining("UNAVAILABLE"));
      }
    } finally {
      cluster.resume(leader);
      cluster.resume(third);
    }
  }

  private long takeFence(String holder) {
    return etcd.put(put("palisade/fences/job", holder)).getHeader().getRevision();
  }

  private static Compare isLive(long token) {
    return Compare.newBuilder()
        .setKey(copyFromUtf8("palisade/fences/job"))
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(token)
        .build();
  }

  /** Returns the compare that proves ownership. */
  private Compare lockWithLease(long lease) {
    leases().leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build());
    LockRequest lock =
        LockRequest.newBuilder().setName(copyFromUtf8("mutex")).setLease(lease).build();
    ByteString key = LockGrpc.newBlockingStub(etcdPort).lock(lock).getKey();
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(etcd.range(range(key.toStringUtf8())).getKvs(0).getCreateRevision())
        .build();
  }

  private LeaseGrpc.LeaseBlockingStub leases() {
    return LeaseGrpc.newBlockingStub(etcdPort).withDeadlineAfter(PATIENCE);
  }

  private boolean putsIf(Compare compare, String key, String value) {
    RequestOp put = RequestOp.newBuilder().setRequestPut(put(key, value)).build();
    return etcd.txn(TxnRequest.newBuilder().addCompare(compare).addSuccess(put).build())
        .getSucceeded();
  }

  private KVGrpc.KVBlockingStub carrying(long token) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("palisade-fence", Metadata.ASCII_STRING_MARSHALLER), "job=" + token);
    return etcd.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static void assertRefused(String reason, ThrowingCallable write) {
    assertThatThrownBy(write, "a write that is " + reason)
        .hasMessageStartingWith("FAILED_PRECONDITION: palisade: " + reason);
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value)).build();
  }

  private static RangeRequest range(String key) {
    return RangeRequest.newBuilder().setKey(copyFromUtf8(key)).build();
  }

  private static GetRequest get(String key) {
    return GetRequest.newBuilder().setKey(copyFromUtf8(key)).build();
  }

  private static ManagedChannel channelTo(String endpoint) {
    return Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create()).build();
  }
}
