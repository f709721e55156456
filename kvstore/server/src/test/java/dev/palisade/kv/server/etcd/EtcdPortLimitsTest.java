package dev.palisade.kv.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What one connection may take of the etcd port, and that it all comes back. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdPortLimitsTest {
  private static final NodeId NODE = new NodeId(1);

  private final EtcdCluster cluster;

  EtcdPortLimitsTest(@TempDir Path directory) throws IOException {
    cluster = EtcdCluster.ofOne(directory);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void oneConnectionCarriesThousandsOfStreams() {
    Queue<String> errors = new ConcurrentLinkedQueue<>();
    try (Context.CancellableContext calls = Context.current().withCancellation()) {
      for (int i = 0; i < 3_000; i++) {
        calls.run(
            () -> {
              StreamObserver<LeaseKeepAliveRequest> unused =
                  LeaseGrpc.newStub(cluster.channel()).leaseKeepAlive(new Errors<>(errors));
            });
      }
      eventually().until(() -> lengthOf("etcd_open_calls"), open -> open == 3_000);

      assertThat(lease()).isNotZero();
      assertThat(errors).isEmpty();
    }
    eventually().until(() -> lengthOf("etcd_open_calls"), open -> open == 0);
  }

  @Test
  void callsThatWaitCannotFillTheMemoryWithUnknownFields() {
    LockRequest.Builder lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("l"));
    LockGrpc.newBlockingStub(cluster.channel()).lock(lock.setLease(lease()).build());
    var padding =
        UnknownFieldSet.Field.newBuilder()
            .addLengthDelimited(ByteString.copyFrom(new byte[1 << 20]));
    lock.setUnknownFields(UnknownFieldSet.newBuilder().addField(99, padding.build()).build());
    Queue<String> errors = new ConcurrentLinkedQueue<>();

    try (Context.CancellableContext calls = Context.current().withCancellation()) {
      for (int i = 0; i < 25; i++) {
        LockRequest waiting = lock.setLease(lease()).build();
        calls.run(() -> LockGrpc.newStub(cluster.channel()).lock(waiting, new Errors<>(errors)));
      }
      eventually().until(errors::size, refused -> refused == 2);

      assertThat(errors).containsOnly("RESOURCE_EXHAUSTED: etcdserver: too many requests");
      assertThat(lease()).as("small requests pass").isNotZero();
    }
    eventually().until(() -> lengthOf("etcd_requests"), bytes -> bytes == 0);
  }

  @Test
  void aSenderOfJsonThatStopsHalfwayLosesItsConnection() throws IOException {
    try (Socket slow = new Socket("127.0.0.1", cluster.port(NODE))) {
      slow.setSoTimeout(90_000);
      slow.getOutputStream()
          .write("POST /v3/kv/put HTTP/1.1\r\nContent-Length: 99\r\n\r\n{".getBytes(UTF_8));

      assertThat(slow.getInputStream().read()).isEqualTo(-1);
    }
    eventually().until(() -> lengthOf("etcd_open_calls"), open -> open == 0);
  }

  private long lease() {
    return LeaseGrpc.newBlockingStub(cluster.channel())
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
        .getID();
  }

  private long lengthOf(String queue) {
    return cluster.nodes().queues(NODE).stream()
        .filter(each -> each.name().equals(queue))
        .mapToLong(QueueUse::length)
        .findFirst()
        .orElseThrow();
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(Duration.ofSeconds(90));
  }

  private record Errors<T>(Queue<String> texts) implements StreamObserver<T> {
    @Override
    public void onNext(T answer) {
      texts.add("answered: " + answer);
    }

    @Override
    public void onError(Throwable error) {
      texts.add(String.valueOf(error.getMessage()));
    }

    @Override
    public void onCompleted() {
      texts.add("completed");
    }
  }
}
