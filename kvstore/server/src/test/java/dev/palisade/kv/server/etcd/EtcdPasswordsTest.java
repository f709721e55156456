package dev.palisade.kv.server.etcd;

import static dev.palisade.kv.etcd.TestUsers.INVALID_TOKEN;
import static dev.palisade.kv.etcd.TestUsers.NO_NAME;
import static dev.palisade.kv.etcd.TestUsers.OK;
import static dev.palisade.kv.etcd.TestUsers.as;
import static dev.palisade.kv.etcd.TestUsers.auth;
import static dev.palisade.kv.etcd.TestUsers.outcomeOf;
import static dev.palisade.kv.etcd.TestUsers.withHeader;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.etcd.TestUsers;
import dev.palisade.kv.server.port.Bcrypt;
import dev.palisade.proto.etcd.AuthEnableRequest;
import dev.palisade.proto.etcd.AuthStatusRequest;
import dev.palisade.proto.etcd.AuthUserAddRequest;
import dev.palisade.proto.etcd.AuthUserChangePasswordRequest;
import dev.palisade.proto.etcd.AuthUserDeleteRequest;
import dev.palisade.proto.etcd.AuthUserGetRequest;
import dev.palisade.proto.etcd.AuthUserGrantRoleRequest;
import dev.palisade.proto.etcd.AuthUserListRequest;
import dev.palisade.proto.etcd.AuthenticateRequest;
import dev.palisade.proto.etcd.UserAddOptions;
import dev.palisade.raft.NodeId;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins on the etcd port. */
class EtcdPasswordsTest {
  private static final String WRONG =
      "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password";

  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private static void add(Channel channel, String name, String password) {
    auth(channel)
        .userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build());
  }

  private static void enable(Channel channel) {
    auth(channel)
        .userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth(channel).authEnable(AuthEnableRequest.getDefaultInstance());
  }

  private static String logIn(Channel channel, String name, String password) {
    return auth(channel)
        .authenticate(AuthenticateRequest.newBuilder().setName(name).setPassword(password).build())
        .getToken();
  }

  private static String status(Channel channel) {
    return outcomeOf(() -> auth(channel).authStatus(AuthStatusRequest.getDefaultInstance()));
  }

  private static String users(Channel channel) {
    return outcomeOf(() -> auth(channel).userList(AuthUserListRequest.getDefaultInstance()));
  }

  @Test
  @Tag("long")
  void aUserWithoutAPasswordStaysWithout(@TempDir Path directory) throws Exception {
    try (EtcdCluster cluster = new EtcdCluster(directory, 1, Map.of("bcrypt-cost", "4"))) {
      Channel channel = cluster.channel();
      add(channel, "root", "old");
      cluster.users().add("ann");
      for (String name : List.of("root", "ann")) {
        auth(channel)
            .userChangePassword(
                AuthUserChangePasswordRequest.newBuilder()
                    .setName(name)
                    .setPassword("new")
                    .build());
      }
      enable(channel);

      assertThat(outcomeOf(() -> logIn(channel, "root", "new"))).isEqualTo(OK);
      assertThat(outcomeOf(() -> logIn(channel, "ann", "new"))).isEqualTo(WRONG);
      assertThat(outcomeOf(() -> logIn(channel, "ann", ""))).isEqualTo(WRONG);
    }
  }

  @Test
  void expiredTokensAndThoseOfEtcdMakeClientsLogInAgain(@TempDir Path directory) throws Exception {
    try (EtcdCluster cluster =
        new EtcdCluster(directory, 1, Map.of("bcrypt-cost", "4", "login-seconds", "1"))) {
      Channel channel = cluster.channel();
      add(channel, "root", "secret");
      enable(channel);
      Channel root = as(logIn(channel, "root", "secret"), channel);

      for (String old :
          List.of("aBcDeFgHiJkLmNoP.17", "eyJhbGciOiJSUzUxMiJ9.e30." + "A".repeat(683))) {
        assertThat(users(as(old, channel))).isEqualTo(INVALID_TOKEN);
        assertThat(status(withHeader("authorization", old, channel))).isEqualTo(INVALID_TOKEN);
        assertThat(logIn(as(old, channel), "root", "secret")).isNotEmpty();
      }
      assertThat(auth(channel).authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled())
          .as("without a login")
          .isTrue();
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> users(root), INVALID_TOKEN::equals);
    }
  }

  @Test
  void aUserIsAddedWithAHashedPassword(@TempDir Path directory) throws Exception {
    try (EtcdCluster cluster = new EtcdCluster(directory, 1, Map.of("bcrypt-cost", "4"))) {
      Channel channel = cluster.channel();
      AuthUserAddRequest.Builder root = AuthUserAddRequest.newBuilder().setName("root");
      assertThat(outcomeOf(() -> auth(channel).userAdd(root.setHashedPassword("$1$").build())))
          .startsWith("INVALID_ARGUMENT")
          .contains("bcrypt");

      byte[] hash = Bcrypt.hash("secret", 4).getBytes(StandardCharsets.UTF_8);
      auth(channel)
          .userAdd(root.setHashedPassword(Base64.getEncoder().encodeToString(hash)).build());
      enable(channel);
      assertThat(status(as(logIn(channel, "root", "secret"), channel))).isEqualTo(OK);
      assertThat(outcomeOf(() -> logIn(channel, "root", ""))).isEqualTo(WRONG);
    }
  }

  /** Go's client would end its watches for good after a text that begins with "etcdserver". */
  @Test
  void aStoppingNodeTellsALoginToTryAgain(@TempDir Path directory) throws Exception {
    try (EtcdCluster cluster = new EtcdCluster(directory, 1, Map.of("bcrypt-cost", "4"))) {
      Channel channel = cluster.channel();
      add(channel, "root", "secret");
      enable(channel);

      cluster.nodes().edge(cluster.nodes().leader()).stop();

      assertThat(outcomeOf(() -> logIn(channel, "root", "secret")))
          .startsWith("UNAVAILABLE palisade: ");
      assertThat(status(as("login.cm9vdA.AAAA", channel))).startsWith("UNAVAILABLE palisade: ");
    }
  }

  @Test
  @Tag("slow")
  void aTokenOfOneNodeIsValidOnOthersUntilItsPasswordOrItsUserGoes(@TempDir Path directory)
      throws Exception {
    try (EtcdCluster cluster = EtcdCluster.ofThree(directory)) {
      NodeId followerId = cluster.nodes().follower();
      Channel follower = cluster.channel(followerId);
      Channel leader = cluster.channel(cluster.nodes().leader());
      TestUsers users = cluster.users();
      users.add("root");
      enable(follower);
      add(as("root", leader), "ann", "b:c");

      String token = logIn(as("an old token", follower), "ann", "b:c");
      String basic = Base64.getEncoder().encodeToString("ann:b:c".getBytes(StandardCharsets.UTF_8));
      assertThat(status(as(token, leader))).isEqualTo(OK);
      assertThat(status(withHeader("authorization", token, follower))).isEqualTo(OK);
      assertThat(status(withHeader("authorization", "Bearer " + token, follower))).isEqualTo(OK);
      assertThat(status(withHeader("authorization", "Basic " + basic, follower))).isEqualTo(OK);
      assertThat(outcomeOf(() -> logIn(follower, "ann:b", "c"))).isEqualTo(WRONG);
      Path log = directory.resolve(followerId.toString()).resolve("audit/00000001.jsonl");
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .ignoreExceptions()
          .until(() -> Files.readString(log).contains("authentication failed"));

      users
          .root()
          .userChangePassword(
              AuthUserChangePasswordRequest.newBuilder().setName("ann").setPassword("d").build());
      assertThat(status(as(token, leader))).isEqualTo(INVALID_TOKEN);
      assertThat(outcomeOf(() -> logIn(follower, "ann", "b:c"))).isEqualTo(WRONG);
      String next = logIn(follower, "ann", "d");
      assertThat(status(as(next, follower))).isEqualTo(OK);
      users.root().userDelete(AuthUserDeleteRequest.newBuilder().setName("ann").build());
      assertThat(status(as(next, follower))).isEqualTo(INVALID_TOKEN);
    }
  }

  @Test
  @Tag("slow")
  void withTlsAClientLogsInWithItsCertificateOrWithoutOne(@TempDir Path directory)
      throws Exception {
    CertificateFolder certificates =
        new CertificateFolder(directory.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    Path ofNode = certificates.issueNode(1, List.of("127.0.0.1"));
    Map<String, String> settings =
        Map.of("tls", ofNode.toString(), "require-client-certificate", "false");
    try (EtcdCluster cluster = new EtcdCluster(directory, 1, settings);
        Tls ofRoot = Tls.open(certificates.issueClient("root"));
        Tls ofOther = Tls.open(certificates.issueClient("other"))) {
      Channel root = connect(cluster, ofRoot.toServers());
      SslContext without =
          GrpcSslContexts.forClient().trustManager(ofNode.resolve("ca.crt").toFile()).build();
      auth(root)
          .userAdd(
              AuthUserAddRequest.newBuilder()
                  .setName("root")
                  .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                  .build());
      add(root, "ann", "secret");
      assertThat(status(connect(cluster, without)))
          .as("while roles are off")
          .startsWith("UNAUTHENTICATED")
          .contains("without a certificate");
      enable(root);

      assertThat(users(root)).isEqualTo(OK);
      assertThat(users(connect(cluster, ofOther.toServers()))).isEqualTo(NO_NAME);
      logIn(root, "ann", "secret"); // On a busy machine, hashing outlasts a connection without one.
      Channel anonymous = connect(cluster, without);
      assertThat(status(anonymous)).isEqualTo(NO_NAME);
      Channel ann = as(logIn(anonymous, "ann", "secret"), anonymous);
      AuthUserGetRequest self = AuthUserGetRequest.newBuilder().setName("ann").build();
      assertThat(outcomeOf(() -> auth(ann).userGet(self))).isEqualTo(OK);
    }
  }

  private Channel connect(EtcdCluster cluster, SslContext tls) {
    channels.add(
        NettyChannelBuilder.forAddress("127.0.0.1", cluster.port(new NodeId(1)))
            .sslContext(tls)
            .build());
    return channels.getLast();
  }
}
