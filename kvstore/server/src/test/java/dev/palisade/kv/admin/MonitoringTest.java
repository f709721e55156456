package dev.palisade.kv.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The alerts and the dashboard read metrics that exist, and the alerts fire when they should. */
class MonitoringTest {
  private static final Pattern METRIC =
      Pattern.compile("\\b((?:palisade|etcd|grpc_server|process)_[a-z_]+)(?:\\{([^}]*)})?");
  private static final Pattern LABEL = Pattern.compile("([A-Za-z_]+) ?(?:=~|!=|!~|=)");

  /** Labels that Prometheus adds. */
  private static final Set<String> OF_PROMETHEUS = Set.of("job", "instance");

  private static final Path FOLDER = MetricsTest.repository().resolve("docs/monitoring");

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yml", "alerts-test.yml", "dashboard.json"})
  void everyMetricThatIsReadExistsWithItsLabels(String file) throws IOException {
    requireAll(Files.readString(FOLDER.resolve(file)));
  }

  /** The expressions of the alerts and dashboards that etcd publishes, without their thresholds. */
  @Test
  void everyMetricThatAlertsForEtcdReadExistsWithItsLabels() {
    requireAll(
        """
        etcd_server_has_leader{job="etcd"}
        etcd_server_is_leader{job="etcd"}
        etcd_server_leader_changes_seen_total{job="etcd"}
        etcd_server_proposals_failed_total{job="etcd"}
        etcd_server_proposals_pending{job="etcd"}
        etcd_server_proposals_committed_total{job="etcd"}
        etcd_server_proposals_applied_total{job="etcd"}
        etcd_server_quota_backend_bytes{job="etcd"}
        etcd_mvcc_db_total_size_in_bytes{job="etcd"}
        etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd"}
        etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd",le="1"}
        etcd_disk_backend_commit_duration_seconds_bucket{job="etcd",le="1"}
        etcd_network_peer_round_trip_time_seconds_bucket{job="etcd",To="1",le="1"}
        etcd_network_peer_sent_failures_total{job="etcd",To="1"}
        etcd_network_peer_sent_bytes_total{job="etcd",To="1"}
        etcd_network_peer_received_bytes_total{job="etcd",From="1"}
        etcd_network_client_grpc_received_bytes_total{job="etcd"}
        etcd_network_client_grpc_sent_bytes_total{job="etcd"}
        grpc_server_started_total{job="etcd",grpc_type="unary"}
        grpc_server_handled_total{job="etcd",grpc_type="unary",grpc_code!="OK"}
        grpc_server_handling_seconds_bucket{grpc_method!="Defragment",grpc_type="unary",le="1"}
        process_open_fds{job="etcd"}
        process_max_fds{job="etcd"}
        process_resident_memory_bytes{job="etcd"}
        """);
  }

  @Test
  void everyAlertHasATest() throws IOException {
    String tests = Files.readString(FOLDER.resolve("alerts-test.yml"));
    assertThat(
            Pattern.compile("- alert: (\\w+)")
                .matcher(Files.readString(FOLDER.resolve("alerts.yml")))
                .results()
                .map(alert -> alert.group(1)))
        .isNotEmpty()
        .allSatisfy(alert -> assertThat(tests).contains(alert));
  }

  @Test
  void theAlertsFireWhenTheirTestsSaySo() throws Exception {
    Promtool.assumeInstalled();
    assertThat(Promtool.run(FOLDER, "", "check", "rules", "alerts.yml")).isEmpty();
    assertThat(Promtool.run(FOLDER, "", "test", "rules", "alerts-test.yml")).isEmpty();
  }

  private static void requireAll(String expressions) {
    Map<String, Set<String>> labels = labelsByName();
    var read = METRIC.matcher(expressions).results().toList();
    assertThat(read).isNotEmpty();
    for (MatchResult metric : read) {
      String name = metric.group(1).replaceFirst("_(total|bucket|count|sum)$", "");
      assertThat(labels).as(metric.group()).containsKey(name);
      if (metric.group(2) != null) {
        LABEL
            .matcher(metric.group(2))
            .results()
            .map(label -> label.group(1))
            .filter(label -> !OF_PROMETHEUS.contains(label))
            .forEach(label -> assertThat(labels.get(name)).as(metric.group()).contains(label));
      }
    }
  }

  private static Map<String, Set<String>> labelsByName() {
    SampleNode node = new SampleNode();
    Map<String, Set<String>> labels = new HashMap<>();
    try (Metrics metrics = new Metrics(() -> node, Enum::name, List::of)) {
      for (MetricSnapshot family : metrics.families()) {
        Set<String> names = new HashSet<>(Set.of("le"));
        family.getDataPoints().getFirst().getLabels().stream()
            .map(Label::getName)
            .forEach(names::add);
        labels.put(family.getMetadata().getPrometheusName(), names);
      }
    }
    return labels;
  }
}
