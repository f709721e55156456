package dev.palisade.kv.admin;

import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.raft.QueueUse;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of this process in a registry of Micrometer. The JVM's are Micrometer's own. Those of
 * the node are read from its figures at each scrape, so that they cost nothing in between.
 * Thread-safe.
 */
public final class Metrics implements AutoCloseable {
  /** What a scrape gets. */
  public record Page(String contentType, byte[] content) {}

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics collections = new JvmGcMetrics();
  private final ExpositionFormats formats = ExpositionFormats.init();
  private final Supplier<@Nullable ObservedNode> node;
  private final Supplier<List<QueueUse>> ofPort;
  private final ClientMetrics clients;

  /**
   * @param node the one to show; null while there is none
   * @param grpcCodes the names of the gRPC codes that clients get for errors
   */
  public Metrics(Supplier<@Nullable ObservedNode> node, Function<ErrorCode, String> grpcCodes) {
    this(node, grpcCodes, List::of);
  }

  /** The same, with the queues of the port that serves them. */
  Metrics(
      Supplier<@Nullable ObservedNode> node,
      Function<ErrorCode, String> grpcCodes,
      Supplier<List<QueueUse>> ofPort) {
    this.node = node;
    this.ofPort = ofPort;
    clients = new ClientMetrics(grpcCodes);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    collections.bindTo(registry);
    MultiCollector collector = this::collect;
    registry.getPrometheusRegistry().register(collector);
  }

  /**
   * All metrics now, in the format that the client prefers.
   *
   * @param accept the header of the request; null for plain text
   */
  public Page scrape(@Nullable String accept) throws IOException {
    ExpositionFormatWriter writer = formats.findWriter(accept == null ? "" : accept);
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    writer.write(content, families());
    return new Page(writer.getContentType(), content.toByteArray());
  }

  MetricSnapshots families() {
    return registry.getPrometheusRegistry().scrape();
  }

  private MetricSnapshots collect() {
    Exposition into = new Exposition();
    ProcessMetrics.add(into);
    ObservedNode now = node.get();
    if (now != null) {
      NodeReadings readings = now.readings();
      StateReadings state = now.state();
      ReplicaMetrics.add(readings, into);
      DetectorMetrics.add(readings, into);
      clients.add(readings, into);
      StateMetrics.add(readings, state, into);
      EtcdMetrics.add(readings, state, into);
      ofPort.get().forEach(queue -> add(queue, into));
      now.queues().forEach(queue -> add(queue, into));
      HeadroomMetrics.add(now.headroom(), into);
      now.certificateExpiresAt()
          .ifPresent(
              end ->
                  into.gauge(
                      "palisade_certificate_expiry_timestamp_seconds",
                      "When this node's certificate expires, in seconds since 1970. Absent without"
                          + " TLS.",
                      end.getEpochSecond()));
    }
    return into.families();
  }

  private static void add(QueueUse queue, Exposition into) {
    into.gauge(
        "palisade_queue_length",
        "Elements in a queue; docs/overload.md lists the queues.",
        queue.length(),
        "queue",
        queue.name());
    into.gauge(
        "palisade_queue_length_limit",
        "Elements in a queue beyond which this node refuses or drops more.",
        queue.limit(),
        "queue",
        queue.name());
  }

  @Override
  public void close() {
    collections.close();
    registry.close();
  }
}
