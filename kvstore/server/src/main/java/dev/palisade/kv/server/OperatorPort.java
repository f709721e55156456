package dev.palisade.kv.server;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.admin.AdminPort;
import dev.palisade.kv.admin.HttpListener;
import dev.palisade.kv.console.Console;
import dev.palisade.kv.console.ConsoleAccess;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.observe.ConsoleKeys;
import dev.palisade.kv.server.port.ConsoleHeader;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.tls.Tls;
import io.grpc.ManagedChannel;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port for operators, with metrics, health checks and the console. It uses TLS if the node
 * does. The console asks the members of the cluster as every client does.
 */
final class OperatorPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.admin");

  private final AdminPort port;
  private final Console console;
  private final @Nullable Tls tls;
  private final String reachedAt;
  private volatile @Nullable ServedNode shown;

  private OperatorPort(ServerConfig config, InetSocketAddress listen, ConsoleKeys keys)
      throws IOException {
    tls = CertificateWatch.open(config);
    Set<String> hosts = new TreeSet<>(Set.of("localhost"));
    hosts.add(listen.getHostString());
    hosts.add(config.own().clients().getHostString());
    console =
        new Console(
            MemberEndpoints.show(config.own().clients()),
            this::connect,
            new ConsoleAccess(
                hosts,
                keys.areNeeded()
                    ? Optional.of(key -> keys.isValid(key, policy()))
                    : Optional.empty()));
    port =
        new AdminPort(
            new HttpListener(
                listen, tls == null ? null : tls.acceptingVisitors(config.clusterId())),
            ErrorStatus::codeName,
            console,
            new CertifiedVisitors(this::policy));
    reachedAt =
        port.endpoint()
            .replaceFirst( // On all addresses of this machine: clients know one.
                "^(0\\.0\\.0\\.0|\\[0:0:0:0:0:0:0:0])(?=:\\d+$)",
                config.own().clients().getHostString());
  }

  /** Opens it at the address in the settings; null if they have none. */
  static @Nullable OperatorPort open(ServerConfig config, ConsoleKeys keys) throws IOException {
    InetSocketAddress listen = config.listen().admin();
    if (listen == null) {
      return null;
    }
    OperatorPort opened = new OperatorPort(config, listen, keys);
    if (opened.tls != null) {
      opened.tls.watchQuietly();
    }
    opened.port.start();
    LOG.info(
        "serves the console, metrics and health checks at {}://{}",
        opened.tls == null ? "http" : "https",
        opened.port.endpoint());
    return opened;
  }

  /** Where others reach it, host:port. */
  String endpoint() {
    return reachedAt;
  }

  /** Shows this node from now on; null while there is none. */
  void show(@Nullable ServedNode now) {
    shown = now;
    port.show(now);
  }

  /** The roles as this node knows them; while it starts, a certificate is enough. */
  private Policy policy() {
    ServedNode now = shown;
    return now == null ? Policy.OPEN : now.server().policy();
  }

  private ManagedChannel connect(String endpoint) {
    InetSocketAddress address = MemberEndpoints.endpoint(endpoint);
    NettyChannelBuilder channel =
        NettyChannelBuilder.forAddress(address.getHostString(), address.getPort())
            .maxInboundMessageSize(2 * Limits.LARGEST_VALUE_BYTES)
            .intercept(ConsoleHeader.attached());
    return tls == null
        ? channel.negotiationType(NegotiationType.PLAINTEXT).build()
        : channel.sslContext(tls.toServers()).build();
  }

  @Override
  public void close() {
    port.close();
    console.close();
    if (tls != null) {
      tls.close();
    }
  }
}
