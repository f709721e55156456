package dev.palisade.cli;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** The part of the {@link WarmUp} that calls etcd's API on every node, as Kubernetes does. */
final class EtcdWarmUp {
  private static final int CALLERS_OF_A_NODE = 4;
  private static final long SECONDS = 4;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[512]);

  private EtcdWarmUp() {}

  static void run(List<Integer> ports) {
    List<ManagedChannel> channels = ports.stream().map(EtcdWarmUp::connect).toList();
    try (ExecutorService callers = Executors.newCachedThreadPool()) {
      for (int caller = 0; caller < CALLERS_OF_A_NODE * channels.size(); caller++) {
        ManagedChannel channel = channels.get(caller % channels.size());
        ByteString key = ByteString.copyFromUtf8("/registry/" + caller);
        callers.execute(() -> call(channel, key));
      }
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }

  private static ManagedChannel connect(int port) {
    return Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
        .directExecutor()
        .build();
  }

  private static void call(ManagedChannel channel, ByteString key) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    var kv = KVGrpc.newBlockingV2Stub(channel).withDeadlineAfter(3 * SECONDS, TimeUnit.SECONDS);
    var watch =
        WatchGrpc.newBlockingV2Stub(channel)
            .withDeadlineAfter(3 * SECONDS, TimeUnit.SECONDS)
            .watch();
    PutRequest put = PutRequest.newBuilder().setKey(key).setValue(VALUE).build();
    RangeRequest get = RangeRequest.newBuilder().setKey(key).build();
    try {
      watch.write(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key).setPrevKv(true))
              .build());
      watch.read();
      while (System.nanoTime() - end < 0) {
        kv.put(put);
        watch.read();
        kv.txn(update(put, get, kv.range(get).getKvs(0).getModRevision()));
        watch.read();
      }
    } catch (StatusException e) {
      LoggerFactory.getLogger(EtcdWarmUp.class).warn("a caller of the warm-up ends early", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static TxnRequest update(PutRequest put, RangeRequest get, long revision) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(put.getKey())
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(revision))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .addFailure(RequestOp.newBuilder().setRequestRange(get))
        .build();
  }
}
