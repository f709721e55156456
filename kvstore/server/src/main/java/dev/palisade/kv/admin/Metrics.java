package dev.palisade.kv.admin;

import dev.palisade.kv.http.Page;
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
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metrics of this process in a registry of Micrometer. The JVM's are Micrometer's own. Those of
 * the node are read from its figures at each scrape, so that they cost nothing in between.
 * Thread-safe.
 */
public final class Metrics implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger("palisade.admin");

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
   * @param ofPort the queues of the port that serves them
   */
  public Metrics(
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
  public Page scrape(@Nullable String accept) {
    ExpositionFormatWriter writer = formats.findWriter(accept == null ? "" : accept);
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try {
      writer.write(content, families());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Page.of(200, writer.getContentType(), content.toByteArray());
  }

  MetricSnapshots families() {
    return registry.getPrometheusRegistry().scrape();
  }

  private MetricSnapshots collect() {
    Exposition into = new Exposition();
    attempt(() -> ProcessMetrics.add(into));
    ObservedNode now = node.get();
    if (now != null) {
      attempt(() -> addReadings(now, into));
      attempt(() -> ofPort.get().forEach(queue -> add(queue, into)));
      attempt(() -> now.queues().forEach(queue -> add(queue, into)));
      attempt(() -> HeadroomMetrics.add(now.headroom(), into));
      attempt(() -> now.backup().ifPresent(backup -> BackupMetrics.add(backup, into)));
      attempt(() -> now.certificateExpiresAt().ifPresent(end -> addExpiry(end, into)));
    }
    return into.families();
  }

  private void addReadings(ObservedNode now, Exposition into) {
    NodeReadings readings = now.readings();
    attempt(() -> readings.events().show(into));
    attempt(() -> ReplicaMetrics.add(readings, into));
    attempt(() -> DetectorMetrics.add(readings, into));
    attempt(() -> clients.add(readings, into));
    attempt(() -> EtcdMetrics.add(readings, into));
    StateReadings state = now.state();
    attempt(() -> StateMetrics.add(readings, state, into));
    attempt(() -> EtcdMetrics.addSize(state, into));
  }

  /** A group of figures that fails must not cost the others. */
  private static void attempt(Runnable group) {
    try {
      group.run();
    } catch (RuntimeException failure) {
      LOG.atWarn()
          .setCause(failure)
          .log("cannot answer a request of the admin port: {}", "some metrics fail: " + failure);
    }
  }

  private static void addExpiry(Instant end, Exposition into) {
    into.gauge(
        "palisade_certificate_expiry_timestamp_seconds",
        "When this node's certificate or a CA above it expires, in seconds since 1970."
            + " Absent without TLS.",
        end.getEpochSecond());
  }

  private static void add(QueueUse queue, Exposition into) {
    into.gauge(
        "palisade_queue_length",
        "Elements in a queue; docs/operate/overload.md lists the queues.",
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
