package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.SaveSnapshotRequest;
import dev.palisade.proto.kv.SnapshotsGrpc;
import dev.palisade.proto.kv.TakeSnapshotRequest;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotCallsTest {
  /** Of 16, one address gets three quarters. */
  private static final int TAKES_OF_ADDRESS = 12;

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  @Test
  void callsThatWaitForSnapshotsAreLimitedAndCounted(@TempDir Path directory) throws Exception {
    Semaphore held = new Semaphore(0);
    try (ServerCluster cluster = ServerCluster.of(directory)) {
      NodeId node = cluster.leader();
      PalisadeServer server = cluster.server(node);
      try {
        server.node().replica().snapshotter().takeNow(_ -> held.acquireUninterruptibly());
        await(held::hasQueuedThreads);
        SnapshotsGrpc.SnapshotsStub calls = SnapshotsGrpc.newStub(cluster.channel(node));
        for (int i = 0; i < TAKES_OF_ADDRESS + 5; i++) {
          calls.take(TakeSnapshotRequest.getDefaultInstance(), new Failures<>());
        }
        for (int i = 0; i < 2; i++) {
          calls.save(SaveSnapshotRequest.newBuilder().setStale(true).build(), new Failures<>());
        }

        await(() -> failures.size() == 6);
        assertThat(failures)
            .allMatch(each -> ServerCluster.errorOf(each).getCode() == ErrorCode.OVERLOADED);
        assertThat(server.queues())
            .contains(
                new QueueUse("snapshot_takes", TAKES_OF_ADDRESS, 16),
                new QueueUse("snapshot_saves", 1, 2));
      } finally {
        held.release();
      }
      await(() -> server.queues().contains(new QueueUse("snapshot_takes", 0, 16)));
    }
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(condition);
  }

  private final class Failures<T> implements StreamObserver<T> {
    @Override
    public void onNext(T answer) {}

    @Override
    public void onError(Throwable failure) {
      failures.add(failure);
    }

    @Override
    public void onCompleted() {}
  }
}
