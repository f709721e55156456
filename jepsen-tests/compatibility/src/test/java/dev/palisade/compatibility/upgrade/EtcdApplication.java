package dev.palisade.compatibility.upgrade;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.palisade.client.Bytes;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.UnlockRequest;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * A client of etcd. It holds a fence, and a lock under a lease with a chosen id, for which another
 * one waits. Each of the two protects one key of its {@link EtcdLoad}.
 */
final class EtcdApplication implements Workload, AutoCloseable {
  private static final String FENCE = "etcd";
  private static final String FENCE_KEY = "palisade/fences/" + FENCE;
  private static final String LOCK = "mutex";
  private static final int LEVEL = 4;
  private static final long HOLDER = -1;
  private static final long SUCCESSOR = -2;
  private static final long LEASE_SECONDS = 3_600;

  private final EtcdPorts ports;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final long staleToken;
  private final Compare holds;
  private final Compare waits;
  private final EtcdLoad load;
  private int turns;

  EtcdApplication(MixedCluster cluster, Application beside) {
    for (String node : cluster.endpoints()) {
      await("the feature level of the etcd port")
          .atMost(PATIENCE)
          .until(() -> beside.root().status(node).featureLevel() >= LEVEL);
    }
    ports = new EtcdPorts(cluster, beside.rootToken());
    grant(HOLDER);
    grant(SUCCESSOR);
    staleToken = put(0, FENCE_KEY, 0);
    Compare hasToken = created(FENCE_KEY, put(1, FENCE_KEY, 0));
    lock(2, LOCK, HOLDER);
    holds = placeOf(LOCK + "/" + HOLDER);
    // A call of Lock ends with its node. The key of Go's mutex outlasts that.
    put(0, LOCK + "/" + SUCCESSOR, SUCCESSOR);
    waits = placeOf(LOCK + "/" + SUCCESSOR);
    beside.root().fences().protect(EtcdLoad.FENCED_KEY, FENCE);
    beside.root().fences().protectByLock(Bytes.of(EtcdLoad.LOCKED_KEY), Bytes.of(LOCK));
    load = new EtcdLoad(ports, List.of(hasToken, holds));
  }

  @Override
  public void check() throws Exception {
    load.awaitProgress();
    for (int port = 0; port < ports.count(); port++) {
      assertOnlyOwnersWrite(port);
      assertALockPassesOn(port);
    }
  }

  private void assertOnlyOwnersWrite(int port) {
    assertThat(putIf(port, created(FENCE_KEY, staleToken), EtcdLoad.FENCED_KEY))
        .as("a write with a stale token")
        .isFalse();
    assertThatThrownBy(() -> put(port, EtcdLoad.FENCED_KEY, 0)).hasMessageContaining("unguarded:");
    assertThatThrownBy(() -> putIf(port, waits, EtcdLoad.LOCKED_KEY))
        .hasMessageContaining("unguarded:");
    ClientInterceptor stale = EtcdPorts.header("palisade-fence", FENCE + "=" + staleToken);
    PutRequest put = PutRequest.newBuilder().setKey(copyFromUtf8(EtcdLoad.FENCED_KEY)).build();
    assertThatThrownBy(
            () ->
                ports.call(port, to -> KVGrpc.newBlockingStub(to).withInterceptors(stale).put(put)))
        .hasMessageContaining("fenced:");
  }

  /** The holder, the waiter and the unlock each use another node. */
  private void assertALockPassesOn(int port) throws Exception {
    String name = "turn-" + turns++;
    UnlockRequest unlock = UnlockRequest.newBuilder().setKey(lock(port, name, HOLDER)).build();
    Future<ByteString> next = threads.submit(() -> lock(port + 1, name, SUCCESSOR));
    Compare place = placeOf(name + "/" + SUCCESSOR);
    assertThat(next).isNotDone();

    ports.call(port + 2, to -> LockGrpc.newBlockingStub(to).unlock(unlock));

    assertThat(next.get()).isEqualTo(place.getKey());
  }

  /** The lock passes on with the end of its lease, and so does the right to write. */
  @Override
  public void finish() throws Exception {
    load.stopAndCheck();

    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(HOLDER).build();
    once(Status.Code.NOT_FOUND, to -> LeaseGrpc.newBlockingStub(to).leaseRevoke(revoke));
    assertThat(lock(1, LOCK, SUCCESSOR)).isEqualTo(waits.getKey());
    assertThat(putIf(2, holds, EtcdLoad.LOCKED_KEY)).as("a write of the former holder").isFalse();
    assertThat(putIf(2, waits, EtcdLoad.LOCKED_KEY)).as("a write of its successor").isTrue();
  }

  private void grant(long lease) {
    LeaseGrantRequest grant =
        LeaseGrantRequest.newBuilder().setID(lease).setTTL(LEASE_SECONDS).build();
    once(Status.Code.FAILED_PRECONDITION, to -> LeaseGrpc.newBlockingStub(to).leaseGrant(grant));
  }

  /** Makes a call that gets this status if an earlier attempt took effect. */
  private void once(Status.Code repeated, Function<Channel, ?> call) {
    AtomicInteger attempts = new AtomicInteger();
    try {
      ports.call(
          0,
          to -> {
            attempts.incrementAndGet();
            return call.apply(to);
          });
    } catch (StatusRuntimeException e) {
      if (attempts.get() == 1 || e.getStatus().getCode() != repeated) {
        throw e;
      }
    }
  }

  private ByteString lock(int port, String name, long lease) {
    LockRequest lock = LockRequest.newBuilder().setName(copyFromUtf8(name)).setLease(lease).build();
    return ports.call(port, to -> LockGrpc.newBlockingStub(to).lock(lock)).getKey();
  }

  private long put(int port, String key, long lease) {
    PutRequest put = PutRequest.newBuilder().setKey(copyFromUtf8(key)).setLease(lease).build();
    return ports.call(port, to -> KVGrpc.newBlockingStub(to).put(put)).getHeader().getRevision();
  }

  private boolean putIf(int port, Compare compare, String key) {
    TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(compare);
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(copyFromUtf8(key));
    return ports.call(port, to -> KVGrpc.newBlockingStub(to).txn(txn.build())).getSucceeded();
  }

  /** Waits for this key of a lock, and returns the compare that its owner sends. */
  private Compare placeOf(String key) {
    RangeRequest get = RangeRequest.newBuilder().setKey(copyFromUtf8(key)).build();
    RangeResponse found =
        await(key)
            .atMost(PATIENCE)
            .until(
                () -> ports.call(0, to -> KVGrpc.newBlockingStub(to).range(get)),
                answer -> answer.getCount() == 1);
    return created(key, found.getKvs(0).getCreateRevision());
  }

  private static Compare created(String key, long revision) {
    return Compare.newBuilder()
        .setKey(copyFromUtf8(key))
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(revision)
        .build();
  }

  @Override
  public void close() {
    load.close();
    threads.shutdownNow();
    ports.close();
  }
}
