package dev.palisade.system.commands;

import static dev.palisade.cli.Run.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.client.PalisadeClient;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a newcomer does with a new cluster: the manual's examples, and the usual mistakes. */
@Timeout(400)
@Tag("long")
class FirstStepsIT {
  private static final String OTHER_API = "this port is an etcd port or a peer port";
  private static final String NO_GRPC = "this port has no gRPC";

  @TempDir static Path folder;
  private static ProcessCluster plain;

  @BeforeAll
  static void start() throws Exception {
    plain = ProcessCluster.create(1);
    plain.keepLeader("keep-seconds=3600").start();
  }

  @AfterAll
  static void stop() {
    plain.close();
  }

  /** The second round finds what any example has left behind. */
  @Test
  void theJavaExamplesOfTheManualRunOneAfterTheOther() throws Exception {
    String endpoint = plain.endpoints().getFirst();
    ManualExamples.compile(folder);
    for (int round = 0; round < 2; round++) {
      try (PalisadeClient client = plain.client()) {
        ManualExamples.run(folder, client, endpoint + "," + endpoint);
        assertThat(client.get("payroll/today").text()).contains("42 rows");
        assertThat(client.get("export/today").text()).contains("43 rows");
      }
    }
  }

  @Test
  void aWrongPortIsNamed() {
    ClusterFile.Node node = plain.cluster().file().node(1);
    String etcd = "--endpoints=" + plain.etcdEndpoints().getFirst();
    assertHint("cannot connect", "get", "a", etcd);
    assertHint(OTHER_API, "status", etcd);
    assertHint(OTHER_API, "member", "list", etcd);
    assertHint(OTHER_API, "snapshot", "save", "file", etcd);
    assertHint(OTHER_API, "console", "--print", etcd);
    assertHint(OTHER_API, "put", "a", "1", "--endpoints=" + node.peerEndpoint());
    assertHint(NO_GRPC, "get", "a", "--endpoints=" + adminEndpoint(plain));
    assertHint("this port has no TLS", "get", "a", "--endpoints=https://" + node.clientEndpoint());
    assertHint("this port has no TLS", "status", "--endpoints=https://" + node.clientEndpoint());
  }

  @Test
  void aWrongPortOfASecureClusterIsNamed() throws Exception {
    try (ProcessCluster secure = ProcessCluster.create(1)) {
      secure.cluster().secure();
      ClusterFile.Node node = secure.start().cluster().file().node(1);
      String tls = "--tls=" + secure.cluster().tls().orElseThrow();
      assertHint("if it has TLS", "get", "a", "--endpoints=" + node.clientEndpoint());
      assertHint("if it has TLS", "status", "--endpoints=http://" + node.clientEndpoint());
      assertHint(OTHER_API, "status", tls, "--endpoints=" + secure.etcdEndpoints().getFirst());
      assertHint("a peer port", "status", tls, "--endpoints=" + node.peerEndpoint());
      assertHint(NO_GRPC, "status", tls, "--endpoints=" + adminEndpoint(secure));
    }
  }

  @Test
  void aConsoleThatCannotBeAskedIsNotCalledAbsent() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String endpoint = "127.0.0.1:" + silent.getLocalPort();
      assertThat(
              Run.in(folder)
                  .palisade("console", "--print", "--endpoints", endpoint, "--timeout", "1s")
                  .err())
          .contains(endpoint)
          .doesNotContain("admin-listen");
    }
  }

  @Test
  void moreNodesNeedNoWipe() {
    Run refused =
        Run.in(folder).palisade("cluster", "up", "--nodes=3", "--dir=" + plain.cluster().folder());
    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("has 1 node, not 3", "'palisade cluster add'");
  }

  @Test
  void aRewindToBeforeTheClusterBeganNeedsItsRevision() {
    try (PalisadeClient client = plain.client()) {
      client.put("young/a", "1");

      Run mistyped = run("rewind", "young/", "--at-time=1d", "--yes");
      assertThat(mistyped.exitCode()).isEqualTo(ExitCode.USAGE);
      assertThat(mistyped.err()).contains("before the cluster's first write", "--at-revision 1");

      Run meant = run("rewind", "young/", "--at-revision=1", "--yes", "-o", "json");
      assertThat(ok(meant)).contains("\"changed\": 1").hasLineCount(1);
    }
  }

  private static Run run(String... words) {
    return plain.run(Run.in(folder), words);
  }

  private static String adminEndpoint(ProcessCluster nodes) {
    try (PalisadeClient client =
        Connection.builder(nodes.endpoints(), Duration.ofMinutes(1), nodes.cluster().tls())
            .build()) {
      return client.nodes().status(nodes.endpoints().getFirst()).adminEndpoint().orElseThrow();
    }
  }

  /** A call fails only at its timeout, which grows until a busy machine has answered within it. */
  private static void assertHint(String hint, String... words) {
    String said = "";
    for (int millis = 250; millis <= 32_000 && !said.contains(hint); millis *= 2) {
      Run run = Run.in(folder).palisade(List.of(words), "--timeout=" + millis + "ms");
      assertThat(run.exitCode()).as(run.err()).isIn(ExitCode.NO_QUORUM, ExitCode.UNHEALTHY);
      said = run.out() + run.err();
    }
    assertThat(said).contains(hint).doesNotContain("no quorum", "earlier version", "Pipeline");
  }
}
