package dev.palisade.kv.admin;

import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Request;
import dev.palisade.kv.http.Routes;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The HTTP port for operators: {@code /metrics}, {@code /livez}, {@code /readyz}, {@code
 * /healthz/deep} and the console. Everybody may ask whether the node lives and is ready; {@link
 * Visitors} decides who sees more. The port outlives the node that it shows, which may restart
 * within the process. A client that misbehaves loses only its own connection. Thread-safe.
 */
public final class AdminPort implements AutoCloseable {
  /** Scrapes and deep checks at once; they take memory and time, while probes take neither. */
  static final int MOST_SCRAPES = 4;

  private static final long PATIENCE_SECONDS = 10;

  private static final String PAGES =
      """
      /console/      the cluster, for a browser
      /metrics       figures for Prometheus
      /livez         whether the threads of this node run
      /readyz        whether this node can serve clients
      /healthz/deep  the same, and whether a write and a read work now
      """;

  private final HttpListener listener;
  private final Semaphore permits = new Semaphore(MOST_SCRAPES);
  private final Scrapes scrapes;

  private final Visitors visitors;

  /**
   * Serves the pages with this listener.
   *
   * @param listener not started; this port closes it
   * @param scrapes has the node to show
   */
  public AdminPort(HttpListener listener, Scrapes scrapes, Visitors visitors) {
    this.listener = listener;
    this.scrapes = scrapes;

    this.visitors = visitors;
  }

  /**
   * Begins to serve.
   *
   * @param more adds pages that come first, and that decide themselves who may see them
   */
  public void start(Consumer<Routes> more) {
    Routes routes = new Routes(_ -> Page.text(404, "no such page; there are\n" + PAGES));
    more.accept(routes);
    routes.at("/", _ -> Page.text(200, PAGES));
    routes.at("/livez", request -> checks(alive(), visitors.refusal(request).isEmpty()));
    routes.at("/readyz", request -> checks(ready(), visitors.refusal(request).isEmpty()));
    routes.at("/healthz/deep", request -> scrape(request, () -> checks(deep(), true)));
    routes.at(
        "/metrics",
        request -> scrape(request, () -> scrapes.metrics().scrape(request.header("Accept"))));
    listener.serve(routes);
  }

  /** Where it listens, host:port. */
  public String endpoint() {
    InetSocketAddress address = listener.address();
    String host = address.getAddress().getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  @Override
  public void close() {
    listener.close();
  }

  private Page scrape(Request request, Supplier<Page> page) {
    Optional<String> refusal = visitors.refusal(request);
    if (refusal.isPresent()) {
      return Page.text(403, refusal.get() + "\n");
    }
    if (!awaitPermit()) {
      return Page.text(503, "too many ask for metrics and deep checks; try again later\n");
    }
    try {
      return page.get();
    } finally {
      // The page takes memory until it is sent, which ends its connection.
      request.connection().closeFuture().addListener(_ -> permits.release());
    }
  }

  private boolean awaitPermit() {
    try {
      return permits.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false; // The connection was closed.
    }
  }

  /** A node that starts or repairs itself is alive. */
  private List<HealthCheck> alive() {
    ObservedNode now = scrapes.shown();
    return now == null
        ? List.of(new HealthCheck("process", true, "runs; the node is starting"))
        : Health.alive(now.readings());
  }

  private List<HealthCheck> ready() {
    ObservedNode now = scrapes.shown();
    return now == null
        ? List.of(
            new HealthCheck(
                "started", false, "the node is starting, or waits for disk space; see its log"))
        : Health.ready(now.readings());
  }

  private List<HealthCheck> deep() {
    List<HealthCheck> checks = new ArrayList<>(ready());
    ObservedNode now = scrapes.shown();
    if (now != null) {
      checks.add(now.canary());
    }
    return checks;
  }

  /**
   * Visitors who may not see everything learn which checks failed, but no details, because these
   * name other nodes.
   */
  private static Page checks(List<HealthCheck> checks, boolean hasDetails) {
    StringBuilder text = new StringBuilder();
    for (HealthCheck check : checks) {
      text.append(check.passed() ? "[+] " : "[-] ");
      text.append(check.name()).append(hasDetails ? ": " + check.detail() : "").append('\n');
    }
    boolean passed = checks.stream().allMatch(HealthCheck::passed);
    return Page.text(passed ? 200 : 503, text.append(passed ? "ok\n" : "failed\n").toString());
  }
}
