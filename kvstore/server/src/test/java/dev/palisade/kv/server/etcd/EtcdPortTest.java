package dev.palisade.kv.server.etcd;

import static dev.palisade.kv.etcd.EtcdRequests.below;
import static dev.palisade.kv.etcd.EtcdRequests.bytes;
import static dev.palisade.kv.etcd.EtcdRequests.delete;
import static dev.palisade.kv.etcd.EtcdRequests.errorOf;
import static dev.palisade.kv.etcd.EtcdRequests.get;
import static dev.palisade.kv.etcd.EtcdRequests.keysOf;
import static dev.palisade.kv.etcd.EtcdRequests.op;
import static dev.palisade.kv.etcd.EtcdRequests.put;
import static dev.palisade.kv.etcd.EtcdRequests.txn;
import static dev.palisade.kv.server.etcd.EtcdCalls.prefix;
import static dev.palisade.kv.server.etcd.EtcdCalls.watch;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.MemberListRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.StatusRequest;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.raft.NodeId;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** One port of one node answers gRPC and JSON. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdPortTest {
  private static final NodeId NODE = new NodeId(1);

  private final EtcdCluster cluster;
  private final KVGrpc.KVBlockingStub kv;

  EtcdPortTest(@TempDir Path directory) throws IOException {
    cluster = EtcdCluster.ofOne(directory);
    kv = KVGrpc.newBlockingStub(cluster.channel());
  }

  @AfterAll
  void stop() {
    cluster.close();
    assertThat(cluster.nodes().halts).isEmpty();
  }

  @Test
  void theUrlInTheListOfMembersServesGrpcAndJson() throws IOException {
    String url = "http://" + cluster.endpoint(NODE);
    var members =
        ClusterGrpc.newBlockingStub(cluster.channel())
            .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());

    assertThat(members.getMembers(0).getClientURLsList()).containsExactly(url);
    assertThat(post("/v3/cluster/member/list", "{\"retry\":null}"))
        .startsWith("HTTP/1.1 200 OK")
        .contains("\"ID\":\"1\"", "\"clientURLs\":[\"" + url + "\"]");
  }

  @Test
  void theVersionIsTheSameInBothProtocols() throws IOException {
    String version =
        MaintenanceGrpc.newBlockingStub(cluster.channel())
            .status(StatusRequest.getDefaultInstance())
            .getVersion();

    assertThat(version).matches("3\\.\\d+\\.\\d+");
    assertThat(exchange("GET /version HTTP/1.0\r\n\r\n"))
        .contains("{\"etcdserver\":\"" + version + "\",");
  }

  @Test
  void aHealthyNodeSaysSoInEveryWay() throws IOException {
    assertThat(exchange("GET /health HTTP/1.0\r\n\r\n")).contains(" 200 ", "\"health\":\"true\"");
    Awaitility.await()
        .atMost(Duration.ofSeconds(50))
        .untilAsserted(
            () -> {
              for (String page : List.of("/livez", "/readyz")) {
                assertThat(exchange("GET " + page + " HTTP/1.0\r\n\r\n")).endsWith("\r\nok\n");
              }
              var health = HealthGrpc.newBlockingStub(cluster.channel());
              assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
                  .isEqualTo(ServingStatus.SERVING);
            });
  }

  @Test
  void aRequestThatIsTooLargeGetsTheTextOfEtcdInBothProtocols() throws IOException {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setValue(ByteString.copyFrom(new byte[3 << 19]))
            .build();

    kv.put(put("a", "v".repeat(1_500_000)).build());
    assertThatThrownBy(() -> kv.put(put))
        .hasMessage("INVALID_ARGUMENT: etcdserver: request is too large");
    for (int characters : List.of(2 << 20, 3 << 20)) {
      String json = "{\"key\":\"YQ==\",\"value\":\"" + "A".repeat(characters) + "\"}";
      assertThat(post("/v3/kv/put", json))
          .contains(" 400 ", "\"error\":\"etcdserver: request is too large\"");
    }
  }

  @Test
  void transactionsNestedThousandsDeepEndOnlyTheirCall() throws IOException {

    for (int depth : List.of(1_000, 100_000)) {
      assertThatThrownBy(() -> kv.txn(nested(depth))).hasMessageContaining("nested too deeply");
    }
    assertThat(post("/v3/kv/txn", "{\"success\":[{\"request_txn\":".repeat(10_000)))
        .contains(" 400 ", "nested more than 100 messages deep");
    assertThat(post("/v3/maintenance/status", "")).contains(" 200 ");
  }

  @Test
  void theStatusHasAQuotaAlsoWithoutALimit() throws Exception {
    assertThat(post("/v3/maintenance/status", "{}"))
        .containsPattern("\"dbSizeQuota\":\"[1-9][0-9]{6,}\"")
        .contains("\"downgradeInfo\":{}");
  }

  /** Its bytes are given as an unknown field, because protobuf would overflow the stack here. */
  private static TxnRequest nested(int depth) throws IOException {
    int[] lengths = new int[2 * depth + 1];
    for (int i = 1; i < lengths.length; i++) {
      lengths[i] = 1 + CodedOutputStream.computeUInt32SizeNoTag(lengths[i - 1]) + lengths[i - 1];
    }
    ByteString.Output bytes = ByteString.newOutput();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    for (int i = lengths.length - 3; i >= 0; i--) {
      out.writeTag(i % 2 == 0 ? 4 : 2, 2); // RequestOp.request_txn, then TxnRequest.success.
      out.writeUInt32NoTag(lengths[i]);
    }
    out.flush();
    var success = UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes.toByteString());
    return TxnRequest.newBuilder()
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(2, success.build()).build())
        .build();
  }

  @Test
  void aSenderThatStopsHalfwayDelaysNobody() throws IOException {
    try (Socket slow = new Socket("127.0.0.1", cluster.port(NODE));
        Socket undecided = new Socket("127.0.0.1", cluster.port(NODE))) {
      slow.getOutputStream()
          .write("POST /v3/kv/put HTTP/1.1\r\nContent-Length: 99\r\n\r\n{".getBytes(UTF_8));
      undecided.getOutputStream().write("PRI * HT".getBytes(UTF_8));

      assertThat(post("/v3/maintenance/status", "{}")).contains(" 200 ");
    }
  }

  @Test
  void aWideDeletionReachesItsWatcherWholeAndLeavesAnUnreadAnswerAsItWas() throws Exception {
    List<String> keys = IntStream.range(10, 20).mapToObj(i -> "gone/" + i).toList();
    keys.forEach(key -> kv.put(put(key, key.substring(3).repeat(250_000)).build()));
    ManagedChannel slow =
        NettyChannelBuilder.forTarget(cluster.endpoint(NODE))
            .usePlaintext()
            .flowControlWindow(1 << 16)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    try (var watcher = watch(cluster.channel(), prefix("gone").setPrevKv(true))) {
      CompletableFuture<Metadata> begun = new CompletableFuture<>();
      CompletableFuture<RangeResponse> answer = new CompletableFuture<>();
      var call = slow.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onHeaders(Metadata headers) {
              begun.complete(headers);
            }

            @Override
            public void onMessage(RangeResponse message) {
              answer.complete(message);
            }
          },
          new Metadata());
      call.sendMessage(below("gone").build());
      call.halfClose();
      begun.get(60, TimeUnit.SECONDS);

      var deleted =
          kv.deleteRange(delete("gone/").setRangeEnd(bytes("gone0")).setPrevKv(true).build());
      List<KeyValue> watched =
          watcher.next().getEventsList().stream().map(Event::getPrevKv).toList();
      long later = kv.put(put("after", "").build()).getHeader().getRevision();
      kv.compact(CompactionRequest.newBuilder().setRevision(later).build());
      call.request(1);

      assertThat(keysOf(answer.get(60, TimeUnit.SECONDS))).isEqualTo(keys);
      assertThat(answer.get().getKvsList().equals(deleted.getPrevKvsList())).isTrue();
      assertThat(watched.equals(deleted.getPrevKvsList())).isTrue();
    } finally {
      slow.shutdownNow();
    }
  }

  @Test
  void aWriteWhoseAnswerIsTooLongChangesNothing() {
    kv.put(put("long", "v".repeat(1_000_000)).build());
    var reads = txn().addAllSuccess(Collections.nCopies(33, op(get("long"))));
    var write = txn(op(put("refused", ""))).addAllSuccess(Collections.nCopies(33, op(reads)));

    assertThat(errorOf(() -> kv.txn(write.build()))).contains("may answer 1,073,741,824");
    assertThat(kv.range(get("refused").build()).getCount()).isZero();
  }

  private String post(String path, String json) throws IOException {
    return exchange(
        "POST %s HTTP/1.1\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(path, json.length(), json));
  }

  private String exchange(String request) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", cluster.port(NODE))) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
