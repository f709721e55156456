package dev.palisade.compatibility.upgrade;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Lease;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A name that a native lock and an etcd lock both hold, as 0.5.0 allows. Both finish their turn
 * after the upgrade, and from then on the name has one holder.
 */
final class TwoHolders implements Workload {
  private static final String NAME = "payroll";
  private static final AcquireOptions NATIVE = AcquireOptions.ttl(PATIENCE);
  private static final AcquireOptions OF_ETCD = NATIVE.etcd();

  private final MixedCluster cluster;
  private final Application beside;
  private final PalisadeClient root;
  private final LockHandle nativeHolder;
  private final LockHandle etcdHolder;

  TwoHolders(MixedCluster cluster, Application beside) {
    this.cluster = cluster;
    this.beside = beside;
    root = beside.root();
    nativeHolder = root.locks().acquire(NAME, NATIVE);
    etcdHolder = root.locks().acquire(NAME, OF_ETCD);
  }

  @Override
  public void check() {
    assertWrites(nativeHolder);
    assertWrites(etcdHolder);
  }

  @Override
  public void finish() throws Exception {
    check();
    nativeHolder.close();
    assertIsBusyFor(NATIVE);

    LockHandle next = passOn(etcdHolder, NATIVE);
    assertIsBusyFor(OF_ETCD);
    assertAClientOfEtcdCannotQueue();

    try (LockHandle last = passOn(next, OF_ETCD)) {
      assertIsBusyFor(NATIVE);
      assertWrites(last);
    }
  }

  private LockHandle passOn(LockHandle holder, AcquireOptions kind) throws Exception {
    CompletableFuture<LockHandle> waiter = root.locks().acquireAsync(NAME, kind);
    assertWrites(holder);
    assertThat(waiter).isNotDone();
    holder.close();

    LockHandle next = waiter.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(next.token().token()).isGreaterThan(holder.token().token());
    assertWrites(next);
    return next;
  }

  private void assertIsBusyFor(AcquireOptions kind) {
    assertThat(root.locks().get(NAME, kind).tryLock()).as("a second holder").isFalse();
  }

  private void assertAClientOfEtcdCannotQueue() {
    try (EtcdPorts ports = new EtcdPorts(cluster, beside.rootToken());
        Lease lease = root.leases().grant(PATIENCE)) {
      PutRequest place =
          PutRequest.newBuilder()
              .setKey(copyFromUtf8(NAME + "/" + Long.toHexString(lease.id())))
              .setLease(lease.id())
              .build();

      assertThatThrownBy(() -> ports.call(0, to -> KVGrpc.newBlockingStub(to).put(place)))
          .isInstanceOf(StatusRuntimeException.class)
          .hasMessageContaining("native");
    }
  }

  private void assertWrites(LockHandle holder) {
    assertThat(holder.isHeld()).as("%s is held", holder.token()).isTrue();
    root.put("paid", holder.token().toString(), WriteOptions.fencedBy(holder));
  }
}
