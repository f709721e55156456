package dev.palisade.kv.server.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.palisade.kv.server.OperationStream;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.kv.server.port.OperationHeaders;
import dev.palisade.proto.kv.CloseSessionRequest;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.OpenSessionRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.PutResponse;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mutation with a session and a sequence takes effect once. */
class ExactlyOnceTest {
  @TempDir Path directory;

  @Test
  void aRepeatGetsTheFirstAnswerAlsoFromAnotherLeader() throws Exception {
    try (ServerCluster cluster = ServerCluster.of(directory)) {
      long session = openSession(cluster, 60_000);
      PutResponse first = put(cluster, once(session, 1), "a");
      PutResponse repeated = put(cluster, once(session, 1), "a");
      assertThat(repeated).isEqualTo(first);
      try (OperationStream stream = new OperationStream(cluster.channel(cluster.leader()))) {
        Operation.Builder streamed =
            Operation.newBuilder().setOnce(once(session, 1)).setPut(request("a"));
        assertThat(stream.run(streamed).getPut()).isEqualTo(first);
      }

      cluster.crash(cluster.leader());
      PutResponse elsewhere = put(cluster, once(session, 1), "a");
      assertThat(elsewhere).isEqualTo(first);
      KeyValue stored = stored(cluster);
      assertThat(stored.getVersion()).isEqualTo(1);
      assertThat(stored.getModRevision()).isEqualTo(first.getRevision());

      put(cluster, once(session, 2), "b");
      assertThat(stored(cluster).getVersion()).isEqualTo(2);
      assertThat(cluster.halts).isEmpty();
    }
  }

  @Test
  void aClosedSessionNeverRunsAgain() throws Exception {
    try (ServerCluster cluster = ServerCluster.ofOne(directory, Map.of())) {
      long session = openSession(cluster, 60_000);
      put(cluster, once(session, 1), "a");
      CloseSessionRequest close = CloseSessionRequest.newBuilder().setSession(session).build();
      cluster.atLeader(leader -> cluster.sessions(leader).close(close));
      Throwable refused = catchThrowable(() -> put(cluster, once(session, 1), "a"));
      assertThat(ServerCluster.errorOf(refused).getCode()).isEqualTo(ErrorCode.SESSION_EXPIRED);
      assertThat(stored(cluster).getVersion()).isEqualTo(1);
    }
  }

  private static long openSession(ServerCluster cluster, long ttlMillis) {
    OpenSessionRequest open = OpenSessionRequest.newBuilder().setTtlMillis(ttlMillis).build();
    return cluster.atLeader(leader -> cluster.sessions(leader).open(open)).getSession();
  }

  private static Once once(long session, long sequence) {
    return Once.newBuilder().setSession(session).setSequence(sequence).build();
  }

  private static PutRequest request(String value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8("k")).setValue(copyFromUtf8(value)).build();
  }

  /** A unary call, which carries session and sequence in its metadata. */
  private static PutResponse put(ServerCluster cluster, Once once, String value) {
    Metadata headers = new Metadata();
    headers.put(OperationHeaders.ONCE, once);
    return cluster.atLeader(
        leader ->
            cluster
                .kv(leader)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .put(request(value)));
  }

  private static KeyValue stored(ServerCluster cluster) {
    GetRequest get = GetRequest.newBuilder().setKey(copyFromUtf8("k")).build();
    return cluster.atLeader(leader -> cluster.kv(leader).get(get)).getKv();
  }
}
