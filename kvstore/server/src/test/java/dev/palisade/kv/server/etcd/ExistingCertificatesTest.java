package dev.palisade.kv.server.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.etcd.TestUsers.DENIED;
import static dev.palisade.kv.etcd.TestUsers.NO_NAME;
import static dev.palisade.kv.etcd.TestUsers.OK;
import static dev.palisade.kv.etcd.TestUsers.outcomeOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.etcd.TestUsers;
import dev.palisade.proto.etcd.AuthEnableRequest;
import dev.palisade.proto.etcd.AuthUserAddRequest;
import dev.palisade.proto.etcd.AuthUserGrantRoleRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.raft.Hello;
import dev.palisade.proto.raft.PeerGrpc;
import dev.palisade.proto.raft.SnapshotFrame;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.NodeId;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with the certificates of an etcd cluster, under each looser rule and without it. */
class ExistingCertificatesTest {
  private static final NodeId FIRST = new NodeId(1);

  private final Path folder;
  private final InstallersAuthority ofClients;
  private final InstallersAuthority ofPeers;
  private final Map<String, String> settings = new TreeMap<>(Map.of("bcrypt-cost", "4"));
  private final List<ManagedChannel> channels = new ArrayList<>();

  ExistingCertificatesTest(@TempDir Path folder) throws Exception {
    this.folder = folder;
    ofClients = new InstallersAuthority(folder);
    ofPeers = new InstallersAuthority(folder);
    settings.putAll(ofClients.settings(""));
    settings.putAll(ofPeers.settings("peer-"));
  }

  @AfterEach
  void closeChannels() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  @Tag("long")
  void hostsNameThePeersAndCommonNamesTheUsers() throws Exception {
    settings.putAll(
        Map.of(
            "peer-identity", "host", "common-name-is-user", "true", "tls-min-version", "TLS1.2"));
    try (EtcdCluster cluster = new EtcdCluster(folder, 2, settings)) {
      String follower = cluster.endpoint(cluster.nodes().follower());
      Tls root = ofClients.client("CN=root,O=Example,C=DE");
      enableUsers(follower, root);

      assertThat(put(follower, root)).isEqualTo(OK);
      assertThat(put(follower, ofClients.client("CN=node/1"))).isEqualTo(DENIED);
      assertThat(put(follower, ofClients.client("O=root"))).isEqualTo(NO_NAME);
      assertThat(put(follower, ofClients.showing(ofPeers.issue("CN=root"))))
          .startsWith("UNAVAILABLE");
      assertThat(putAsJson(follower, root)).contains("user name is empty");

      Tls elsewhere = ofPeers.client("CN=member", "new.example");
      assertThat(greet(cluster, elsewhere, 2, "new.example:2380"))
          .endsWith("without the host '127.0.0.1' cannot speak for n2");
      assertThat(greet(cluster, elsewhere, 9, "other.example:2380"))
          .endsWith("cannot speak for n9");
      assertThat(greet(cluster, elsewhere, 9, "new.example:2380"))
          .endsWith("n9 is not a member of this cluster");
      assertThat(greet(cluster, ofPeers.client("CN=new.example"), 9, "new.example:2380"))
          .endsWith("cannot speak for n9");
      assertThat(greet(cluster, ofPeers.showing(ofClients.issue("CN=member", "127.0.0.1")), 2, ""))
          .startsWith("UNAVAILABLE");
      assertThat(cluster.nodes().halts).isEmpty();
    }
  }

  @Test
  void byDefaultFilesByPathLoosenNoRule() throws Exception {
    settings.put("require-client-certificate", "false");
    try (EtcdCluster cluster = new EtcdCluster(folder, 1, settings)) {
      String node = cluster.endpoint(FIRST);
      Tls root = ofClients.client("CN=root");

      assertThat(greet(cluster, ofPeers.client("CN=member", "127.0.0.1"), 2, "127.0.0.1:1"))
          .startsWith("UNAVAILABLE");
      assertThat(put(node, ofClients.anonymous())).startsWith("UNAUTHENTICATED");
      enableUsers(node, root);
      assertThat(put(node, root)).isEqualTo(NO_NAME);
    }
  }

  @Test
  @Tag("long")
  void tlsThatOnlyEncryptsServesEverybodyUntilThereAreUsers() throws Exception {
    settings.keySet().removeIf(key -> key.startsWith("peer-") || key.equals("trusted-ca-file"));
    settings.putAll(
        Map.of(
            "require-client-certificate",
            "false",
            "allow-anonymous-clients",
            "true",
            "common-name-is-user",
            "true",
            "peer-auto-tls",
            "true",
            "peer-identity",
            "none"));
    try (EtcdCluster cluster = new EtcdCluster(folder, 2, settings)) {
      String node = cluster.endpoint(FIRST);

      assertThat(put(node, ofClients.anonymous())).isEqualTo(OK);
      assertThat(putAsJson(node, ofClients.anonymous())).contains("\"revision\"");
      enableUsers(node, ofClients.anonymous());
      assertThat(put(node, ofClients.anonymous())).isEqualTo(NO_NAME);
      assertThat(put(node, ofClients.client("CN=root")))
          .as("no CA vouches for it")
          .isEqualTo(NO_NAME);
    }
  }

  private void enableUsers(String endpoint, Tls client) {
    var auth = TestUsers.auth(channel(endpoint, client));
    auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
    auth.userGrantRole(
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  /** Of a key that nodes may write too. */
  private String put(String endpoint, Tls client) {
    var kv =
        KVGrpc.newBlockingStub(channel(endpoint, client)).withDeadlineAfter(1, TimeUnit.MINUTES);
    return outcomeOf(
        () -> kv.put(PutRequest.newBuilder().setKey(copyFromUtf8("palisade/note")).build()));
  }

  private static String putAsJson(String endpoint, Tls client) throws Exception {
    try (HttpClient http = HttpClient.newBuilder().sslContext(client.toPages()).build()) {
      HttpRequest put =
          HttpRequest.newBuilder(URI.create("https://" + endpoint + "/v3/kv/put"))
              .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
              .build();
      return http.send(put, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  /** Asks the first node for a snapshot, which it gives only to a member. */
  private String greet(EtcdCluster cluster, Tls peer, int as, String claimedAddress) {
    var members = cluster.nodes().server(FIRST).node().replica().membership().addresses();
    var stub =
        PeerGrpc.newBlockingStub(channel(Objects.requireNonNull(members.get(FIRST)).peer(), peer))
            .withDeadlineAfter(1, TimeUnit.MINUTES);
    SnapshotFrame.Builder question =
        SnapshotFrame.newBuilder()
            .setHello(
                Hello.newBuilder()
                    .setProtocol(1)
                    .setFeatureLevel(FeatureLevel.newest())
                    .setClusterId(7)
                    .setFrom(as)
                    .setTo(1)
                    .setAddress(claimedAddress));
    question.getAskPartsBuilder();
    return outcomeOf(() -> stub.snapshot(question.build()));
  }

  private ManagedChannel channel(String endpoint, Tls client) {
    channels.add(NettyChannelBuilder.forTarget(endpoint).sslContext(client.toServers()).build());
    return channels.getLast();
  }
}
