package dev.palisade.kv.admin;

import dev.palisade.kv.http.Exchange;
import dev.palisade.kv.http.Pages;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The HTTP port for operators: {@code /metrics}, {@code /livez}, {@code /readyz}, {@code
 * /healthz/deep} and the console. Everybody may ask whether the node lives and is ready; {@link
 * Visitors} decides who sees more. The port outlives the node that it shows, which may restart
 * within the process. A client that misbehaves loses only its own connection. Thread-safe.
 */
public final class AdminPort implements AutoCloseable {
  /** Scrapes and deep checks at once; they take memory and time, while probes take neither. */
  private static final int MOST_SCRAPES = 4;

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
  private final Pages more;
  private final Visitors visitors;

  /**
   * Serves the pages with this listener.
   *
   * @param listener not started; this port closes it
   * @param scrapes has the node to show
   * @param more asked first; decides itself who may see its pages
   */
  public AdminPort(HttpListener listener, Scrapes scrapes, Pages more, Visitors visitors) {
    this.listener = listener;
    this.scrapes = scrapes;
    this.more = more;
    this.visitors = visitors;
  }

  /** Begins to serve. */
  public void start() {
    listener.start(this::answer);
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

  private void answer(Exchange exchange) throws IOException {
    String method = exchange.method();
    if (!method.equals("GET") && !method.equals("HEAD")) {
      exchange.set("Allow", "GET, HEAD");
      send(exchange, 405, "only GET and HEAD are allowed\n");
      return;
    }
    if (more.answer(exchange)) {
      return;
    }
    Optional<String> refusal = visitors.refusal(exchange);
    switch (exchange.uri().getPath()) {
      case "/livez" -> sendChecks(exchange, alive(), refusal.isEmpty());
      case "/readyz" -> sendChecks(exchange, ready(), refusal.isEmpty());
      case "/" -> send(exchange, 200, PAGES);
      case "/metrics", "/healthz/deep" -> {
        if (refusal.isPresent()) {
          send(exchange, 403, refusal.get() + "\n");
        } else {
          scrape(exchange);
        }
      }
      default -> send(exchange, 404, "no such page; there are\n" + PAGES);
    }
  }

  private void scrape(Exchange exchange) throws IOException {
    try {
      if (!permits.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
        send(exchange, 503, "too many ask for metrics and deep checks; try again later\n");
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return; // The connection was closed.
    }
    try {
      if (exchange.uri().getPath().equals("/metrics")) {
        Metrics.Page page = scrapes.metrics().scrape(exchange.header("Accept"));
        exchange.send(200, page.contentType(), page.content());
      } else {
        sendChecks(exchange, deep(), true);
      }
    } finally {
      permits.release();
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
        ? List.of(new HealthCheck("started", false, "the node is starting; its log says how far"))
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
  private static void sendChecks(Exchange exchange, List<HealthCheck> checks, boolean hasDetails)
      throws IOException {
    StringBuilder text = new StringBuilder();
    for (HealthCheck check : checks) {
      text.append(check.passed() ? "[+] " : "[-] ");
      text.append(check.name()).append(hasDetails ? ": " + check.detail() : "").append('\n');
    }
    boolean passed = checks.stream().allMatch(HealthCheck::passed);
    send(exchange, passed ? 200 : 503, text.append(passed ? "ok\n" : "failed\n").toString());
  }

  private static void send(Exchange exchange, int status, String text) throws IOException {
    exchange.send(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
  }
}
