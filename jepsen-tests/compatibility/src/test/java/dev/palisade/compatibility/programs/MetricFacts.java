package dev.palisade.compatibility.programs;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.micrometer.PalisadeCallMetrics;
import dev.palisade.client.micrometer.PalisadeClientMetrics;
import dev.palisade.proto.kv.Operation;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Describes the names, types and labels of metrics. */
final class MetricFacts {
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `(\\w+)` \\| (counter|gauge|histogram|summary) \\|([^|]*)\\|");
  private static final Pattern LABEL = Pattern.compile("`(\\w+)`");

  private MetricFacts() {}

  /**
   * The metrics of a server, from the table in docs/reference/metrics.md. {@code MetricsTest}
   * generates that table from the registry and fails if they differ. A scrape would miss some,
   * because a running node shows them only in certain roles and states.
   */
  static Facts ofServer(String document) {
    List<String> lines = new ArrayList<>();
    ROW.matcher(document)
        .results()
        .forEach(
            row -> {
              lines.add(row.group(1) + ": " + row.group(2));
              LABEL
                  .matcher(row.group(3))
                  .results()
                  .forEach(label -> lines.add(row.group(1) + ": label " + label.group(1)));
            });
    return Facts.of(lines);
  }

  /** The meters of a client of these nodes, after one call. */
  static Facts ofClient(List<String> endpoints) {
    MeterRegistry registry = new SimpleMeterRegistry();
    PalisadeCallMetrics calls = new PalisadeCallMetrics();
    calls.bindTo(registry);
    calls.began(Operation.getDefaultInstance()).ended(null, null);
    try (PalisadeClient client = PalisadeClient.builder().endpoints(endpoints).build()) {
      new PalisadeClientMetrics(client).bindTo(registry);
    }
    return of(registry);
  }

  static Facts of(MeterRegistry registry) {
    List<String> lines = new ArrayList<>();
    for (Meter meter : registry.getMeters()) {
      Meter.Id id = meter.getId();
      lines.add(id.getName() + ": " + id.getType().name().toLowerCase(Locale.ROOT));
      id.getTags().forEach(tag -> lines.add(id.getName() + ": label " + tag.getKey()));
    }
    return Facts.of(lines);
  }
}
