package dev.palisade.cli;

import com.google.protobuf.ByteString;
import dev.palisade.internal.tls.Tls;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/**
 * The part of the {@link WarmUp} that calls etcd's API on every node, as Kubernetes does, with and
 * without TLS. The JVM records a method as hot only after thousands of calls, so this counts calls.
 */
final class EtcdWarmUp {

  private static final int KEYS = 5_003;
  private static final int CALLS_BETWEEN_LISTS = 3_001;
  private static final long MOST_SECONDS = 12;
  private static final ByteString FROM = ByteString.copyFromUtf8("/registry/");
  private static final ByteString TO = ByteString.copyFromUtf8("/registry0");
  private static final ByteString SHORT = ByteString.copyFrom(new byte[128]);
  private static final ByteString LONG = ByteString.copyFrom(new byte[2_048]);

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final AtomicInteger begun = new AtomicInteger();
  private final int calls;
  private final CountDownLatch callers;

  EtcdWarmUp(int calls, int inFlight) {
    this.calls = calls;
    callers = new CountDownLatch(inFlight);
  }

  /**
   * @throws IllegalStateException if all callers have failed
   */
  void run(List<String> plain, List<String> secure, Tls tls) throws InterruptedException {
    try {
      secure.forEach(
          each -> connect(NettyChannelBuilder.forTarget(each).sslContext(tls.toServers())));
      channels.forEach(EtcdWarmUp::watch);
      plain.forEach(each -> connect(NettyChannelBuilder.forTarget(each).usePlaintext()));
      for (long caller = callers.getCount(); caller > 0; caller--) {
        callNext();
      }
      if (callers.await(MOST_SECONDS, TimeUnit.SECONDS) && begun.get() < calls) {
        throw new IllegalStateException("all callers of etcd's API have failed");
      }
    } finally {
      LoggerFactory.getLogger(EtcdWarmUp.class)
          .info("the warm-up has made {} calls", begun.getAndSet(calls));
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }

  private void connect(NettyChannelBuilder builder) {
    channels.add(
        builder.directExecutor().disableRetry().maxInboundMessageSize(Integer.MAX_VALUE).build());
  }

  /** It gets about a fifth of the changes. */
  private static void watch(ManagedChannel channel) {
    WatchCreateRequest.Builder some =
        WatchCreateRequest.newBuilder().setKey(keyOf(1)).setRangeEnd(keyOf(2)).setPrevKv(true);
    WatchGrpc.newStub(channel)
        .watch(new Ignored<>(() -> {}, () -> {}))
        .onNext(WatchRequest.newBuilder().setCreateRequest(some).build());
  }

  private void callNext() {
    int number = begun.getAndIncrement();
    if (number >= calls) {
      callers.countDown();
      return;
    }
    KVGrpc.KVStub kv = KVGrpc.newStub(channels.get(number % channels.size()));
    kv = number % 7 < 3 ? kv : kv.withDeadlineAfter(MOST_SECONDS, TimeUnit.SECONDS);
    PutRequest.Builder put = PutRequest.newBuilder().setKey(keyOf(number % KEYS));
    RangeRequest.Builder get = RangeRequest.newBuilder().setKey(put.getKey());
    if (number % CALLS_BETWEEN_LISTS == 0) {
      // Every other list is of an earlier revision; most calls make one.
      kv.range(
          get.setKey(FROM)
              .setRangeEnd(TO)
              .setLimit(KEYS - 1)
              .setRevision(number % 2 * (number / 2L))
              .build(),
          thenNext());
    } else if (number % 5 < 2) {
      kv.put(put.setValue(SHORT).build(), thenNext());
    } else if (number % 5 < 4) {
      kv.txn(
          update(
              put.setValue(LONG),
              get,
              number % 11 == 0 ? Compare.CompareResult.EQUAL : Compare.CompareResult.NOT_EQUAL),
          thenNext());
    } else {
      kv.range(get.build(), thenNext());
    }
  }

  private <T> StreamObserver<T> thenNext() {
    return new Ignored<>(this::callNext, callers::countDown);
  }

  private static ByteString keyOf(int number) {
    return FROM.concat(ByteString.copyFromUtf8(Integer.toString(number)));
  }

  private static TxnRequest update(
      PutRequest.Builder put, RangeRequest.Builder get, Compare.CompareResult result) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(put.getKey())
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(result)
                .setModRevision(1))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .addFailure(RequestOp.newBuilder().setRequestRange(get))
        .build();
  }

  private record Ignored<T>(Runnable completed, Runnable failed) implements StreamObserver<T> {
    @Override
    public void onNext(T answer) {}

    @Override
    public void onError(Throwable error) {
      failed.run();
    }

    @Override
    public void onCompleted() {
      completed.run();
    }
  }
}
