package dev.palisade.kv.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.http.Page;
import dev.palisade.kv.server.CodeNames;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsTest {
  /** The JVM's metrics depend on the JVM, and on what it has done so far. */
  private static final String OF_THE_JVM = "jvm_";

  private static final String GENERATED = "<!-- The rest is generated from the metrics. -->\n";

  private final SampleNode node = new SampleNode();
  private final Metrics metrics = new Metrics(() -> node, CodeNames::of, List::of);

  @AfterEach
  void close() {
    metrics.close();
  }

  @Test
  void aNodeOfNineShowsAtMost2000SeriesWhateverItsClientsDo() throws IOException {
    assertThat(text().lines().filter(line -> !line.startsWith("#")).count())
        .isBetween(500L, 2_000L);
  }

  @Test
  void anEventRaisesOnlyItsCounter() throws IOException {
    node.events.add(CountedEvent.EVACUATION);

    assertThat(text())
        .contains("\npalisade_evacuations_total 1.0\n", "\npalisade_log_losses_total 0.0\n");
  }

  @Test
  void theFailuresOfAllJobsAreCounted() throws IOException {
    assertThat(text()).contains("\npalisade_job_failures_total 3.0\n");
  }

  @Test
  void aFigureThatFailsDoesNotCostTheOthers() throws IOException {
    node.failState();

    assertThat(text())
        .doesNotContain("palisade_disk_free_bytes")
        .contains("\netcd_server_has_leader 1.0\n", "\npalisade_queue_length{", "\njvm_threads");
  }

  @Test
  void metricsHaveTheTypesAndLabelsThatDashboardsForEtcdRead() throws IOException {
    String text = text();
    assertThat(text)
        .contains("\netcd_server_has_leader 1.0\n")
        .contains("\n# TYPE etcd_server_leader_changes_seen_total counter\n")
        .contains("\n# TYPE etcd_server_proposals_failed_total counter\n")
        .contains("\n# TYPE etcd_disk_wal_fsync_duration_seconds histogram\n")
        .contains("\netcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.0032\"} 1\n")
        .contains("\netcd_network_peer_round_trip_time_seconds_bucket{To=\"2\",le=\"0.0032\"} 1\n")
        .contains("\netcd_mvcc_db_total_size_in_bytes ");
    assertThat(text)
        .containsPattern(
            Pattern.compile(
                "grpc_server_handled_total\\{grpc_code=\"OK\",grpc_method=\"Put\","
                    + "grpc_service=\"palisade.kv.v1.Kv\",grpc_type=\"unary\"} 1.0"));
  }

  @Test
  void histogramsHaveNativeBucketsForAPrometheusThatWantsThem() throws IOException {
    Page page =
        metrics.scrape(
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;"
                + "encoding=delimited");
    assertThat(page.type()).startsWith("application/vnd.google.protobuf");
    assertThat(metrics.families().stream().filter(HistogramSnapshot.class::isInstance))
        .isNotEmpty()
        .allSatisfy(
            family ->
                assertThat(((HistogramSnapshot) family).getDataPoints())
                    .allMatch(HistogramDataPointSnapshot::hasNativeHistogramData));
  }

  @Test
  void everyMetricIsInTheDocumentation() throws IOException {
    Path file = repository().resolve("docs/reference/metrics.md");
    String now = Files.readString(file);
    String introduction = now.substring(0, now.indexOf(GENERATED) + GENERATED.length());
    String expected = introduction + "\n" + table();
    if (Boolean.getBoolean("docs.update")) {
      Files.writeString(file, expected);
    }
    assertThat(Files.readString(file))
        .as("docs/reference/metrics.md; write it again with -Ddocs.update=true")
        .isEqualTo(expected);
  }

  @Test
  void promtoolObjectsOnlyToANameThatEtcdHasChosen() throws Exception {
    Promtool.assumeInstalled();
    assertThat(Promtool.run(repository(), text(), "check", "metrics").lines())
        .containsExactly(
            "etcd_debugging_mvcc_keys_total non-counter metrics should not have \"_total\" suffix");
  }

  private String text() throws IOException {
    return new String(metrics.scrape(null).body(), StandardCharsets.UTF_8);
  }

  private String table() {
    StringBuilder table =
        new StringBuilder("| metric | type | labels | meaning |\n|---|---|---|---|\n");
    metrics.families().stream()
        .filter(family -> !family.getMetadata().getPrometheusName().startsWith(OF_THE_JVM))
        .sorted(Comparator.comparing(family -> family.getMetadata().getPrometheusName()))
        .forEach(family -> table.append(row(family)));
    return table.toString();
  }

  private static String row(MetricSnapshot family) {
    String labels =
        family.getDataPoints().getFirst().getLabels().stream()
            .map(Label::getName)
            .map(name -> "`" + name + "`")
            .collect(Collectors.joining(", "));
    return "| `%s` | %s | %s | %s |\n"
        .formatted(nameOf(family), typeOf(family), labels, family.getMetadata().getHelp());
  }

  private static String nameOf(MetricSnapshot family) {
    String name = family.getMetadata().getPrometheusName();
    return family instanceof CounterSnapshot ? name + "_total" : name;
  }

  private static String typeOf(MetricSnapshot family) {
    return switch (family) {
      case CounterSnapshot _ -> "counter";
      case GaugeSnapshot _ -> "gauge";
      case HistogramSnapshot _ -> "histogram";
      default -> throw new AssertionError("unexpected type of " + family.getMetadata());
    };
  }

  static Path repository() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve("scripts/palisade"))) {
      folder = Objects.requireNonNull(folder.getParent(), "no scripts/palisade above");
    }
    return folder;
  }
}
