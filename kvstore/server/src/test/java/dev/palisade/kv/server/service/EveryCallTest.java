package dev.palisade.kv.server.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.palisade.kv.server.OperationStream;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.StateHashRequest;
import dev.palisade.proto.kv.StateHashResponse;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import dev.palisade.proto.kv.TermStart;
import dev.palisade.proto.kv.TransferLeadershipRequest;
import dev.palisade.proto.kv.TxnGet;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.raft.NodeId;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every call of the public interface, on one cluster; each test uses its own keys. */
class EveryCallTest {
  @TempDir static Path directory;
  private static ServerCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = ServerCluster.of(directory);
  }

  @AfterAll
  static void stop() {
    cluster.close();
    assertThat(cluster.halts).isEmpty();
  }

  @Test
  void aKeyCarriesItsRevisionsAndCanBeReadAsItWas() {
    PutResponse first = put("versions", "one");
    PutResponse second =
        cluster.atLeader(
            leader ->
                cluster
                    .kv(leader)
                    .put(putRequest("versions", "two").setReturnPrevious(true).build()));
    assertThat(second.getPrevious().getValue().toStringUtf8()).isEqualTo("one");
    KeyValue now = get(GetRequest.newBuilder().setKey(copyFromUtf8("versions"))).getKv();
    assertThat(now.getVersion()).isEqualTo(2);
    assertThat(now.getCreateRevision()).isEqualTo(first.getRevision());
    assertThat(now.getModRevision()).isEqualTo(second.getRevision());
    assertThat(second.getHlc()).isGreaterThan(first.getHlc());
    GetRequest.Builder then = GetRequest.newBuilder().setKey(copyFromUtf8("versions"));
    assertThat(value(get(then.setAtRevision(first.getRevision())))).isEqualTo("one");
    assertThat(value(get(then.setAtRevision(0).setAtHlc(first.getHlc())))).isEqualTo("one");
  }

  @Test
  void aTimestampFarAheadOfTheClockIsRefused() {
    long inAnHour = (System.currentTimeMillis() + 3_600_000) << 16;
    GetRequest request =
        GetRequest.newBuilder().setKey(copyFromUtf8("skew")).setAtHlc(inAnHour).build();
    Error error = refusal(() -> cluster.kv(cluster.leader()).get(request));
    assertThat(error.getCode()).isEqualTo(ErrorCode.CLOCK_SKEW);
    assertThat(error.getClockSkew().getAheadMillis()).isBetween(3_500_000L, 3_600_001L);
  }

  @Test
  void aRangeIsLimitedCountedAndTurnedAround() {
    for (int i = 0; i < 5; i++) {
      put("range/" + i, "v" + i);
    }
    RangeRequest.Builder request =
        RangeRequest.newBuilder()
            .setKey(copyFromUtf8("range/"))
            .setRangeEnd(copyFromUtf8("range0"));
    RangeResponse limited = range(request.clone().setLimit(2));
    assertThat(limited.getKvsList())
        .extracting(EveryCallTest::key)
        .containsExactly("range/0", "range/1");
    assertThat(limited.getMore()).isTrue();
    RangeResponse descending = range(request.clone().setDescending(true).setKeysOnly(true));
    assertThat(descending.getKvsList())
        .extracting(EveryCallTest::key)
        .containsExactly("range/4", "range/3", "range/2", "range/1", "range/0");
    assertThat(descending.getKvs(0).getValue()).isEqualTo(ByteString.EMPTY);
    assertThat(range(request.clone().setCountOnly(true)).getCount()).isEqualTo(5);

    DeleteRequest delete =
        DeleteRequest.newBuilder()
            .setKey(request.getKey())
            .setRangeEnd(request.getRangeEnd())
            .setReturnPrevious(true)
            .build();
    var deleted = cluster.atLeader(leader -> cluster.kv(leader).delete(delete));
    assertThat(deleted.getDeleted()).isEqualTo(5);
    assertThat(deleted.getPreviousCount()).isEqualTo(5);
    assertThat(range(request.clone().setCountOnly(true)).getCount()).isZero();
  }

  @Test
  void aTransactionRunsTheListThatItsComparesChoose() {
    put("txn", "old");
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompares(
                Compare.newBuilder()
                    .setKey(copyFromUtf8("txn"))
                    .setTarget(Compare.Target.VALUE)
                    .setValue(copyFromUtf8("old")))
            .addSuccess(
                TxnOperation.newBuilder()
                    .setPut(
                        TxnPut.newBuilder()
                            .setKey(copyFromUtf8("txn"))
                            .setValue(copyFromUtf8("new"))))
            .addSuccess(get("txn"))
            .addFailure(get("txn"))
            .build();
    TxnResponse first = cluster.atLeader(leader -> cluster.kv(leader).txn(request));
    assertThat(first.getSucceeded()).isTrue();
    assertThat(value(first.getResults(1).getGet())).isEqualTo("new");
    TxnResponse second = cluster.atLeader(leader -> cluster.kv(leader).txn(request));
    assertThat(second.getSucceeded()).isFalse();
    assertThat(second.getResultsCount()).isEqualTo(1);
    assertThat(second.getRevision()).isEqualTo(first.getRevision());
  }

  @Test
  void whatIsCompactedIsRefused() {
    long first = put("compacted", "one").getRevision();
    long second = put("compacted", "two").getRevision();
    CompactRequest compact = CompactRequest.newBuilder().setRevision(second).build();
    cluster.atLeader(leader -> cluster.kv(leader).compact(compact));
    GetRequest old =
        GetRequest.newBuilder().setKey(copyFromUtf8("compacted")).setAtRevision(first).build();
    Error error = refusal(() -> cluster.kv(cluster.leader()).get(old));
    assertThat(error.getCode()).isEqualTo(ErrorCode.COMPACTED);
    assertThat(error.getCompacted().getCompactedRevision()).isEqualTo(second);
  }

  @Test
  void whatIsTooLargeOrMalformedIsRefusedWithBothValues() {
    Error key =
        refusal(() -> cluster.kv(cluster.leader()).put(putRequest("k".repeat(4_097), "v").build()));
    assertThat(key.getCode()).isEqualTo(ErrorCode.TOO_LARGE);
    assertThat(key.getTooLarge().getWhat()).isEqualTo("key");
    assertThat(key.getTooLarge().getActual()).isEqualTo(4_097);
    assertThat(key.getTooLarge().getLimit()).isEqualTo(4_096);
    Error empty = refusal(() -> cluster.kv(cluster.leader()).put(putRequest("", "v").build()));
    assertThat(empty.getCode()).isEqualTo(ErrorCode.INVALID);
    assertThat(empty.getMessage()).contains("key is empty");
  }

  @Test
  void aStreamAnswersEveryOperationOfABatchInTheirOrderOfEffect() throws Exception {
    try (OperationStream stream = new OperationStream(cluster.channel(cluster.leader()))) {
      List<Operation.Builder> operations = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        operations.add(Operation.newBuilder().setPut(putRequest("stream", "v" + i)));
      }
      operations.add(Operation.newBuilder());
      List<Result> results = stream.runAll(operations);
      assertThat(results.getLast().getError().getCode()).isEqualTo(ErrorCode.INVALID);
      // A node that stands still for seconds refuses the puts that wait.
      assertThat(results.subList(0, 300))
          .allMatch(result -> result.hasPut() || result.getError().hasOverloaded());
      List<Result> applied = results.stream().filter(Result::hasPut).toList();
      assertThat(applied)
          .extracting(result -> result.getPut().getRevision())
          .hasSizeGreaterThan(1)
          .isSorted()
          .doesNotHaveDuplicates();
      Result read =
          stream.run(
              Operation.newBuilder()
                  .setGet(GetRequest.newBuilder().setKey(copyFromUtf8("stream"))));
      assertThat(value(read.getGet())).isEqualTo("v" + results.indexOf(applied.getLast()));
    }
  }

  @ParameterizedTest
  @CsvSource({"any-program, second", "palisade-java, first"})
  void onlyTheJavaClientsWritesOvertakeOneWithALongAnswer(String agent, String last)
      throws Exception {
    put(agent, "v".repeat(10_000));
    ManagedChannel channel =
        NettyChannelBuilder.forTarget("dns:///" + cluster.endpoint(cluster.leader()))
            .userAgent(agent)
            .usePlaintext()
            .build();
    try (OperationStream stream = new OperationStream(channel)) {
      stream.runAll(
          List.of(
              Operation.newBuilder().setPut(putRequest(agent, "first").setReturnPrevious(true)),
              Operation.newBuilder().setPut(putRequest(agent, "second"))));
    } finally {
      channel.shutdownNow();
    }

    assertThat(value(get(GetRequest.newBuilder().setKey(copyFromUtf8(agent))))).isEqualTo(last);
  }

  @Test
  void replicasAgreeOnTheHashOfTheirState() {
    put("hash", "v");
    StatusResponse leader = status(cluster.leader());
    assertThat(leader.getRole()).isEqualTo("leader");
    assertThat(leader.getMembersCount()).isEqualTo(3);
    assertThat(leader.getPeersCount()).isEqualTo(2);
    StateHashRequest request =
        StateHashRequest.newBuilder()
            .setAtLeastIndex(leader.getAppliedIndex())
            .setRecompute(true)
            .build();
    Awaitility.await("all replicas stand at one index with one hash")
        .atMost(Duration.ofSeconds(10))
        .untilAsserted(
            () -> {
              List<StateHashResponse> hashes =
                  cluster.running().stream()
                      .map(id -> cluster.node(id).stateHash(request))
                      .toList();
              assertThat(hashes).containsOnly(hashes.getFirst());
            });
  }

  @Test
  void aFollowersStatusHasOnlyWhatAppliesOrWasRequested() {
    PutResponse put = put("status", "v");
    NodeId follower = cluster.follower();
    StatusResponse status =
        Awaitility.await("the follower has applied the put")
            .atMost(Duration.ofSeconds(60))
            .until(() -> status(follower), now -> now.getRevision() >= put.getRevision());

    assertThat(status.getRole()).isEqualTo("follower");
    assertThat(status.getHlc()).isGreaterThanOrEqualTo(put.getHlc());
    assertThat(status.getStateHash()).hasSize(16);
    assertThat(status.getCluster()).isNotIn(0L, status.getClusterId());
    assertThat(status.getPeersList()).isEmpty();
    assertThat(status.hasBackup()).isFalse();
    assertThat(status.getServesMetrics()).isFalse();
    assertThat(status.getTermStartsList()).isEmpty();
    StatusRequest withTerms = StatusRequest.newBuilder().setWithTermStarts(true).build();
    assertThat(cluster.node(follower).status(withTerms).getTermStartsList())
        .map(TermStart::getTerm)
        .isNotEmpty()
        .isSorted();
  }

  @Test
  void leadershipGoesToTheNodeThatIsNamed() {
    put("transfer", "v");
    NodeId to = cluster.follower();
    TransferLeadershipRequest request =
        TransferLeadershipRequest.newBuilder().setTo(to.value()).build();
    Awaitility.await("leadership is with " + to)
        .atMost(Duration.ofSeconds(10))
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(
            () -> {
              if (!cluster.leader().equals(to)) {
                cluster.node(cluster.leader()).transferLeadership(request);
              }
              return cluster.leader().equals(to);
            });
  }

  @Test
  void leadershipIsNotHandedToANodeThatDoesNotVote() {
    TransferLeadershipRequest request = TransferLeadershipRequest.newBuilder().setTo(9).build();
    Error error = refusal(() -> cluster.node(cluster.leader()).transferLeadership(request));
    assertThat(error.getCode()).isEqualTo(ErrorCode.INVALID);
    assertThat(error.getMessage()).contains("n9 is not a voter; the voters are [n1, n2, n3]");
  }

  @Test
  void reflectionListsEveryService() throws Exception {
    CompletableFuture<ServerReflectionResponse> response = new CompletableFuture<>();
    StreamObserver<ServerReflectionRequest> requests =
        ServerReflectionGrpc.newStub(cluster.channel(cluster.leader()))
            .serverReflectionInfo(
                new StreamObserver<>() {
                  @Override
                  public void onNext(ServerReflectionResponse value) {
                    response.complete(value);
                  }

                  @Override
                  public void onError(Throwable error) {
                    response.completeExceptionally(error);
                  }

                  @Override
                  public void onCompleted() {}
                });
    requests.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
    assertThat(
            response.get(5, TimeUnit.SECONDS).getListServicesResponse().getServiceList().stream()
                .map(service -> service.getName()))
        .contains(
            "palisade.kv.v1.Kv",
            "palisade.kv.v1.Fences",
            "palisade.kv.v1.Sessions",
            "palisade.kv.v1.Node",
            "grpc.health.v1.Health");
    requests.onCompleted();
  }

  private static PutRequest.Builder putRequest(String key, String value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value));
  }

  private static PutResponse put(String key, String value) {
    return cluster.atLeader(leader -> cluster.kv(leader).put(putRequest(key, value).build()));
  }

  private static GetResponse get(GetRequest.Builder request) {
    return cluster.atLeader(leader -> cluster.kv(leader).get(request.build()));
  }

  private static TxnOperation.Builder get(String key) {
    return TxnOperation.newBuilder().setGet(TxnGet.newBuilder().setKey(copyFromUtf8(key)));
  }

  private static RangeResponse range(RangeRequest.Builder request) {
    return cluster.atLeader(leader -> cluster.kv(leader).range(request.build()));
  }

  private static StatusResponse status(NodeId id) {
    return cluster.node(id).status(StatusRequest.getDefaultInstance());
  }

  private static Error refusal(ThrowableAssert.ThrowingCallable call) {
    return ServerCluster.errorOf(catchThrowable(call));
  }

  private static String key(KeyValue pair) {
    return pair.getKey().toStringUtf8();
  }

  private static String value(GetResponse response) {
    return response.getKv().getValue().toStringUtf8();
  }
}
