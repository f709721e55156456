package dev.palisade.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.ReadOptions;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.TlsFolder;
import dev.palisade.system.ProcessCluster;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that does not require certificates of clients lets in principals, and nobody else. */
@Timeout(180)
@Tag("slow")
class LoginWithoutCertificateIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration BRIEF = Duration.ofSeconds(3);

  @TempDir private Path folder = Path.of("");

  @Test
  void aTokenIsEnoughWhileRolesAreEnforced() throws Exception {
    try (ProcessCluster temporary = ProcessCluster.create(1)) {
      LocalCluster cluster = start(temporary);
      String endpoint = cluster.file().clientEndpoints().getFirst();
      administer(cluster, "auth", "add", "admin", "--roles=root");
      administer(cluster, "auth", "role", "worker", "read,write,watch keys=jobs/*");
      String token = administer(cluster, "auth", "add", "ann", "--roles=worker", "--token").strip();
      assertGetsNothing(anonymous(endpoint).token(token));

      administer(cluster, "auth", "enable");
      assertGetsNothing(anonymous(endpoint));
      assertGetsNothing(anonymous(endpoint).token(token + "x"));
      try (PalisadeClient ann = anonymous(endpoint).token(token).timeout(PATIENCE).build()) {
        ann.put("jobs/1", "done");
        assertThatThrownBy(() -> ann.put("other", "1")).isInstanceOf(AccessDeniedException.class);
        assertThatASilentConnectionIsClosed(endpoint);
        assertThat(ann.get("jobs/1").text()).contains("done");

        administer(cluster, "auth", "disable");
        ReadOptions brief = ReadOptions.linearizable().withTimeout(BRIEF);
        Awaitility.await("the open stream of the client ends")
            .atMost(PATIENCE)
            .untilAsserted(
                () ->
                    assertThatThrownBy(() -> ann.get(Bytes.of("jobs/1"), brief))
                        .isInstanceOf(PalisadeException.class));
      }
    }
  }

  private LocalCluster start(ProcessCluster temporary) throws Exception {
    LocalCluster cluster = temporary.cluster();
    temporary.configure("require-client-certificate=false");
    cluster.secure();
    Files.copy(
        cluster.tls().orElseThrow().resolve(TlsFolder.AUTHORITIES),
        folder.resolve(TlsFolder.AUTHORITIES));
    LocalClusterStart.startAll(cluster);
    LocalClusterStart.awaitLeader(cluster, PATIENCE);
    return cluster;
  }

  private String administer(LocalCluster cluster, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--dir=" + cluster.folder(), "--timeout=60s"));
    Run run = Run.in(folder).palisade(all.toArray(String[]::new));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  private PalisadeClientBuilder anonymous(String endpoint) {
    return PalisadeClient.builder().endpoints(endpoint).tls(folder).timeout(PATIENCE);
  }

  private static void assertGetsNothing(PalisadeClientBuilder settings) {
    try (PalisadeClient client = settings.timeout(BRIEF).build()) {
      assertThatThrownBy(() -> client.get("jobs/1"))
          .isInstanceOf(PalisadeException.class)
          .hasMessageContaining("a client without a certificate needs the token");
    }
  }

  private void assertThatASilentConnectionIsClosed(String endpoint) throws IOException {
    try (Tls tls = Tls.openForClient(folder)) {
      ManagedChannel silent =
          NettyChannelBuilder.forTarget(endpoint).sslContext(tls.toServers()).build();
      try {
        Awaitility.await("it is connected")
            .atMost(PATIENCE)
            .until(() -> silent.getState(true) == ConnectivityState.READY);
        Awaitility.await("the node closes it")
            .atMost(PATIENCE)
            .until(() -> silent.getState(false) == ConnectivityState.IDLE);
      } finally {
        silent.shutdownNow();
      }
    }
  }
}
