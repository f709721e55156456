package dev.palisade.kv.server;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.admin.AdminPort;
import dev.palisade.kv.admin.HttpListener;
import dev.palisade.kv.admin.Scrapes;
import dev.palisade.kv.console.Console;
import dev.palisade.kv.console.ConsoleAccess;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.NodeTls;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.etcd.EtcdProbes;
import dev.palisade.kv.server.observe.ConsoleKeys;
import dev.palisade.kv.server.port.ConsoleHeader;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import io.grpc.ManagedChannel;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port for operators, with metrics, health checks and the console. It uses TLS if the node
 * does. The console asks the members of the cluster as every client does. The {@link MetricsPort}
 * opens and closes with it.
 */
final class OperatorPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.admin");
  private static final Job CONSOLE = Job.parallel("console", REPORT).atStop(Stop.interrupt(0));

  private final @Nullable AdminPort port;
  private final Scrapes scrapes;
  private final MetricsPort metrics;
  private final Console console;
  private final @Nullable Tls tls;
  private final String reachedAt;
  private volatile @Nullable ServedNode shown;

  private OperatorPort(ServerConfig config, ConsoleKeys keys, Jobs jobs) throws IOException {
    InetSocketAddress listen = config.listen().admin();
    tls = NodeTls.forClients(config);
    Set<String> hosts = new TreeSet<>(Set.of("localhost"));
    if (listen != null) {
      hosts.add(listen.getHostString());
    }
    hosts.add(config.own().clients().getHostString());
    console =
        new Console(
            MemberEndpoints.show(config.own().clients()),
            endpoint -> connect(endpoint, config.isNativeApiEncrypted()),
            jobs.start(CONSOLE),
            new ConsoleAccess(
                hosts,
                keys.areNeeded()
                    ? Optional.of(key -> keys.isValid(key, policy()))
                    : Optional.empty()));
    HttpListener listener =
        listen == null
            ? null
            : new HttpListener(
                listen, tls == null ? null : tls.acceptingVisitors(config.clusterId()), jobs);
    scrapes =
        new Scrapes(ErrorStatus::codeName, listener == null ? List::of : listener::queues, jobs);
    port =
        listener == null
            ? null
            : new AdminPort(
                listener, scrapes, new CertifiedVisitors(tls, this::policy, config.security()));
    try {
      metrics = new MetricsPort(config, scrapes, jobs);
    } catch (IOException e) {
      closeAdminPort();
      throw e;
    }
    reachedAt =
        port == null
            ? ""
            : port.endpoint()
                .replaceFirst( // On all addresses of this machine: clients know one.
                    "^(0\\.0\\.0\\.0|\\[0:0:0:0:0:0:0:0])(?=:\\d+$)",
                    config.own().clients().getHostString());
  }

  /** Opens it at the addresses in the settings, which may be none. */
  static OperatorPort open(ServerConfig config, ConsoleKeys keys, Jobs jobs) throws IOException {
    OperatorPort opened = new OperatorPort(config, keys, jobs);
    config
        .listen()
        .metrics()
        .forEach(url -> LOG.info("serves metrics and health checks at {}", url));
    if (opened.port == null) {
      return opened;
    }
    if (opened.tls != null) {
      opened.tls.watchQuietly();
    }
    opened.port.start(opened.console::addTo);
    LOG.info(
        "serves the console, metrics and health checks at {}://{}",
        opened.tls == null ? "http" : "https",
        opened.port.endpoint());
    return opened;
  }

  /** Where others reach it, host:port; empty if there is none. */
  String endpoint() {
    return reachedAt;
  }

  /** Shows this node from now on; null while there is none. */
  void show(@Nullable ServedNode now) {
    shown = now;
    scrapes.show(now);
    metrics.show(now == null ? EtcdProbes.STARTING : now.server().probes());
    if (now != null) {
      now.server().scrapedBy(scrapes);
    }
  }

  /** The roles as this node knows them; while it starts, a certificate is enough. */
  private Policy policy() {
    ServedNode now = shown;
    return now == null ? Policy.OPEN : now.server().policy();
  }

  private ManagedChannel connect(String endpoint, boolean isEncrypted) {
    InetSocketAddress address = MemberEndpoints.endpoint(endpoint);
    NettyChannelBuilder channel =
        NettyChannelBuilder.forAddress(address.getHostString(), address.getPort())
            .maxInboundMessageSize(2 * Limits.LARGEST_VALUE_BYTES)
            .intercept(ConsoleHeader.attached());
    return tls == null || !isEncrypted
        ? channel.negotiationType(NegotiationType.PLAINTEXT).build()
        : channel.sslContext(tls.toServers()).build();
  }

  @Override
  public void close() {
    metrics.close();
    closeAdminPort();
  }

  private void closeAdminPort() {
    if (port != null) {
      port.close();
    }
    scrapes.close();
    console.close();
    if (tls != null) {
      tls.close();
    }
  }
}
