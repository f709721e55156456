package dev.palisade.kv.server.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.etcd.TestUsers.OK;
import static dev.palisade.kv.etcd.TestUsers.as;
import static dev.palisade.kv.etcd.TestUsers.permission;
import static dev.palisade.proto.etcd.Permission.Type.READ;
import static dev.palisade.proto.etcd.Permission.Type.READWRITE;
import static dev.palisade.proto.etcd.Permission.Type.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.etcd.TestUsers;
import dev.palisade.kv.server.port.MethodRule;
import dev.palisade.proto.etcd.AuthEnableRequest;
import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.AuthUserAddRequest;
import dev.palisade.proto.etcd.AuthUserDeleteRequest;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.MemberListRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.raft.NodeId;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Roles on the etcd port: over gRPC and JSON, at the leader and at a follower. Some of the tests
 * are holes that etcd had in 2026, and have their names. In a request, a text in angle brackets
 * stands for its Base64.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class EtcdRolesTest {
  private static final String DENIED = "etcdserver: permission denied";
  private static final String NO_NAME = "etcdserver: user name is empty";
  private static final String INVALID_TOKEN = "etcdserver: invalid auth token";
  private static final Pattern ERROR = Pattern.compile("etcdserver: [a-z ]+");

  private static final Map<MethodDescriptor<?, ?>, String> PATHS =
      Map.ofEntries(
          Map.entry(KVGrpc.getRangeMethod(), "kv/range"),
          Map.entry(KVGrpc.getPutMethod(), "kv/put"),
          Map.entry(KVGrpc.getDeleteRangeMethod(), "kv/deleterange"),
          Map.entry(KVGrpc.getTxnMethod(), "kv/txn"),
          Map.entry(WatchGrpc.getWatchMethod(), "watch"),
          Map.entry(LeaseGrpc.getLeaseGrantMethod(), "lease/grant"),
          Map.entry(LeaseGrpc.getLeaseRevokeMethod(), "lease/revoke"),
          Map.entry(LeaseGrpc.getLeaseKeepAliveMethod(), "lease/keepalive"),
          Map.entry(LeaseGrpc.getLeaseTimeToLiveMethod(), "lease/timetolive"),
          Map.entry(LeaseGrpc.getLeaseLeasesMethod(), "lease/leases"),
          Map.entry(ClusterGrpc.getMemberListMethod(), "cluster/member/list"),
          Map.entry(ClusterGrpc.getMemberRemoveMethod(), "cluster/member/remove"),
          Map.entry(MaintenanceGrpc.getHashMethod(), "maintenance/hash"),
          Map.entry(MaintenanceGrpc.getHashKVMethod(), "maintenance/hashkv"),
          Map.entry(MaintenanceGrpc.getAlarmMethod(), "maintenance/alarm"),
          Map.entry(MaintenanceGrpc.getSnapshotMethod(), "maintenance/snapshot"),
          Map.entry(AuthGrpc.getUserListMethod(), "auth/user/list"));

  private final Path directory;
  private final EtcdCluster cluster;
  private final TestUsers users;
  private final NodeId follower;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  EtcdRolesTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    cluster = new EtcdCluster(directory, 2, Map.of());
    users = cluster.users();
    follower = cluster.nodes().follower();
    users.add("root");
    users.grantRole("root", "root");
    users.add("app", permission(READWRITE, "app/", "app0"));
    TestUsers.auth(cluster.channel()).authEnable(AuthEnableRequest.getDefaultInstance());
  }

  @AfterAll
  void stop() {
    http.shutdownNow();
    cluster.close();
    assertThat(cluster.nodes().halts).isEmpty();
  }

  @Test
  void cve202633413OnlyAuthenticateAndAuthStatusAnswerAStranger() throws Exception {
    List<MethodDescriptor<?, ?>> methods =
        Stream.of(
                KVGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor(),
                LockGrpc.getServiceDescriptor(),
                ElectionGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .toList();
    assertThat(methods).hasSize(49);

    for (MethodDescriptor<?, ?> method : methods) {
      assertThat(MethodRule.of(method.getFullMethodName())).isPresent();
      if (method != AuthGrpc.getAuthenticateMethod()) {
        expect(method == AuthGrpc.getAuthStatusMethod() ? OK : NO_NAME, null, method, "{}");
      }
    }
    expect(INVALID_TOKEN, "guessed", ClusterGrpc.getMemberListMethod(), "{}");
    expect(INVALID_TOKEN, "login.cm9vdA.AAAA", LeaseGrpc.getLeaseLeasesMethod(), "{}");
    Path log = directory.resolve(follower.toString()).resolve("audit/00000001.jsonl");
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptions()
        .until(() -> Files.readString(log).contains(NO_NAME));
  }

  @Test
  void aUserWithoutARoleSeesTheMembersAndGrantsLeasesButAdministersNothing() throws Exception {
    users.add("idle");
    expect(OK, "app", KVGrpc.getPutMethod(), "{key: <app/1>}"); // So that revision 2 exists.

    expect(OK, "idle", ClusterGrpc.getMemberListMethod(), "{}");
    expect(OK, "idle", MaintenanceGrpc.getAlarmMethod(), "{}");
    expect(OK, "idle", LeaseGrpc.getLeaseGrantMethod(), "{TTL: 600}");
    expect(DENIED, "idle", KVGrpc.getRangeMethod(), "{key: <app/1>, serializable: true}");
    expect(DENIED, "idle", KVGrpc.getCompactMethod(), "{revision: 2}");
    expect(DENIED, "idle", ClusterGrpc.getMemberRemoveMethod(), "{ID: 1}");
    expect(DENIED, "idle", MaintenanceGrpc.getSnapshotMethod(), "{}");
    expect(DENIED, "idle", MaintenanceGrpc.getHashMethod(), "{}");
    expect(DENIED, "idle", MaintenanceGrpc.getHashKVMethod(), "{}");
    expect(DENIED, "idle", AuthGrpc.getUserListMethod(), "{}");
  }

  @Test
  void cve202633343EveryPartOfANestedTransactionIsChecked() throws Exception {
    String nested = "{success: [{request_txn: {failure: [{request_txn: %s}]}}]}";
    for (String inner :
        List.of(
            "{success: [{request_put: {key: <%s>}}]}",
            "{failure: [{request_range: {key: <%s>}}]}",
            "{failure: [{request_delete_range: {key: <%s>}}]}",
            "{compare: [{key: <%s>}]}",
            "{compare: [{key: <app/1>, range_end: <%s>}]}")) {
      expect(OK, "app", KVGrpc.getTxnMethod(), nested.formatted(inner.formatted("app/2")));
      expect(DENIED, "app", KVGrpc.getTxnMethod(), nested.formatted(inner.formatted("other")));
    }
  }

  @Test
  @Tag("long")
  void cve202644283PreviousValuesAndLeasesInTransactionsAreChecked() throws Exception {
    users.add("blind", permission(WRITE, "app/", "app0"));
    String put = "{key: <app/3>, %s}";
    String inTxn = "{success: [{request_put: %s}]}".formatted(put);
    String nested = "{success: [{request_txn: %s}]}".formatted(inTxn);
    long own = leaseOf("blind");
    long foreign = leaseOf("app");

    for (String request : List.of(put, inTxn, nested)) {
      var method = request.equals(put) ? KVGrpc.getPutMethod() : KVGrpc.getTxnMethod();
      expect(OK, "blind", method, request.formatted("lease: '" + own + "'"));
      expect(DENIED, "blind", method, request.formatted("prev_kv: true"));
      expect(DENIED, "blind", method, request.formatted("lease: '" + foreign + "'"));
    }
    expect(DENIED, "blind", KVGrpc.getDeleteRangeMethod(), "{key: <app/3>, prev_kv: true}");
    expect(
        DENIED, "blind", LeaseGrpc.getLeaseTimeToLiveMethod(), "{ID: '" + own + "', keys: true}");
    expect(DENIED, "blind", LeaseGrpc.getLeaseRevokeMethod(), "{ID: '" + foreign + "'}");
  }

  @Test
  void ghsaXg4hARightOnOneKeyIsNoWatchToTheEndOfTheKeySpace() throws Exception {
    users.add("one", permission(READ, "app/1", ""));
    String watch = "{create_request: {key: <app/1>, range_end: <%s>, prev_kv: true}}";

    expect(OK, "one", WatchGrpc.getWatchMethod(), watch.formatted(""));
    for (String end : List.of("\0", "app/1\1", "zzz")) {
      expect(DENIED, "one", WatchGrpc.getWatchMethod(), watch.formatted(end));
      expect(DENIED, "one", KVGrpc.getRangeMethod(), "{key: <app/1>, range_end: <" + end + ">}");
    }
  }

  @Test
  void aPermissionOnTheKeyOfAFenceGivesThatFence() throws Exception {
    users.add("holder", permission(READWRITE, "palisade/fences/db", ""));
    users.grantRole("holder", "app");
    RangeRequest fence =
        RangeRequest.newBuilder().setKey(copyFromUtf8("palisade/fences/db")).build();
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(as("holder", cluster.channel()));
    kv.put(PutRequest.newBuilder().setKey(copyFromUtf8("palisade/fences/db")).build());
    long token = kv.range(fence).getKvs(0).getModRevision();
    String fenced =
        "{compare: [{key: <palisade/fences/db>, target: 'MOD', mod_revision: '%d'}], success: [{request_put: {key: <app/4>}}]}"
            .formatted(token);

    expect(OK, "holder", KVGrpc.getTxnMethod(), fenced);
    expect(DENIED, "app", KVGrpc.getTxnMethod(), fenced);
    expect(DENIED, "app", KVGrpc.getPutMethod(), "{key: <palisade/fences/db>}");
    expect(DENIED, "holder", KVGrpc.getPutMethod(), "{key: <palisade/fences/db2>}");
    assertThat(kv.range(RangeRequest.newBuilder().setKey(copyFromUtf8("app/4")).build()).getCount())
        .isOne();
    String release =
        fenced.replace(
            "request_put: {key: <app/4>}", "request_delete_range: {key: <palisade/fences/db>}");
    expect(DENIED, "app", KVGrpc.getTxnMethod(), release);
    expect(OK, "holder", KVGrpc.getTxnMethod(), release);
    assertThat(kv.range(fence).getCount()).isZero();
  }

  @Test
  void theStreamOfADeletedUserEndsAndOthersOfItsConnectionGoOn() throws Exception {
    users.add("gone");
    var method = LeaseGrpc.getLeaseKeepAliveMethod();
    Message ofApp = LeaseKeepAliveRequest.newBuilder().setID(leaseOf("app")).build();
    Open stays = open(follower, "app", method, ofApp);
    Open ends =
        open(
            follower,
            "gone",
            method,
            LeaseKeepAliveRequest.newBuilder().setID(leaseOf("gone")).build());
    assertThat(List.of(stays.next(), ends.next())).containsOnly(OK);

    users.root().userDelete(AuthUserDeleteRequest.newBuilder().setName("gone").build());

    assertThat(ends.next()).startsWith("UNAVAILABLE").contains("lost its right");
    stays.call().sendMessage(ofApp);
    assertThat(stays.next()).isEqualTo(OK);
    stays.call().cancel("done", null);
  }

  @Test
  void aFollowerThatHasNotAppliedAUserYetWaitsInsteadOfRefusing() throws Exception {
    CompletableFuture<Boolean> isHeld = new CompletableFuture<>();
    CompletableFuture<Boolean> mayGoOn = new CompletableFuture<>();
    Runnable hold =
        () -> {
          isHeld.complete(true);
          mayGoOn.join();
        };
    var method = ClusterGrpc.getMemberListMethod();
    Message list = MemberListRequest.getDefaultInstance();
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    cluster
        .nodes()
        .server(follower)
        .node()
        .replica()
        .readLocal(new ObserverRead(deadline, hold, () -> {}));
    Open early;
    try {
      isHeld.get(1, TimeUnit.MINUTES);
      users
          .nativeChanges()
          .accept(
              ChangeAccessRequest.newBuilder()
                  .setPutPrincipal(AccessPrincipal.newBuilder().setName("new"))
                  .build());
      users.giveToken("new");
      early = open(follower, "new", method, list);
      // The node has seen the first call of the connection once it has answered the second.
      Open later =
          open(
              follower,
              "root",
              AuthGrpc.getUserAddMethod(),
              AuthUserAddRequest.getDefaultInstance());
      assertThat(later.next()).isEqualTo(NO_NAME);
      assertThat(early.events()).isEmpty();
    } finally {
      mayGoOn.complete(true);
    }

    assertThat(early.next()).isEqualTo(OK);
  }

  private long leaseOf(String user) {
    return LeaseGrpc.newBlockingStub(as(user, cluster.channel()))
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
        .getID();
  }

  /** Sends a request in every way, and checks the first answer or the error. */
  private void expect(
      String outcome, @Nullable String token, MethodDescriptor<?, ?> method, String request)
      throws Exception {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller();
    Message.Builder message =
        ((Message) Objects.requireNonNull(marshaller.getMessagePrototype())).newBuilderForType();
    String json =
        Pattern.compile("<([^>]*)>")
            .matcher(request)
            .replaceAll(
                text ->
                    "'"
                        + Base64.getEncoder()
                            .encodeToString(text.group(1).getBytes(StandardCharsets.UTF_8))
                        + "'");
    JsonFormat.parser().merge(json.replaceAll("(\\w+): ", "'$1': ").replace('\'', '"'), message);
    String path = PATHS.get(method);
    for (NodeId node : List.of(follower, cluster.nodes().leader())) {
      Open grpc = open(node, token, method, message.build());
      assertThat(grpc.next())
          .as("%s at %s: %s", method.getBareMethodName(), node, request)
          .isEqualTo(outcome);
      grpc.call().cancel("done", null);
      if (path != null) {
        assertThat(post(node, token, path, message.build()))
            .as("/v3/%s at %s: %s", path, node, request)
            .isEqualTo(outcome);
      }
    }
  }

  /** A call, with its answers and its end. */
  private record Open(ClientCall<Message, Message> call, BlockingQueue<String> events) {
    String next() throws InterruptedException {
      return outcomeIn(String.valueOf(events.poll(1, TimeUnit.MINUTES)));
    }
  }

  @SuppressWarnings("unchecked") // All messages are those of protobuf.
  private Open open(
      NodeId node, @Nullable String token, MethodDescriptor<?, ?> method, Message request) {
    Open open =
        new Open(
            as(token, cluster.channel(node))
                .newCall((MethodDescriptor<Message, Message>) method, CallOptions.DEFAULT),
            new LinkedBlockingQueue<>());
    open.call()
        .start(
            new ClientCall.Listener<>() {
              @Override
              public void onMessage(Message answer) {
                open.events().add(answer.toString());
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                open.events().add(status.getCode() + " " + status.getDescription());
              }
            },
            new Metadata());
    open.call().request(Integer.MAX_VALUE);
    open.call().sendMessage(request);
    if (method.getType().clientSendsOneMessage()) {
      open.call().halfClose();
    }
    return open;
  }

  private String post(NodeId node, @Nullable String token, String path, Message message)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + cluster.endpoint(node) + "/v3/" + path))
            .timeout(Duration.ofMinutes(1))
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    JsonFormat.printer().preservingProtoFieldNames().print(message)));
    if (token != null) {
      request.header("Authorization", token);
    }
    var body = http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream()).body();
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
      return outcomeIn(String.valueOf(lines.readLine()));
    }
  }

  /** The text of etcd's error in an answer, or OK. Anything else stays as it is. */
  private static String outcomeIn(String answer) {
    Matcher error = ERROR.matcher(answer);
    if (error.find()) {
      return error.group();
    }
    return answer.contains("cluster_id") && !answer.contains("canceled") ? OK : answer;
  }
}
