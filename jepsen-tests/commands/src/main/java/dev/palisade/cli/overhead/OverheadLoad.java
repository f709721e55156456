package dev.palisade.cli.overhead;

import com.sun.net.httpserver.HttpServer;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.bench.LoadResult;
import dev.palisade.cli.rig.Certificates;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.cli.rig.Puts;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * The clusters, the collector of traces and the puts of {@link OverheadCommand}. Not thread-safe.
 */
final class OverheadLoad implements AutoCloseable {
  /** The names are those of the command line. */
  enum Feature {
    nothing,
    metrics,
    traces,
    tls
  }

  private static final int CALLS_PER_TRACE = 100;
  private static final long SCRAPE_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The node's own thread, and those of OpenTelemetry's exporter and its HTTP client. */
  private static final Pattern SENDERS_OF_TRACES =
      Pattern.compile("traces|HttpClient|jdkhttp|pool-");

  private record Target(PalisadeClient client, List<String> adminEndpoints, ThreadTimes senders) {}

  private final Deque<Runnable> closers = new ArrayDeque<>();
  private final Map<Feature, Target> targets = new EnumMap<>(Feature.class);
  private final AtomicLong traceBytes = new AtomicLong();
  private final HttpServer collector;
  private volatile boolean isTracing;
  private long untilScrapeNanos;
  private boolean isPlainWarm;

  OverheadLoad() throws IOException {
    collector = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    collector.createContext(
        "/",
        exchange -> {
          try (exchange) {
            traceBytes.addAndGet(
                exchange.getRequestBody().transferTo(OutputStream.nullOutputStream()));
            exchange.sendResponseHeaders(200, -1);
          }
        });
    collector.start();
    closers.push(() -> collector.stop(0));
  }

  /** Starts the clusters that a feature needs, and lets their JVMs compile what it runs. */
  void warmUp(Feature feature, long nanos)
      throws IOException, InterruptedException, TimeoutException {
    if (!isPlainWarm) {
      isPlainWarm = true;
      putsPerSecond(Feature.nothing, nanos);
    }
    for (long done = 0; done < nanos; done += SCRAPE_EVERY_NANOS) {
      putsPerSecond(feature, SCRAPE_EVERY_NANOS);
    }
  }

  /** Puts for this long, with this feature and no other. */
  double putsPerSecond(Feature feature, long nanos)
      throws IOException, InterruptedException, TimeoutException {
    Target target = target(feature == Feature.tls ? Feature.tls : Feature.nothing);
    isTracing = feature == Feature.traces;
    CompletableFuture<?> scraped = CompletableFuture.completedFuture(null);
    if (feature == Feature.metrics) {
      if (untilScrapeNanos <= 0) {
        untilScrapeNanos = SCRAPE_EVERY_NANOS;
        scraped = CompletableFuture.runAsync(() -> target.adminEndpoints.forEach(this::scrape));
      }
      untilScrapeNanos -= nanos;
    }
    LoadResult result = Puts.STANDARD.run(target.client, nanos);
    scraped.join();
    if (result.failed() > 0) {
      throw new CommandFailed(ExitCode.ERROR, "some puts failed: " + result.errors());
    }
    return result.operationsPerSecond();
  }

  /**
   * The processor time that the nodes have spent on a feature outside of its slices, in
   * nanoseconds: they make and send spans seconds after the calls.
   */
  long deferredNanos(Feature feature) throws IOException, InterruptedException {
    return feature == Feature.traces ? target(Feature.nothing).senders.totalNanos() : 0;
  }

  /** A feature that did no work would seem to cost nothing. */
  void requireEvidenceOf(Feature feature) {
    if (feature == Feature.traces && traceBytes.get() == 0) {
      throw new CommandFailed(ExitCode.ERROR, "no trace reached the collector; raise --seconds");
    }
  }

  private void scrape(String endpoint) {
    try (InputStream page = URI.create("http://" + endpoint + "/metrics").toURL().openStream()) {
      page.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the metrics at " + endpoint, e);
    }
  }

  private String traceParent() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    if (!isTracing || random.nextInt(CALLS_PER_TRACE) != 0) {
      return "";
    }
    String id = HexFormat.of().toHexDigits(random.nextLong(1, Long.MAX_VALUE));
    return "00-" + id + id + "-" + id + "-01";
  }

  private Target target(Feature security) throws IOException, InterruptedException {
    Target target = targets.get(security);
    if (target == null) {
      target = start(security);
      targets.put(security, target);
    }
    return target;
  }

  private Target start(Feature security) throws IOException, InterruptedException {
    Map<String, String> settings =
        Map.of("trace-to", "http://127.0.0.1:" + collector.getAddress().getPort());
    TemporaryFolder folder = TemporaryFolder.create();
    closers.push(folder::close);
    ClusterSetup setup =
        security == Feature.tls
            ? ClusterSetup.palisade(settings, Certificates.issue(folder.path().resolve("certs")))
            : ClusterSetup.palisade(settings);
    RigCluster cluster = setup.startIn(folder);
    PalisadeClient client = cluster.client(PATIENCE).traceParent(this::traceParent).build();
    closers.push(client::close);
    return new Target(
        client,
        cluster.endpoints().stream()
            .map(each -> client.status(each).adminEndpoint().orElseThrow())
            .toList(),
        new ThreadTimes(cluster, SENDERS_OF_TRACES));
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}
