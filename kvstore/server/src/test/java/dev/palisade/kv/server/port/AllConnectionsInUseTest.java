package dev.palisade.kv.server.port;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.etcd.TestUsers;
import dev.palisade.kv.server.etcd.EtcdCluster;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.LeasesGrpc;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.raft.NodeId;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node whose connections all have a watch or a lease, over real sockets to both ports. */
@Timeout(300)
@Tag("long")
class AllConnectionsInUseTest {
  private static final NodeId NODE = new NodeId(1);
  private static final int CONNECTIONS = Boolean.getBoolean("tests.full") ? 2_000 : 64;
  private static final String WATCH = "{'create_request':{'key':'aw=='}}";
  private static final String FULL = "connections of this node are in use";

  private final EtcdCluster cluster;
  private final List<Socket> sockets = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  AllConnectionsInUseTest(@TempDir Path directory) throws IOException {
    cluster = new EtcdCluster(directory, 1, Map.of("max-connections", "" + CONNECTIONS));
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket each : sockets) {
      each.close();
    }
    channels.forEach(ManagedChannel::shutdownNow);
    cluster.close();
  }

  @Test
  void watchersAndHoldersStayWhileNewcomersAreToldWhyAndOperatorsGetIn() throws IOException {
    List<Socket> holders =
        List.of(
            post(connect(), "lease/grant", "{'ID':77,'TTL':600}", "TTL"),
            post(connect(), "lease/keepalive", "{'ID':77}", "TTL"),
            post(connect(), "election/campaign", "{'name':'ZQ==','lease':77}", "leader"));
    post(holders.getLast(), "election/observe", "{'name':'ZQ=='}", "kv");
    assertThat(grantLease(nativeChannel())).isEqualTo(TestUsers.OK);
    LeasesGrpc.newBlockingStub(nativeChannel())
        .renew(RenewLeasesRequest.newBuilder().addLeases(77).build());
    Socket idle = post(connect(), "maintenance/status", "{}", "version");
    List<Socket> watchers = new ArrayList<>();
    for (long free = connections().limit() - connections().used(); free > 0; free--) {
      watchers.add(post(connect(), "watch", WATCH, "created"));
    }

    // All holders have been silent for longer than the idle one, which alone makes room.
    ManagedChannel last = nativeChannel();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> grantLease(last), TestUsers.OK::equals);
    idle.getInputStream().readAllBytes();

    ManagedChannel operator = nativeChannel();
    assertThat(grantLease(operator)).startsWith("RESOURCE_EXHAUSTED").contains(FULL);
    assertThat(
            NodeGrpc.newBlockingStub(operator).status(StatusRequest.getDefaultInstance()).getTerm())
        .isPositive();
    post(connect(), "lease/grant", "{'TTL':600}", FULL);
    Socket newcomer = post(connect(), "watch", WATCH, FULL);
    send(connect(), "GET /health HTTP/1.1\r\n\r\n", "true");
    post(connect(), "kv/put", "{'key':'aw=='}", "revision");
    for (Socket each : watchers) {
      readUntil(each, "events");
    }
    post(holders.get(0), "lease/keepalive", "{'ID':77}", "result");
    post(holders.get(1), "maintenance/status", "{}", "version");
    assertThat(channels).allMatch(each -> each.getState(false) == ConnectivityState.READY);

    watchers.getFirst().close();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(this::connections, now -> now.used() < now.limit());
    post(newcomer, "watch", WATCH, "created");
  }

  private EdgeFigures.Share connections() {
    return cluster.nodes().figures(NODE).readings().traffic().connections();
  }

  private ManagedChannel nativeChannel() {
    channels.add(
        NettyChannelBuilder.forTarget("dns:///" + cluster.nodes().endpoint(NODE))
            .usePlaintext()
            .build());
    return channels.getLast();
  }

  private static String grantLease(ManagedChannel channel) {
    return TestUsers.outcomeOf(
        () ->
            LeasesGrpc.newBlockingStub(channel)
                .grant(GrantLeaseRequest.newBuilder().setTtlMillis(600_000).build()));
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket("127.0.0.1", cluster.port(NODE));
    sockets.add(socket);
    socket.setSoTimeout(60_000);
    return socket;
  }

  private static Socket post(Socket socket, String path, String json, String expected)
      throws IOException {
    send(
        socket,
        "POST /v3/%s HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(path, json.length(), json.replace('\'', '"')),
        expected);
    return socket;
  }

  private static void send(Socket socket, String request, String expected) throws IOException {
    socket.getOutputStream().write(request.getBytes(UTF_8));
    readUntil(socket, expected);
  }

  private static void readUntil(Socket socket, String expected) throws IOException {
    StringBuilder seen = new StringBuilder();
    byte[] bytes = new byte[1 << 10];
    while (seen.indexOf(expected) < 0) {
      assertThat(seen).doesNotContain("\"message\"");
      int count = socket.getInputStream().read(bytes);
      assertThat(count).as("bytes of '%s' after '%s'", expected, seen).isPositive();
      seen.append(new String(bytes, 0, count, UTF_8));
    }
  }
}
