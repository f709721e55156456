package dev.palisade.system.console;

import static com.google.protobuf.ByteString.copyFromUtf8;

import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.proto.etcd.LockResponse;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/** A client of etcd's API with a connection of its own, and a name in its user agent. */
final class EtcdUser implements AutoCloseable {
  private final ManagedChannel channel;

  EtcdUser(String endpoint, String name) {
    channel =
        ManagedChannelBuilder.forTarget(endpoint)
            .usePlaintext()
            .userAgent(name)
            .maxInboundMessageSize(64 << 20)
            .build();
  }

  /** Until it is closed. */
  void repeat(int pauseMillis, IntConsumer action) {
    Thread.ofVirtual()
        .start(
            () -> {
              for (int round = 0; !channel.isShutdown(); round++) {
                try {
                  action.accept(round);
                } catch (StatusRuntimeException busy) {
                  // The test waits for the effect of later rounds.
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
              }
            });
  }

  KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
  }

  void put(String key, String value, long lease) {
    kv().put(
            PutRequest.newBuilder()
                .setKey(copyFromUtf8(key))
                .setValue(copyFromUtf8(value))
                .setLease(lease)
                .build());
  }

  void fill(String prefix, int hundreds, int valueBytes, long lease) {
    for (int first = 0; first < 100 * hundreds; first += 100) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int key = first; key < first + 100; key++) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(copyFromUtf8(prefix + key))
            .setValue(copyFromUtf8("x".repeat(valueBytes)))
            .setLease(lease);
      }
      kv().txn(txn.build());
    }
  }

  /** The keys below this name and a slash. */
  static RangeRequest.Builder below(String name) {
    return RangeRequest.newBuilder()
        .setKey(copyFromUtf8(name + "/"))
        .setRangeEnd(copyFromUtf8(name + "0"));
  }

  long lease(long id) {
    return LeaseGrpc.newBlockingStub(channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(900).build())
        .getID();
  }

  Future<LockResponse> lock(String name, long lease) {
    return LockGrpc.newFutureStub(channel)
        .lock(LockRequest.newBuilder().setName(copyFromUtf8(name)).setLease(lease(lease)).build());
  }

  /** Writes as a holder does whose key revision 1 has created; returns whether it could. */
  boolean putAsHolder(String lockKey, String key) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addCompareBuilder()
        .setKey(copyFromUtf8(lockKey))
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(1);
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(copyFromUtf8(key));
    return kv().txn(txn.build()).getSucceeded();
  }

  void watchWithoutReading(String name) {
    ClientCall<WatchRequest, WatchResponse> call =
        channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(below(name).getKey())
        .setRangeEnd(below(name).getRangeEnd());
    call.sendMessage(request.build());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
