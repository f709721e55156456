package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.WatchesGrpc;
import dev.palisade.raft.runtime.SystemTime;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node does when calls are too many, or their headers too large. */
class OpenCallsTest {
  private static final int MOST = 10;

  private final CallGuard guard = guardOf(MOST);

  @Test
  void aCallBeyondTheLimitIsCertainlyNotAppliedAndIsToldWhenToRetry() {
    fill(KvGrpc.getPutMethod(), MOST);

    StatusRuntimeException refusal = Objects.requireNonNull(open(KvGrpc.getPutMethod()));

    assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    Error error = ServerCluster.errorOf(refusal);
    assertThat(error.getCode()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(error.getOutcome()).isEqualTo(Error.Outcome.REFUSED);
    assertThat(Objects.requireNonNull(refusal.getTrailers()).get(ErrorStatus.PUSHBACK))
        .isEqualTo(String.valueOf(error.getOverloaded().getRetryAfterMillis()));
  }

  @Test
  void operatorsHaveAReserveOfCallsThatIsBoundedToo() {
    fill(KvGrpc.getPutMethod(), MOST);

    fill(NodeGrpc.getTransferLeadershipMethod(), CallGuard.RESERVE);

    assertThat(open(NodeGrpc.getStatusMethod())).isNotNull();
  }

  @Test
  void watchesLeaveRoomForShortCalls() {
    fill(WatchesGrpc.getWatchMethod(), MOST - 1);

    assertThat(open(WatchesGrpc.getWatchMethod())).isNotNull();
    assertThat(open(KvGrpc.getPutMethod())).isNull();
  }

  @Test
  void aCallWithLongHeadersCountsAsSeveralUntilItEnds() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("padding", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(4 << 10));

    var call =
        guard.interceptCall(
            new RecordedCall<>(KvGrpc.getPutMethod()),
            headers,
            (_, _) -> new ServerCall.Listener<>() {});
    assertThat(guard.queue().length()).isEqualTo(5);

    call.onCancel();
    fill(KvGrpc.getPutMethod(), MOST);
  }

  @Test
  void openRequestsGetLessRoomWhenCallsTakeTheHeap() {
    assertThat(requestsHeldBeside(0)).isEqualTo(31);
    assertThat(requestsHeldBeside(900)).isEqualTo(27);
  }

  /** How many requests of 1 KiB fit a room of 32, if so many of 1,000 calls are open. */
  private static long requestsHeldBeside(int idleCalls) {
    CallGuard etcd =
        new CallGuard(
            new ClientConnections(new ClientCapacity(10, 1_000), new Connections(new SystemTime())),
            Api.ETCD,
            new ClientLimits.Requests(1 << 10, 128, 32 << 10),
            broken -> {
              throw broken;
            });
    @SuppressWarnings("unchecked") // The guard gets requests as bytes, whatever their method.
    var put = (MethodDescriptor<InputStream, ?>) (MethodDescriptor<?, ?>) KvGrpc.getPutMethod();
    for (int i = 0; i < idleCalls + 40; i++) {
      var call =
          etcd.interceptCall(
              new RecordedCall<>(put), new Metadata(), (_, _) -> new ServerCall.Listener<>() {});
      if (i >= idleCalls) {
        call.onMessage(new ByteArrayInputStream(new byte[1 << 10]));
      }
    }
    return etcd.requests().length() >> 10;
  }

  @Test
  void tenThousandStreamsBufferLittleThatNoBudgetCounts() {
    CallGuard large = guardOf(20_000);
    long uncountedBytes = 0;

    for (int i = 0; i < 10_000; i++) {
      var call = new RecordedCall<>(WatchesGrpc.getWatchMethod());
      var _ = large.interceptCall(call, new Metadata(), (_, _) -> new ServerCall.Listener<>() {});
      uncountedBytes += call.readyBelowBytes;
    }

    assertThat(uncountedBytes).isLessThan(20 << 20);
  }

  @Test
  void headersBeyondTheLimitEndOnlyTheirCall(@TempDir Path folder) throws Exception {
    try (ServerCluster cluster = ServerCluster.ofOne(folder, Map.of())) {
      assertThat(getWithHeader(cluster, 4 << 10)).isNull();
      assertThat(getWithHeader(cluster, 9 << 10)).isInstanceOf(StatusRuntimeException.class);
      assertThat(getWithHeader(cluster, 4 << 10)).isNull();
      assertThat(cluster.halts).isEmpty();
    }
  }

  private static @Nullable Throwable getWithHeader(ServerCluster cluster, int bytes) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("padding", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(bytes));
    return catchThrowable(
        () ->
            cluster
                .kv(cluster.leader())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .get(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build()));
  }

  private void fill(MethodDescriptor<?, ?> method, int calls) {
    for (int i = 0; i < calls; i++) {
      assertThat(open(method)).as("call %d", i).isNull();
    }
  }

  /** Opens a call on a connection of its own; returns its refusal, or null if it stays open. */
  private <Q, R> @Nullable StatusRuntimeException open(MethodDescriptor<Q, R> method) {
    RecordedCall<Q, R> call = new RecordedCall<>(method);
    var _ = guard.interceptCall(call, new Metadata(), (_, _) -> new ServerCall.Listener<>() {});
    return call.ends.isEmpty() ? null : call.ends.getFirst();
  }

  private static CallGuard guardOf(int mostCalls) {
    return new CallGuard(
        new ClientConnections(new ClientCapacity(10, mostCalls), new Connections(new SystemTime())),
        Api.NATIVE,
        ClientLimits.STANDARD.requests(),
        broken -> {
          throw broken;
        });
  }
}
