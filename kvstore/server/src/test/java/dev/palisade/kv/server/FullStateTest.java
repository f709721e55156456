package dev.palisade.kv.server;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.proto.etcd.DefragmentRequest;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.SnapshotsGrpc;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.TakeSnapshotRequest;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(
    ExecutionMode.CONCURRENT) // The tests mostly wait for the periodic checks of their nodes.
class FullStateTest {
  private static final int VALUE_BYTES = 512 << 10;

  private static final long LIMIT_BYTES = 8 << 20;

  /** More than fit. */
  private static final int KEYS = 26;

  @TempDir Path directory;

  private final List<Throwable> halts = new CopyOnWriteArrayList<>();
  private final int port = LoopbackPorts.next();
  private final ManagedChannel channel =
      NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
  private final KvGrpc.KvBlockingStub kv = KvGrpc.newBlockingStub(channel);

  /** Whether the last refusal came after a measurement and a reclaim, and so lasts. */
  private volatile boolean isMeasured;

  FullStateTest() throws IOException {}

  @Test
  void aNodeWhoseStateIsFullAcceptsPutsAgainOnceKeysAreDeletedAndCompacted() throws IOException {
    NodeSupervisor node = new NodeSupervisor(config(LIMIT_BYTES), (_, cause) -> halts.add(cause));
    node.start();
    try {
      await("a leader").ignoreExceptions().until(() -> accepts(put(KEYS, 1)));
      AtomicInteger accepted = new AtomicInteger();
      await("a full state")
          .until(
              () -> {
                while (accepts(put(accepted.get(), VALUE_BYTES))) {
                  assertThat((long) accepted.incrementAndGet() * VALUE_BYTES)
                      .isLessThan(LIMIT_BYTES);
                }
                return isMeasured;
              });

      // Into files: values that are only in memory would go with any flush.
      SnapshotsGrpc.newBlockingStub(channel).take(TakeSnapshotRequest.getDefaultInstance());
      long revision = 0;
      for (int key = 1; key <= KEYS; key++) {
        revision = kv.delete(DeleteRequest.newBuilder().setKey(key(key)).build()).getRevision();
      }
      kv.compact(CompactRequest.newBuilder().setRevision(revision).build());

      // A flush alone makes room for a small put: files are smaller than memtables.
      for (int key = 1; key <= LIMIT_BYTES / 2 / VALUE_BYTES; key++) {
        PutRequest large = put(key, VALUE_BYTES);
        await("room for put " + key).until(() -> accepts(large));
      }
      assertThat(kv.get(GetRequest.newBuilder().setKey(key(0)).build()).getKv().getValue())
          .isEqualTo(put(0, VALUE_BYTES).getValue());
      assertThat(halts).isEmpty();
    } finally {
      channel.shutdownNow();
      node.stop();
    }
  }

  @Test
  void defragmentFreesDeadValuesAndTheSnapshotThatHoldsThemBeforeItAnswers() throws IOException {
    int etcdPort = LoopbackPorts.next();
    Map<String, String> idle =
        Map.of(
            "PALISADE_LISTEN_ETCD",
            "http://127.0.0.1:" + etcdPort,
            "PALISADE_CANARY_SECONDS",
            "0",
            "PALISADE_COMPARE_STATES_SECONDS",
            "0");
    NodeSupervisor node = new NodeSupervisor(config(0, idle), (_, cause) -> halts.add(cause));
    node.start();
    ManagedChannel etcd =
        NettyChannelBuilder.forAddress("127.0.0.1", etcdPort).usePlaintext().build();
    try {
      await("a leader").ignoreExceptions().until(() -> accepts(put(0, VALUE_BYTES)));
      kv.put(put(1, 2 * VALUE_BYTES));
      SnapshotsGrpc.newBlockingStub(channel).take(TakeSnapshotRequest.getDefaultInstance());
      kv.compact(CompactRequest.newBuilder().setRevision(kv.put(put(1, 1)).getRevision()).build());
      SnapshotsGrpc.newBlockingStub(channel).take(TakeSnapshotRequest.getDefaultInstance());

      MaintenanceGrpc.newBlockingStub(etcd)
          .withDeadlineAfter(1, TimeUnit.MINUTES)
          .defragment(DefragmentRequest.getDefaultInstance());

      try (Stream<Path> files = Files.walk(directory)) {
        assertThat(
                files
                    .filter(file -> file.toString().matches(".*[.](sst|blob)"))
                    .mapToLong(file -> file.toFile().length())
                    .sum())
            .as("one value, in the database and in its snapshot")
            .isBetween(2L * VALUE_BYTES, 3L * VALUE_BYTES);
      }
      assertThat(halts).isEmpty();
    } finally {
      etcd.shutdownNow();
      channel.shutdownNow();
      node.stop();
    }
  }

