package dev.palisade.system.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.server.memory.MemoryPlan;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.ObserveRequest;
import dev.palisade.proto.kv.Operation;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.awaitility.Awaitility;

/** Clients that take all that a node lets them hold, and keep it until they are closed. */
final class Crowd implements AutoCloseable {
  /** With its header, such an array takes two regions of the heap: the most for its size. */
  private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);

  private static final ByteString KEY = ByteString.copyFromUtf8("large");

  private final int nativePort;
  private final int etcdPort;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<Socket> uploads = new ArrayList<>();
  private final List<Channel> nativeWriters = new ArrayList<>();
  private final List<Channel> writers = new ArrayList<>();
  private final List<Channel> deaf = new ArrayList<>();
  private final List<OperationStream> waiters = new ArrayList<>();

  /** Opens the streams that it needs later, while there is room. */
  Crowd(int nativePort, int etcdPort) {
    this.nativePort = nativePort;
    this.etcdPort = etcdPort;
    for (int i = 0; i < 16; i++) {
      writers.add(connect(etcdPort));
      nativeWriters.add(connect(nativePort));
      waiters.add(stream());
      deaf.add(connect(nativePort));
    }
  }

  OperationStream stream() {
    return new OperationStream(connect(nativePort), true);
  }

  /** Senders of JSON stop in the middle of large requests. */
  void beginUploads(MemoryPlan plan) throws IOException {
    for (int i = 0; i < plan.get(Budget.OPEN_REQUEST_BYTES) / LARGE.size() * 7 / 8; i++) {
      uploads.add(new Socket("127.0.0.1", etcdPort));
      OutputStream out = uploads.getLast().getOutputStream();
      ByteString.copyFromUtf8("POST /v3/kv/put HTTP/1.1\r\nContent-Length: 2000000\r\n\r\n{")
          .concat(LARGE)
          .writeTo(out);
    }
  }

  void abortUploads() throws IOException {
    for (Socket each : uploads) {
      each.close();
    }
  }

  /**
   * Opens the remaining connections, and on them more streams and watches than the node takes;
   * returns how many watches it got.
   */
  int watch(MemoryPlan plan) {
    int connections = (int) plan.get(Budget.CONNECTIONS) - channels.size();
    long streams = Math.ceilDiv(plan.get(Budget.CALLS), connections);
    String keys =
        "w%0" + (plan.get(Budget.WATCH_KEY_BYTES) / plan.get(Budget.WATCHES) / 2 - 2) + "d";
    Queue<String> errors = new ConcurrentLinkedQueue<>();
    AtomicInteger watches = new AtomicInteger();
    AtomicInteger refused = new AtomicInteger();
    List<Channel> own = new ArrayList<>();
    for (int i = 0; i < streams * connections; i++) {
      if (i < connections) {
        own.add(connect(etcdPort));
      }
      WatchGrpc.newStub(own.get(i % connections))
          .watch(
              new Answers<>(
                  answer -> (answer.getCanceled() ? refused : watches).incrementAndGet(), errors))
          .onNext(
              WatchRequest.newBuilder()
                  .setCreateRequest(
                      WatchCreateRequest.newBuilder()
                          .setKey(ByteString.copyFromUtf8(keys.formatted(i))))
                  .build());
      int sent = i + 1;
      if (sent % 100 == 0) {
        await(() -> watches.get() + refused.get() + errors.size() >= sent);
      }
    }
    assertThat(errors.stream().distinct()).anyMatch(error -> error.contains("too many requests"));
    return watches.get();
  }

  /** More calls wait for a lock than the node takes. */
  void awaitLocks(MemoryPlan plan) throws InterruptedException {
    int calls = (int) plan.get(Budget.WAITING_CALLS) / 10;
    for (OperationStream each : waiters) {
      each.send(
          0,
          calls,
          i ->
              Operation.newBuilder()
                  .setObserve(
                      ObserveRequest.newBuilder()
                          .setLock("o%0150d".formatted(i))
                          .setAtMostMillis(600_000)));
      // A call is in flight until it waits. Without this read, a slow node meets that limit first.
      each.send(
          calls,
          calls + 1,
          _ ->
              Operation.newBuilder()
                  .setGet(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("none"))));
      var _ = each.next();
    }
    assertThat(waiters.getLast().next().getError().getMessage()).contains("calls wait for locks");
  }

  /**
   * Writes more large values than may be in flight, while others ask for them and read nothing;
   * returns how many were stored.
   */
  int flood(int rounds) {
    AtomicInteger stored = new AtomicInteger();
    for (int round = 0; round < rounds; round++) {
      Queue<String> ends = new ConcurrentLinkedQueue<>();
      for (Channel each : writers) {
        KVGrpc.newStub(each)
            .put(
                PutRequest.newBuilder().setKey(KEY).setValue(LARGE).build(),
                new Answers<>(_ -> stored.incrementAndGet(), ends));
      }
      for (Channel each : nativeWriters) {
        var put = Operation.newBuilder().getPutBuilder().setKey(KEY).setValue(LARGE).build();
        KvGrpc.newStub(each).put(put, new Answers<>(_ -> stored.incrementAndGet(), ends));
      }
      for (Channel each : deaf) {
        new OperationStream(each, false)
            .send(0, 6, _ -> Operation.newBuilder().setGet(GetRequest.newBuilder().setKey(KEY)));
      }
      await(() -> ends.size() == writers.size() + nativeWriters.size());
    }
    return stored.get();
  }

  private Channel connect(int port) {
    channels.add(
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .proxyDetector(_ -> null)
            .directExecutor()
            .disableRetry()
            .flowControlWindow(64 << 10)
            .build());
    return channels.getLast();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .until(condition);
  }

  @Override
  public void close() throws IOException {
    abortUploads();
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private record Answers<T>(Consumer<T> receiver, Queue<String> errors)
      implements StreamObserver<T> {
    @Override
    public void onNext(T answer) {
      receiver.accept(answer);
    }

    @Override
    public void onError(Throwable error) {
      errors.add(String.valueOf(error.getMessage()));
    }

    @Override
    public void onCompleted() {
      errors.add("completed");
    }
  }
}
