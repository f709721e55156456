package dev.palisade.compatibility.upgrade;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Counts up two keys in nested transactions through all etcd ports in turn, and watches them on
 * each port. A transaction compares the count, so it is safe to repeat after an unknown outcome.
 * Every watch must see each count once, in order, and for both keys in one revision.
 */
final class EtcdLoad implements AutoCloseable {
  static final String FENCED_KEY = "etcd/fenced";
  static final String LOCKED_KEY = "etcd/locked";

  private static final int COUNTS_OF_A_STEP = 30;
  private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(100);

  private record Write(long revision, String key, String value) {}

  private final EtcdPorts ports;
  private final List<Compare> ownership;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private final Queue<Write> acknowledged = new ConcurrentLinkedQueue<>();
  private final List<Queue<Write>> watched = new ArrayList<>();
  private volatile boolean writing = true;

  /**
   * @param ownership the compares that allow a write of both keys
   */
  EtcdLoad(EtcdPorts ports, List<Compare> ownership) {
    this.ports = ports;
    this.ownership = ownership;
    clients.add(threads.submit(this::write));
    for (int each = 0; each < ports.count(); each++) {
      int port = each;
      Queue<Write> seen = new ConcurrentLinkedQueue<>();
      watched.add(seen);
      clients.add(threads.submit(() -> watch(port, seen)));
    }
  }

  /** Waits until more transactions are acknowledged, and watched on every port. */
  void awaitProgress() {
    awaitWatched(acknowledged.size() + 2 * COUNTS_OF_A_STEP);
  }

  /** Ends the writes, and compares them with what each watch saw. */
  void stopAndCheck() throws Exception {
    writing = false;
    clients.getFirst().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    awaitWatched(acknowledged.size());
    for (Queue<Write> seen : watched) {
      assertThat(List.copyOf(seen))
          .as("what a watch of etcd saw")
          .isEqualTo(List.copyOf(acknowledged));
    }
  }

  private void awaitWatched(int writes) {
    await("the watches of etcd")
        .atMost(PATIENCE)
        .until(this::watchedByAll, count -> count >= writes);
  }

  /** Throws if a client has failed. */
  private int watchedByAll() throws ExecutionException, InterruptedException {
    for (Future<?> client : clients) {
      if (client.isDone()) {
        client.get();
      }
    }
    return watched.stream().mapToInt(Queue::size).min().orElseThrow();
  }

  private Void write() throws InterruptedException {
    for (int count = 1; writing; count++) {
      long revision = countTo(count);
      acknowledged.add(new Write(revision, FENCED_KEY, Integer.toString(count)));
      acknowledged.add(new Write(revision, LOCKED_KEY, Integer.toString(count)));
    }
    return null;
  }

  /** Returns the revision of the write. */
  private long countTo(int count) throws InterruptedException {
    ByteString key = copyFromUtf8(FENCED_KEY);
    ByteString value = copyFromUtf8(Integer.toString(count));
    TxnRequest.Builder txn = TxnRequest.newBuilder().addAllCompare(ownership);
    txn.addCompareBuilder().setKey(key).setVersion(count - 1L);
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(value);
    txn.addSuccessBuilder()
        .getRequestTxnBuilder()
        .addSuccessBuilder()
        .getRequestPutBuilder()
        .setKey(copyFromUtf8(LOCKED_KEY))
        .setValue(value);
    txn.addFailureBuilder().getRequestRangeBuilder().setKey(key);
    for (int attempt = 0; ; attempt++) {
      try {
        TxnResponse answer =
            KVGrpc.newBlockingStub(ports.channel(count + attempt)).txn(txn.build());
        if (answer.getSucceeded()) {
          return answer.getHeader().getRevision();
        }
        assertThat(attempt).as("attempts before the failed compare of %s", answer).isPositive();
        KeyValue stored = answer.getResponses(0).getResponseRange().getKvs(0);
        assertThat(stored.getVersion()).as("the count after an unknown outcome").isEqualTo(count);
        return stored.getModRevision();
      } catch (StatusRuntimeException e) {
        pauseOrFail(e);
      }
    }
  }

  /** Continues after its last revision when the node is back, until the thread is interrupted. */
  private Void watch(int port, Queue<Write> seen) throws InterruptedException {
    long revision = 0;
    while (true) {
      WatchRequest.Builder start = WatchRequest.newBuilder();
      start
          .getCreateRequestBuilder()
          .setKey(copyFromUtf8("etcd/"))
          .setRangeEnd(copyFromUtf8("etcd0"))
          .setStartRevision(revision + 1);
      BlockingClientCall<WatchRequest, WatchResponse> stream =
          WatchGrpc.newBlockingV2Stub(ports.channel(port)).watch();
      try {
        stream.write(start.build());
        for (WatchResponse next = stream.read(); next != null; next = stream.read()) {
          assertThat(next.getCanceled()).as("the watch is canceled: %s", next).isFalse();
          for (Event event : next.getEventsList()) {
            KeyValue pair = event.getKv();
            revision = pair.getModRevision();
            seen.add(
                new Write(revision, pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8()));
          }
        }
      } catch (StatusException e) {
        pauseOrFail(e);
      }
    }
  }

  private static void pauseOrFail(Exception failure) throws InterruptedException {
    if (!EtcdPorts.isPassing(failure)) {
      throw new AssertionError("an error that clients of etcd do not retry", failure);
    }
    Thread.sleep(BETWEEN_ATTEMPTS);
  }

  @Override
  public void close() {
    writing = false;
    threads.shutdownNow();
  }
}
