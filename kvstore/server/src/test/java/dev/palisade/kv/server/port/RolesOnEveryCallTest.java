package dev.palisade.kv.server.port;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessGrpc;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.AccessRule;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.LeasesGrpc;
import dev.palisade.proto.kv.ListLeasesRequest;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.PasswordHash;
import dev.palisade.proto.kv.PrincipalCredential;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.StateHashRequest;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.TxnGet;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchStart;
import dev.palisade.proto.kv.WatchesGrpc;
import dev.palisade.proto.kv.WhoRequest;
import dev.palisade.raft.NodeId;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Roles at a leader and a follower. Some of the tests are holes that etcd had in 2026, and have
 * their names.
 */
class RolesOnEveryCallTest {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  @TempDir static Path directory;
  private static ServerCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = ServerCluster.ofTwo(directory, Map.of());
    change(null, principal("root", "root"));
    change(null, token("root"));
    change("root", ChangeAccessRequest.newBuilder().setEnforce(true));
    role("app", rule("app/", "read", "write", "watch", "lease"));
    user("app", "app");
  }

  @AfterAll
  static void stop() {
    cluster.close();
    assertThat(cluster.halts).isEmpty();
  }

  private static AccessRule rule(String prefix, String... verbs) {
    ByteString end = copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0");
    AccessRange range = AccessRange.newBuilder().setFrom(copyFromUtf8(prefix)).setTo(end).build();
    return AccessRule.newBuilder()
        .addAllVerbs(List.of(verbs))
        .setKeys(range)
        .setFences(range)
        .build();
  }

  private static void role(String name, AccessRule... rules) {
    change(
        "root",
        ChangeAccessRequest.newBuilder()
            .setPutRole(AccessRole.newBuilder().setName(name).addAllRules(List.of(rules))));
  }

  private static ChangeAccessRequest.Builder principal(String name, String... roles) {
    return ChangeAccessRequest.newBuilder()
        .setPutPrincipal(AccessPrincipal.newBuilder().setName(name).addAllRoles(List.of(roles)));
  }

  /** A principal whose token is its name. */
  private static void user(String name, String... roles) {
    change("root", principal(name, roles));
    change("root", token(name));
  }

  private static ChangeAccessRequest.Builder token(String name) {
    return add(name, AccessCredential.newBuilder().setTokenDigest(sha256(name)));
  }

  private static ChangeAccessRequest.Builder add(String name, AccessCredential.Builder credential) {
    return ChangeAccessRequest.newBuilder()
        .setAddCredential(
            PrincipalCredential.newBuilder().setPrincipal(name).setCredential(credential));
  }

  private static String sha256(String text) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  /** Changes roles, and waits until all nodes know. */
  private static long change(@Nullable String by, ChangeAccessRequest.Builder request) {
    long id =
        cluster.atLeader(
            leader ->
                AccessGrpc.newBlockingStub(channel(leader, by))
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .change(request.build())
                    .getCredential());
    String observer = by == null ? "root" : by;
    for (NodeId node : cluster.running()) {
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .ignoreExceptions()
          .until(
              () ->
                  NodeGrpc.newBlockingStub(channel(node, observer))
                          .withDeadlineAfter(60, TimeUnit.SECONDS)
                          .stateHash(StateHashRequest.newBuilder().setAtLeastIndex(id).build())
                          .getAppliedIndex()
                      >= id);
    }
    return id;
  }

  /** Calls with this token; null for none. */
  private static Channel channel(NodeId node, @Nullable String token) {
    return token == null ? cluster.channel(node) : withHeader(node, "Bearer " + token);
  }

  private static Channel withHeader(NodeId node, String header) {
    Metadata headers = new Metadata();
    headers.put(AUTHORIZATION, header);
    return ClientInterceptors.intercept(
        cluster.channel(node), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static KvGrpc.KvBlockingStub kv(String token) {
    return KvGrpc.newBlockingStub(channel(cluster.leader(), token))
        .withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  private static PutResponse put(String token, String key, String value) {
    return kv(token).put(putRequest(key, value).build());
  }

  private static PutRequest.Builder putRequest(String key, String value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value));
  }

  private static void assertRefused(Status.Code code, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            refused -> assertThat(refused.getStatus().getCode()).isEqualTo(code));
  }

  @Test
  void everyMethodHasARule() throws Exception {
    assertThat(cluster.methods(cluster.leader()))
        .hasSizeGreaterThan(40)
        .allSatisfy(method -> assertThat(MethodRule.of(method)).as(method).isPresent());
    assertThat(MethodRule.of("palisade.kv.v1.Node/NewMethod")).isEmpty();
    assertThat(MethodRule.of("palisade.kv.v1.NewService/Method")).isEmpty();
  }

  @Test
  void cve202633413MembersAndLeasesNeedAPrincipal() {
    for (NodeId node : cluster.running()) {
      for (String stranger : new String[] {null, "guessed"}) {
        Channel channel = channel(node, stranger);
        assertRefused(
            Status.Code.UNAUTHENTICATED,
            () -> NodeGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance()));
      }
      LeasesGrpc.LeasesBlockingStub leases = LeasesGrpc.newBlockingStub(channel(node, null));
      assertRefused(
          Status.Code.UNAUTHENTICATED, () -> leases.list(ListLeasesRequest.getDefaultInstance()));
      assertRefused(
          Status.Code.UNAUTHENTICATED,
          () -> leases.grant(GrantLeaseRequest.newBuilder().setTtlMillis(9_000).build()));
    }
  }

  @Test
  void cve202633343EveryOperationOfATransactionIsChecked() {
    TxnOperation own =
        TxnOperation.newBuilder().setPut(TxnPut.newBuilder().setKey(copyFromUtf8("app/1"))).build();
    TxnOperation foreign =
        TxnOperation.newBuilder().setGet(TxnGet.newBuilder().setKey(copyFromUtf8("other"))).build();

    kv("app").txn(TxnRequest.newBuilder().addSuccess(own).build());
    assertRefused(
        Status.Code.PERMISSION_DENIED,
        () -> kv("app").txn(TxnRequest.newBuilder().addSuccess(own).addFailure(foreign).build()));
  }

  @Test
  void cve202644283PreviousValuesAndLeasesInTransactionsAreChecked() {
    role("blind", rule("app/", "write"));
    user("blind", "blind");
    TxnPut.Builder put = TxnPut.newBuilder().setKey(copyFromUtf8("app/2"));

    txn("blind", put.clone());
    assertRefused(
        Status.Code.PERMISSION_DENIED, () -> txn("blind", put.clone().setReturnPrevious(true)));
    assertRefused(Status.Code.PERMISSION_DENIED, () -> txn("blind", put.clone().setLease(1)));
  }

  private static void txn(String token, TxnPut.Builder put) {
    kv(token)
        .txn(TxnRequest.newBuilder().addSuccess(TxnOperation.newBuilder().setPut(put)).build());
  }

  @Test
  void ghsaXg4hARightOnOneKeyIsNoWatchToTheEndOfTheKeySpace() throws Exception {
    role("one", rule("app/", "watch"));
    user("one", "one");
    for (NodeId node : cluster.running()) {
      ByteString key = copyFromUtf8("app/1");
      assertThat(watch(node, "one", key, ByteString.EMPTY).take().hasStarted()).isTrue();
      for (String end : new String[] {"\0", "app0\0", "zzz"}) {
        WatchItem item = watch(node, "one", key, copyFromUtf8(end)).take();
        assertThat(item.getEnded().getMessage()).contains("may not watch");
      }
    }
  }

  private static LinkedBlockingQueue<WatchItem> watch(
      NodeId node, String token, ByteString key, ByteString end) {
    LinkedBlockingQueue<WatchItem> items = new LinkedBlockingQueue<>();
    StreamObserver<WatchRequest> requests =
        WatchesGrpc.newStub(channel(node, token)).watch(new Items(items));
    requests.onNext(
        WatchRequest.newBuilder()
            .addStart(WatchStart.newBuilder().setWatch(1).setKey(key).setRangeEnd(end))
            .build());
    return items;
  }

  private record Items(LinkedBlockingQueue<WatchItem> items)
      implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      items.addAll(response.getItemsList());
    }

    @Override
    public void onError(Throwable error) {
      items.add(WatchItem.newBuilder().setWatch(99).build());
    }

    @Override
    public void onCompleted() {}
  }

  /** {@code RolesAtTheEdgeTest} shows how soon, in simulated time. */
  @Test
  void revocationEndsWatchesAndStreamsAndLetsLeasesRunOut() throws Exception {
    user("gone", "app");
    LeasesGrpc.LeasesBlockingStub leases =
        LeasesGrpc.newBlockingStub(channel(cluster.leader(), "gone"));
    long lease =
        leases.grant(GrantLeaseRequest.newBuilder().setTtlMillis(600_000).build()).getLease();
    kv("gone").put(putRequest("app/leased", "v").setLease(lease).build());
    NodeId follower = cluster.follower();
    LinkedBlockingQueue<WatchItem> items =
        watch(follower, "gone", copyFromUtf8("app/x"), ByteString.EMPTY);
    assertThat(items.take().hasStarted()).isTrue();

    change("root", ChangeAccessRequest.newBuilder().setDropPrincipal("gone"));

    WatchItem end = items.poll(60, TimeUnit.SECONDS);
    assertThat(end).isNotNull();
    assertThat(end.hasEnded() || end.getWatch() == 99).as("%s", end).isTrue();
    assertRefused(Status.Code.UNAUTHENTICATED, () -> put("gone", "app/1", "v"));
    GetRequest leased = GetRequest.newBuilder().setKey(copyFromUtf8("app/leased")).build();
    assertThat(kv("app").get(leased).hasKv()).isTrue();
  }

  @Test
  @Tag("slow")
  void aPasswordIsCheckedOffTheThreadThatServesClients() throws Exception {
    byte[] salt = new byte[16];
    byte[] hash =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
            .generateSecret(new PBEKeySpec("open: sesame".toCharArray(), salt, 210_000, 512))
            .getEncoded();
    change("root", principal("ali", "app"));
    change(
        "root",
        add(
            "ali",
            AccessCredential.newBuilder()
                .setPassword(
                    PasswordHash.newBuilder()
                        .setIterations(210_000)
                        .setSalt(ByteString.copyFrom(salt))
                        .setHash(ByteString.copyFrom(hash)))));

    assertThat(who("ali:open: sesame")).isEqualTo("ali");
    assertThat(who("ali:open sesame")).isEmpty();
    assertThat(who("nobody:open: sesame")).isEmpty();
  }

  private static String who(String login) {
    String header =
        "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    try {
      return AccessGrpc.newBlockingStub(withHeader(cluster.leader(), header))
          .withDeadlineAfter(60, TimeUnit.SECONDS)
          .who(WhoRequest.getDefaultInstance())
          .getPrincipal();
    } catch (StatusRuntimeException refused) {
      assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
      return "";
    }
  }

  @Test
  void refusalsAndActsOfAdministratorsAreInTheAuditLog() throws Exception {
    NodeId leader = cluster.leader();
    assertRefused(Status.Code.PERMISSION_DENIED, () -> put("app", "secret-key", "secret-value"));
    Path log = directory.resolve(leader.toString()).resolve("audit").resolve("00000001.jsonl");
    String text =
        Awaitility.await()
            .atMost(Duration.ofSeconds(60))
            .ignoreExceptions()
            .until(() -> Files.readString(log), found -> found.contains("secret-key"));

    assertThat(text)
        .contains("\"operation\":\"change-access\",\"who\":\"root\"")
        .contains("\"operation\":\"put\",\"who\":\"app\"")
        .contains("\"subject\":\"secret-key\",\"decision\":\"not-allowed\"")
        .doesNotContain("secret-value")
        .doesNotContain(sha256("app"));
  }
}
