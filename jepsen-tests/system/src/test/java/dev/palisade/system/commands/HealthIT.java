package dev.palisade.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.Lifetime;
import dev.palisade.cli.local.LocalCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(400)
@Tag("long")
class HealthIT {
  private static final Pattern METRICS = Pattern.compile("http://127\\.0\\.0\\.1:\\d+/metrics");

  @TempDir private Path folder = Path.of("");

  @AfterEach
  void endWhatIsLeft() throws Exception {
    Optional<LocalCluster> cluster = LocalCluster.find(data(), Lifetime.DETACHED);
    if (cluster.isPresent()) {
      cluster.get().killAll();
    }
  }

  @Test
  void everyNodeSaysWhetherItIsReadyAndWhereItsMetricsAre() throws Exception {
    assertThat(palisade("cluster", "up", "--nodes", "3").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(palisade("put", "a", "1", "--timeout=60s").exitCode()).isEqualTo(ExitCode.OK);

    Run healthy =
        Awaitility.await("all nodes are ready")
            .atMost(Duration.ofSeconds(60))
            .until(() -> palisade("health"), run -> run.exitCode() == ExitCode.OK);
    Matcher metrics = METRICS.matcher(healthy.out());
    assertThat(metrics.results().count()).isEqualTo(3);
    metrics.reset();
    double puts = 0;
    while (metrics.find()) {
      String text = get(metrics.group());
      assertThat(text).contains("\netcd_server_has_leader 1.0\n", "\npalisade_store_file_bytes ");
      puts += valueOf(text, "grpc_server_handled_total\\{grpc_code=\"OK\",grpc_method=\"Put\",.*}");
    }
    assertThat(puts).isPositive();

    assertThat(palisade("cluster", "kill", "2").exitCode()).isEqualTo(ExitCode.OK);
    Awaitility.await("the others are ready again, even if node 2 led")
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () -> {
              Run hurt = palisade("health");
              assertThat(hurt.exitCode()).isEqualTo(ExitCode.UNHEALTHY);
              assertThat(hurt.err()).contains("1 of 3 nodes not ready");
            });
  }

  private static double valueOf(String text, String series) {
    Matcher line = Pattern.compile("(?m)^" + series + " (.*)$").matcher(text);
    assertThat(line.find()).as(series).isTrue();
    return Double.parseDouble(line.group(1));
  }

  private static String get(String page) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
          .send(
              HttpRequest.newBuilder(URI.create(page)).build(),
              HttpResponse.BodyHandlers.ofString())
          .body();
    }
  }

  private Path data() {
    return folder.resolve(".palisade");
  }

  private Run palisade(String... args) throws Exception {
    return Run.in(folder).palisade(args);
  }
}