  @Test
  void aLeaderThatCutsTheHistoryShortReportsIt() throws IOException {
    Map<String, String> history =
        Map.of("PALISADE_KEEP_REVISIONS", "2", "PALISADE_KEEP_SECONDS", "-1");
    NodeSupervisor node =
        new NodeSupervisor(config(LIMIT_BYTES, history), (_, cause) -> halts.add(cause));
    node.start();
    try {
      await("a leader").ignoreExceptions().until(() -> accepts(put(KEYS, 1)));
      AtomicInteger next = new AtomicInteger();
      await("a full state")
          .until(() -> !accepts(put(next.getAndIncrement(), VALUE_BYTES)) && isMeasured);

      await("a warning")
          .untilAsserted(
              () ->
                  assertThat(
                          NodeGrpc.newBlockingStub(channel)
                              .status(StatusRequest.getDefaultInstance())
                              .getHeadroom()
                              .getLimitsList())
                      .anyMatch(
                          limit -> limit.getAdvice().startsWith("the history was cut short")));
    } finally {
      channel.shutdownNow();
      node.stop();
    }
  }

  /** Only in a warm JVM does the put arrive before the first periodic measurement. */
  @RepeatedTest(3)
  @Execution(ExecutionMode.SAME_THREAD)
  void theLimitHoldsFromTheFirstPutOn() throws IOException {
    NodeSupervisor node =
        new NodeSupervisor(config(VALUE_BYTES / 2), (_, cause) -> halts.add(cause));
    node.start();
    try {
      boolean isAccepted =
          await("a leader")
              .pollInterval(Duration.ofMillis(1))
              .ignoreExceptions()
              .until(() -> accepts(put(0, VALUE_BYTES)), _ -> true);

      assertThat(isAccepted).as("a put of twice the limit is accepted").isFalse();
      assertThat(halts).isEmpty();
    } finally {
      channel.shutdownNow();
      node.stop();
    }
  }

  private ServerConfig config(long limitBytes) throws IOException {
    return config(limitBytes, Map.of());
  }

  private ServerConfig config(long limitBytes, Map<String, String> variables) throws IOException {
    String members = "1=127.0.0.1:" + LoopbackPorts.next() + ",127.0.0.1:" + port;
    return ServerConfig.load(
        Map.of(
            "node-id",
            "1",
            "cluster-id",
            "7",
            "data",
            directory.toString(),
            "members",
            members,
            "admin-listen",
            "",
            "segment-bytes",
            "" + (4 << 20),
            "max-state-bytes",
            "" + limitBytes),
        variables,
        Optional.empty());
  }

  private static ConditionFactory await(String what) {
    return Awaitility.await(what).atMost(Duration.ofSeconds(60));
  }

  /** False if the node has no room; throws any other failure. */
  private boolean accepts(PutRequest put) {
    try {
      kv.put(put);
      return true;
    } catch (StatusRuntimeException refused) {
      if (String.valueOf(refused.getMessage()).contains("no room for new data")) {
        isMeasured = !String.valueOf(refused.getMessage()).contains("new data yet");
        return false;
      }
      throw refused;
    }
  }

  private static PutRequest put(int key, int valueBytes) {
    byte[] value = new byte[valueBytes];
    new Random(key).nextBytes(value);
    return PutRequest.newBuilder().setKey(key(key)).setValue(ByteString.copyFrom(value)).build();
  }

  private static ByteString key(int number) {
    return copyFromUtf8("k" + number);
  }
}
