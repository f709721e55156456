package dev.palisade.harness.internal.palisade;

import dev.palisade.client.PalisadeClient;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.Resource;
import dev.palisade.harness.workload.OrdinaryLifeWorkload;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads what each node holds: counts from its metrics, and its heap after a full collection. */
final class Census {
  private static final int PATIENCE_MILLIS = 20_000;
  private static final Map<String, String> METRICS =
      Map.of(
          "sessions", "palisade_sessions",
          "leases", "palisade_leases",
          "locks", "palisade_locks_held",
          "waiters", "palisade_lock_waiters",
          "fences", "palisade_fences");

  private final Cluster cluster;
  private final PalisadeClient client;

  Census(Cluster cluster, PalisadeClient client) {
    this.cluster = cluster;
    this.client = client;
  }

  /** Whether no node holds anything for a client. */
  boolean isEmpty() throws IOException {
    for (int node : cluster.nodes()) {
      Map<String, Long> counts = counts(node);
      if (OrdinaryLifeWorkload.COUNTS.stream()
          .anyMatch(each -> counts.getOrDefault(each, 0L) > 0)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the counts of each node, and its heap in bytes if {@code jcmd} is installed. */
  Map<String, Map<String, Long>> take() throws IOException, InterruptedException {
    Map<String, Map<String, Long>> nodes = new TreeMap<>();
    for (int node : cluster.nodes()) {
      Map<String, Long> counts = counts(node);
      Resource.HEAP_BYTES.measure(cluster, node).ifPresent(bytes -> counts.put("heap", bytes));
      nodes.put("n" + node, counts);
    }
    return nodes;
  }

  private Map<String, Long> counts(int node) throws IOException {
    String admin =
        client
            .status(cluster.clientAddress(node).toString())
            .adminEndpoint()
            .orElseThrow(() -> new IOException("node " + node + " serves no metrics"));
    URLConnection page =
        URI.create("http://" + admin + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
    page.setConnectTimeout(PATIENCE_MILLIS);
    page.setReadTimeout(PATIENCE_MILLIS);
    String text;
    try (InputStream in = page.getInputStream()) {
      text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
    Map<String, Long> counts = new TreeMap<>();
    for (Map.Entry<String, String> each : METRICS.entrySet()) {
      Matcher line = Pattern.compile("(?m)^" + each.getValue() + " (\\S+)").matcher(text);
      if (!line.find()) {
        throw new IOException("the metrics of node " + node + " lack " + each.getValue());
      }
      counts.put(each.getKey(), (long) Double.parseDouble(line.group(1)));
    }
    return counts;
  }
}
