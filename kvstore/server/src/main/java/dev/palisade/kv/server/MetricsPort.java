package dev.palisade.kv.server;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.admin.HttpListener;
import dev.palisade.kv.admin.Scrapes;
import dev.palisade.kv.etcd.gateway.Page;
import dev.palisade.kv.etcd.gateway.Probes;
import dev.palisade.kv.http.Exchange;
import dev.palisade.kv.server.config.NodeTls;
import dev.palisade.kv.server.config.PortUrl;
import dev.palisade.kv.server.config.SecurityConfig;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.etcd.EtcdProbes;
import dev.palisade.kv.server.port.ShownCertificate;
import dev.palisade.tls.Tls;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Serves metrics and etcd's health checks, and nothing else, at the addresses of {@code
 * listen-metrics}. It outlives the node that it shows. Thread-safe.
 */
public final class MetricsPort implements AutoCloseable {
  private final List<HttpListener> listeners = new ArrayList<>();
  private final @Nullable Tls tls;
  private final boolean needsCertificate;
  private final @Nullable Scrapes scrapes;
  private volatile Probes probes = EtcdProbes.STARTING;

  MetricsPort(ServerConfig config, @Nullable Scrapes scrapes) throws IOException {
    this.scrapes = scrapes;
    List<PortUrl> urls = config.listen().metrics();
    needsCertificate = config.security().clients() == SecurityConfig.Clients.CERTIFICATE;
    tls = urls.stream().anyMatch(PortUrl::hasTls) ? NodeTls.forClients(config) : null;
    try {
      for (PortUrl url : urls) {
        listeners.add(
            new HttpListener(
                url.address(),
                tls != null && url.hasTls() ? tls.acceptingVisitors(config.clusterId()) : null));
      }
    } catch (IOException e) {
      close();
      throw e;
    }
    if (tls != null) {
      tls.watchQuietly();
    }
    listeners.forEach(listener -> listener.start(this::answer));
  }

  /** For the time before a node starts: it answers that the node is alive, and not ready. */
  public static MetricsPort open(ServerConfig config) throws IOException {
    return new MetricsPort(config, null);
  }

  void show(Probes now) {
    probes = now;
  }

  private void answer(Exchange exchange) throws IOException {
    try {
      Page page = pageFor(exchange);
      exchange.send(
          page.status().code(), page.headers().get(HttpHeaderNames.CONTENT_TYPE), page.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The connection was closed.
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private Page pageFor(Exchange exchange) throws InterruptedException, ExecutionException {
    if (!List.of("GET", "HEAD").contains(exchange.method())) {
      exchange.set("Allow", "GET, HEAD");
      return Page.text(HttpResponseStatus.METHOD_NOT_ALLOWED, "only GET and HEAD are allowed\n");
    }
    if (!exchange.uri().getPath().equals("/metrics")) {
      Page check = probes.page(exchange.uri().toString());
      return check != null
          ? check
          : Page.text(
              HttpResponseStatus.NOT_FOUND,
              "no such page; this port serves /metrics, /health, /livez and /readyz\n");
    }
    SSLSession session = exchange.session();
    if (needsCertificate
        && session != null
        && ShownCertificate.of(session, false).equals(Proof.NOTHING)) {
      return Page.text(HttpResponseStatus.FORBIDDEN, "this page needs a client's certificate\n");
    }
    return EtcdProbes.metrics(scrapes, Objects.requireNonNullElse(exchange.header("Accept"), ""))
        .get();
  }

  @Override
  public void close() {
    listeners.forEach(HttpListener::close);
    if (tls != null) {
      tls.close();
    }
  }
}
