package dev.palisade.kv.server.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.palisade.kv.server.OperationStream;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FenceHistoryRequest;
import dev.palisade.proto.kv.FenceHistoryResponse;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PastToken;
import dev.palisade.proto.kv.ProtectRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.raft.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every node refuses stale, unminted and missing tokens on every path of a write, under every
 * leader.
 */
class FencesOnEveryPathTest {
  @TempDir Path directory;

  @Test
  void badTokensAreRefusedOnEveryPathAlsoAfterALeaderChangeAndARestartOfAll() throws Exception {
    try (ServerCluster cluster = ServerCluster.of(directory)) {
      long stale = grant(cluster, "alice");
      long live = grant(cluster, "bob");
      assertThat(live).isGreaterThan(stale);
      cluster.atLeader(
          leader ->
              cluster
                  .fences(leader)
                  .protect(
                      ProtectRequest.newBuilder()
                          .setPrefix(copyFromUtf8("jobs/"))
                          .setFence("worker")
                          .build()));
      refusesBadTokens(cluster, stale, live, "1");

      cluster.crash(cluster.leader());
      refusesBadTokens(cluster, stale, live, "2");

      for (NodeId id : cluster.running()) {
        cluster.stop(id);
      }
      cluster.startAll();
      refusesBadTokens(cluster, stale, live, "3");
      showsTheEvidence(cluster, stale, live);
      assertThat(cluster.halts).isEmpty();
    }
  }

  /** It is in the replicated state, so it outlives a crash of the leader and a restart of all. */
  private static void showsTheEvidence(ServerCluster cluster, long stale, long live) {
    FenceHistoryRequest ask = FenceHistoryRequest.newBuilder().setFence("worker").build();
    FenceHistoryResponse history = cluster.atLeader(leader -> cluster.fences(leader).history(ask));
    assertThat(history.getTokensList()).extracting(PastToken::getHolder).contains("alice", "bob");
    assertThat(history.getRefusalsList())
        .filteredOn(refusal -> refusal.getToken() == stale)
        .singleElement()
        .satisfies(
            refusal -> {
              assertThat(refusal.getTimes()).isGreaterThanOrEqualTo(12);
              assertThat(refusal.getHolder()).isEqualTo("alice");
              assertThat(refusal.getCurrentToken()).isEqualTo(live);
            });
  }

  private static void refusesBadTokens(ServerCluster cluster, long stale, long live, String round)
      throws Exception {
    String before = valueAtLeader(cluster);
    for (Error error : writeOnEveryPath(cluster, List.of(guard(stale)), "stale")) {
      assertThat(error.getCode()).isEqualTo(ErrorCode.FENCED);
      assertThat(error.getOutcome()).isEqualTo(Error.Outcome.REFUSED);
      assertThat(error.getFenced().getReason()).isEqualTo(FencedDetail.Reason.STALE);
      assertThat(error.getFenced().getPresentedToken()).isEqualTo(stale);
      assertThat(error.getFenced().getState().getCurrentToken()).isEqualTo(live);
      assertThat(error.getFenced().getState().getHolder()).isEqualTo("bob");
    }
    GetRequest read = get().toBuilder().addGuards(guard(stale)).build();
    Error unread = refusalOf(cluster, kv -> kv.get(read));
    assertThat(unread.getFenced().getReason()).isEqualTo(FencedDetail.Reason.STALE);
    for (Error error : writeOnEveryPath(cluster, List.of(guard(live + 1000)), "unminted")) {
      assertThat(error.getCode()).isEqualTo(ErrorCode.FENCED);
      assertThat(error.getFenced().getReason()).isEqualTo(FencedDetail.Reason.NEVER_MINTED);
    }
    for (Error error : writeOnEveryPath(cluster, List.of(), "unguarded")) {
      assertThat(error.getCode()).isEqualTo(ErrorCode.UNGUARDED);
      assertThat(error.getUnguarded().getFence()).isEqualTo("worker");
      assertThat(error.getUnguarded().getPrefix()).isEqualTo(copyFromUtf8("jobs/"));
    }
    assertThat(valueAtLeader(cluster)).isEqualTo(before);

    cluster.atLeader(leader -> cluster.kv(leader).put(put(List.of(guard(live)), "live " + round)));
    assertThat(valueAtLeader(cluster)).isEqualTo("live " + round);
  }

  /** Tries one write as a unary put, on the stream, and in transactions of both kinds. */
  private static List<Error> writeOnEveryPath(
      ServerCluster cluster, List<Guard> guards, String value) throws Exception {
    PutRequest put = put(guards, value);
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addAllGuards(guards)
            .addSuccess(
                TxnOperation.newBuilder()
                    .setPut(TxnPut.newBuilder().setKey(put.getKey()).setValue(put.getValue())))
            .build();
    return List.of(
        refusalOf(cluster, kv -> kv.put(put)), refusalOf(cluster, kv -> kv.txn(txn)),
        refusalOf(cluster, Operation.newBuilder().setPut(put)),
            refusalOf(cluster, Operation.newBuilder().setTxn(txn)));
  }

  private static Error refusalOf(ServerCluster cluster, Function<KvGrpc.KvBlockingStub, ?> call) {
    return ServerCluster.errorOf(
        catchThrowable(() -> cluster.atLeader(leader -> call.apply(cluster.kv(leader)))));
  }

  private static Error refusalOf(ServerCluster cluster, Operation.Builder operation) {
    return Awaitility.await("the answer of a leader")
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .until(
            () -> {
              try (OperationStream stream =
                  new OperationStream(cluster.channel(cluster.leader()))) {
                return stream.run(operation).getError();
              }
            },
            error -> !Set.of(ErrorCode.NOT_LEADER, ErrorCode.NO_QUORUM).contains(error.getCode()));
  }

  private static String valueAtLeader(ServerCluster cluster) {
    return cluster
        .atLeader(leader -> cluster.kv(leader).get(get()))
        .getKv()
        .getValue()
        .toStringUtf8();
  }

  private static GetRequest get() {
    return GetRequest.newBuilder().setKey(copyFromUtf8("jobs/1")).build();
  }

  private static PutRequest put(List<Guard> guards, String value) {
    return PutRequest.newBuilder()
        .setKey(copyFromUtf8("jobs/1"))
        .setValue(copyFromUtf8(value))
        .addAllGuards(guards)
        .build();
  }

  private static Guard guard(long token) {
    return Guard.newBuilder().setFence("worker").setToken(token).build();
  }

  private static long grant(ServerCluster cluster, String holder) {
    GrantRequest request = GrantRequest.newBuilder().setFence("worker").setHolder(holder).build();
    return cluster.atLeader(leader -> cluster.fences(leader).grant(request)).getToken();
  }
}
