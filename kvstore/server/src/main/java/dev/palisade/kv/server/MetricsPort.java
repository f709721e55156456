package dev.palisade.kv.server;

import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.admin.HttpListener;
import dev.palisade.kv.admin.Scrapes;
import dev.palisade.kv.etcd.gateway.Probes;
import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Request;
import dev.palisade.kv.http.Routes;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.NodeTls;
import dev.palisade.kv.server.config.PortUrl;
import dev.palisade.kv.server.config.SecurityConfig;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.etcd.EtcdProbes;
import dev.palisade.kv.server.port.ShownCertificate;
import dev.palisade.raft.jobs.Jobs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Serves metrics and etcd's health checks, and nothing else, at the addresses of {@code
 * listen-metrics}. It outlives the node that it shows. Thread-safe.
 */
public final class MetricsPort implements AutoCloseable {
  private static final String NOT_FOUND =
      "no such page; this port serves /metrics, /health, /livez and /readyz\n";

  private final List<HttpListener> listeners = new ArrayList<>();
  private final @Nullable Tls tls;
  private final boolean needsCertificate;
  private final @Nullable Scrapes scrapes;

  MetricsPort(ServerConfig config, @Nullable Scrapes scrapes, Jobs jobs) throws IOException {
    this(config, config.listen().metrics(), scrapes, jobs);
  }

  private MetricsPort(ServerConfig config, List<PortUrl> urls, @Nullable Scrapes scrapes, Jobs jobs)
      throws IOException {
    this.scrapes = scrapes;
    needsCertificate = config.security().clients() == SecurityConfig.Clients.CERTIFICATE;
    tls = urls.stream().anyMatch(PortUrl::hasTls) ? NodeTls.forClients(config) : null;
    try {
      for (PortUrl url : urls) {
        listeners.add(
            new HttpListener(
                url.socket(),
                tls != null && url.hasTls() ? tls.acceptingVisitors(config.clusterId()) : null,
                jobs));
      }
    } catch (IOException e) {
      close();
      throw e;
    }
    if (tls != null) {
      tls.watchQuietly();
    }
    show(EtcdProbes.STARTING);
  }

  /** For the time before a node starts: it answers that the node is alive, and not ready. */
  public static MetricsPort open(ServerConfig config) throws IOException {
    return new MetricsPort(config, null, Jobs.withoutNode());
  }

  /** The same, also for probes of the admin port: an empty node may wait for long. */
  static MetricsPort openWithAdminAddress(ServerConfig config) throws IOException {
    List<PortUrl> urls = new ArrayList<>(config.listen().metrics());
    if (config.listen().admin() instanceof InetSocketAddress admin && admin.getPort() != 0) {
      urls.add(PortUrl.parse(MemberEndpoints.show(admin), config.security().hasClientTls()));
    }
    return new MetricsPort(config, urls, null, Jobs.withoutNode());
  }

  void show(Probes probes) {
    Routes routes = new Routes(_ -> Page.text(404, NOT_FOUND));
    routes.when(
        request -> request.path().equals("/metrics") && lacksCertificate(request),
        _ -> Page.text(403, "this page needs the certificate of a monitor or a client\n"));
    routes.later("/metrics", request -> EtcdProbes.metrics(scrapes, request));
    probes.addTo(routes);
    listeners.forEach(listener -> listener.serve(routes));
  }

  private boolean lacksCertificate(Request request) {
    SSLSession session = request.session();
    return needsCertificate
        && session != null
        && ShownCertificate.of(session, false).equals(Proof.NOTHING);
  }

  @Override
  public void close() {
    listeners.forEach(HttpListener::close);
    if (tls != null) {
      tls.close();
    }
  }
}
