package dev.palisade.kv.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.server.CodeNames;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rules that read metrics as those for etcd do: by the same names, types, labels and codes. Two
 * nodes serve the metrics, and {@code promtool} evaluates the rules.
 */
class EtcdRulesTest {
  /** Each fires for the first node, which knows no leader and whose clients got every error. */
  private static final Map<String, String> RULES =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("NoLeader", "etcd_server_has_leader{job=~\".*etcd.*\"} == 0"),
              Map.entry(
                  "LeaderChangesKnown",
                  "increase((max without (instance) (etcd_server_leader_changes_seen_total))"
                      + "[5m:1m]) >= 0"),
              Map.entry(
                  "CallsFail",
                  "100 * sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{"
                      + "grpc_code=~\"Internal|ResourceExhausted|Unavailable|DeadlineExceeded\"}[5m]))"
                      + " / sum without (grpc_type, grpc_code)"
                      + " (rate(grpc_server_handled_total[5m])) > 5"),
              Map.entry(
                  "CallsSlow",
                  "histogram_quantile(0.99, sum without (grpc_type) (rate("
                      + "grpc_server_handling_seconds_bucket{grpc_type=\"unary\"}[5m]))) > 0.001"),
              Map.entry("ProposalsFail", "rate(etcd_server_proposals_failed_total[5m]) > 0"),
              Map.entry("LogSlow", slow("etcd_disk_wal_fsync_duration_seconds")),
              Map.entry("StateSlow", slow("etcd_disk_backend_commit_duration_seconds")),
              Map.entry("PeersSlow", slow("etcd_network_peer_round_trip_time_seconds")),
              Map.entry(
                  "PeersLost",
                  "count without (To) (rate(etcd_network_peer_sent_failures_total[5m]) > 0.01) > 0"),
              Map.entry(
                  "PeersTalk",
                  "sum by (instance) (rate(etcd_network_peer_sent_bytes_total[5m])) > 0 and"
                      + " sum by (instance) (rate(etcd_network_peer_received_bytes_total[5m])) > 0"),
              Map.entry(
                  "SpaceKnown",
                  "etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0"),
              Map.entry(
                  "WatchesOpen",
                  watches("grpc_server_started_total")
                      + " - "
                      + watches("grpc_server_handled_total")
                      + " > 0")));

  @TempDir private Path folder = Path.of("");

  private static String slow(String histogram) {
    return "histogram_quantile(0.99, rate(" + histogram + "_bucket[5m])) > 0.001";
  }

  private static String watches(String counter) {
    return "sum(" + counter + "{grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"})";
  }

  @Test
  void rulesInTheStyleOfEtcdFireForTheMetricsOfPalisade() throws Exception {
    Promtool.assumeInstalled();
    StringBuilder rules = new StringBuilder("groups:\n  - name: etcd\n    rules:\n");
    StringBuilder expected = new StringBuilder();
    RULES.forEach(
        (name, expression) -> {
          rules.append("      - alert: ").append(name).append("\n        expr: '");
          rules.append(expression).append("'\n");
          expected.append("          - labels: '{alertname=\"").append(name);
          expected.append("\"}'\n            value: 1\n");
        });
    Files.writeString(folder.resolve("rules.yml"), rules);
    SampleNode lonely = new SampleNode();
    lonely.leader = null;
    Files.writeString(
        folder.resolve("test.yml"),
        """
        rule_files: [rules.yml]
        evaluation_interval: 15s
        tests:
          - interval: 15s
            input_series:
        %s%s    promql_expr_test:
              - expr: group by (alertname) (ALERTS{alertstate="firing"})
                eval_time: 10m
                exp_samples:
        %s      - expr: group by (instance) (ALERTS{alertname="NoLeader"})
                eval_time: 10m
                exp_samples:
                  - labels: '{instance="n1"}'
                    value: 1
        """
            .formatted(series("n1", lonely), series("n2", new SampleNode()), expected));
    assertThat(Promtool.run(folder, "", "test", "rules", "test.yml")).isEmpty();
  }

  /** The metrics of a node over time: what counts grows with each scrape, the rest stays. */
  private static String series(String instance, SampleNode node) throws IOException {
    String text;
    try (Metrics metrics = new Metrics(() -> node, CodeNames::of, List::of)) {
      text = new String(metrics.scrape(null).body(), StandardCharsets.UTF_8);
    }
    StringBuilder series = new StringBuilder();
    Set<String> gauges = new HashSet<>();
    for (String line : text.lines().toList()) {
      if (line.startsWith("# TYPE ") && line.endsWith(" gauge")) {
        gauges.add(line.split(" ")[2]);
      } else if (line.startsWith("etcd_") || line.startsWith("grpc_server_")) {
        int end = line.lastIndexOf(' ');
        String[] name = line.substring(0, end).split("[{}]");
        String value = line.substring(end + 1);
        series
            .append("      - series: '")
            .append(name[0])
            .append("{job=\"palisade-etcd\",instance=\"");
        series.append(instance).append('"').append(name.length > 1 ? "," + name[1] : "");
        series.append("}'\n        values: '");
        series.append(gauges.contains(name[0]) ? value + "+0x60" : "0+" + value + "x60");
        series.append("'\n");
      }
    }
    return series.toString();
  }
}
