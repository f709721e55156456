package dev.palisade.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.Lifetime;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with TLS as processes; commands find their certificate in its folder. */
@Timeout(300)
@Tag("slow")
class SecureClusterIT {
  private static final String USED = "using the changed certificates";

  @TempDir private Path folder = Path.of("");

  @AfterEach
  void endWhatIsLeft() throws Exception {
    Optional<LocalCluster> cluster = LocalCluster.find(data(), Lifetime.DETACHED);
    if (cluster.isPresent()) {
      cluster.get().killAll();
    }
  }

  @Test
  void everyCommandWorksAndEveryCertificateIsReplacedUnderLoadWithoutAFailedCall()
      throws Exception {
    ok("cluster", "up", "--secure");
    ok("put", "a", "1");
    ok("status");
    Awaitility.await("every node is ready")
        .atMost(Duration.ofSeconds(30))
        .until(() -> Run.in(folder).palisade("health").exitCode() == ExitCode.OK);
    ok("top", "--times=1", "--interval=100ms");
    ok("member", "list");
    ok("snapshot", "now", "--timeout=60s");
    ok("snapshot", "save", "state.backup");
    ok("cluster", "add");

    String endpoints = String.join(",", file().clientEndpoints());
    Run stranger = Run.in(folder).palisade("get", "a", "--endpoints", endpoints, "--timeout=2s");
    assertThat(stranger.exitCode()).isEqualTo(ExitCode.NO_QUORUM);

    try (Load load = new Load(file().clientEndpoints(), data().resolve("certs/client-admin"))) {
      for (int round = 1; round <= 2; round++) {
        rotate(3 * round - 2, "--new-ca");
        rotate(3 * round - 1);
        rotate(3 * round, "--drop-old-ca");
      }
      load.end();
      assertThat(load.failure).isEmpty();
      assertThat(load.puts.get()).isGreaterThan(100);
    }
    ok("get", "a");
    ok("cluster", "down", "--wipe");
    assertThat(data()).doesNotExist();
  }

  /** Changes the certificates, and waits until every node has noticed. */
  private void rotate(int times, String... how) {
    ok(concat("certs", "rotate", how));
    for (ClusterFile.Node node : file().there()) {
      Awaitility.await("node " + node.number() + " uses the certificates of change " + times)
          .atMost(Duration.ofSeconds(60))
          .until(() -> timesUsed(node.number()) >= times);
    }
    Awaitility.await("a new connection reaches each node") // A busy machine may have an election.
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> ok("status"));
  }

  private static String[] concat(String first, String second, String... more) {
    String[] all = new String[more.length + 2];
    all[0] = first;
    all[1] = second;
    System.arraycopy(more, 0, all, 2, more.length);
    return all;
  }

  private long timesUsed(int node) throws IOException {
    try (var lines = Files.lines(data().resolve("node-" + node + "/node.log"))) {
      return lines.filter(line -> line.contains(USED)).count();
    }
  }

  /** Puts by one client that stays, and by one new client after the other. */
  private static final class Load implements AutoCloseable {
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final AtomicInteger puts = new AtomicInteger();
    private final Thread thread;
    private volatile String failure = "";

    Load(List<String> endpoints, Path tls) {
      thread =
          Thread.ofPlatform()
              .start(
                  () -> {
                    try (PalisadeClient steady = connect(endpoints, tls)) {
                      while (!isOver.get()) {
                        putSome(endpoints, tls);
                        steady.put("steady", "" + puts.get());
                      }
                    } catch (RuntimeException e) {
                      failure = "after " + puts + " puts: " + e;
                    }
                  });
    }

    private static PalisadeClient connect(List<String> endpoints, Path tls) {
      return PalisadeClient.builder().endpoints(endpoints).tls(tls).build();
    }

    private void putSome(List<String> endpoints, Path tls) {
      try (PalisadeClient client = connect(endpoints, tls)) {
        for (int i = 0; i < 50; i++) {
          client.put("load", "" + puts.incrementAndGet());
        }
      }
    }

    void end() throws InterruptedException {
      isOver.set(true);
      thread.join();
    }

    @Override
    public void close() throws InterruptedException {
      end();
    }
  }

  private ClusterFile file() {
    try {
      return ClusterFile.read(data()).orElseThrow();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void ok(String... command) {
    Run run = Run.in(folder).palisade(command);
    assertThat(run.exitCode()).as("%s: %s", String.join(" ", command), run.err()).isZero();
  }

  private Path data() {
    return folder.resolve(".palisade");
  }
}
