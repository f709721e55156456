package dev.palisade.kv.server;

import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.PortUrl;
import dev.palisade.kv.server.config.ServerConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Without TLS, anyone who can reach a port of a node can read all data, and also change it unless
 * the port is the one for operators. So a node without TLS listens only to its own machine, unless
 * an operator explicitly allows more.
 */
public final class Exposure {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private Exposure() {}

  /**
   * Checks where a node is about to listen.
   *
   * @throws NodeFailedException if other machines could reach it and {@code insecure} does not
   *     permit this
   */
  public static void check(ServerConfig config) {
    ServerConfig.Listen listen = config.listen();
    List<InetSocketAddress> plain = new ArrayList<>();
    listen.peers().stream()
        .filter(
            each ->
                !config.security().hasPeerTls() || config.security().peerListeners().isPlain(each))
        .forEach(plain::add);
    if (!config.security().hasClientTls()) {
      Stream.of(listen.clients(), listen.admin()).flatMap(Stream::ofNullable).forEach(plain::add);
    }
    listen.etcdUrls().stream()
        .filter(url -> !url.hasTls() && !url.isUnix())
        .map(PortUrl::address)
        .forEach(plain::add);
    plain.stream()
        .filter(Exposure::isReachable)
        .findFirst()
        .ifPresent(endpoint -> decide(config, MemberEndpoints.show(endpoint)));
  }

  private static void decide(ServerConfig config, String endpoint) {
    if (!config.security().isOpen()) {
      throw new NodeFailedException(
          "refused to listen on "
              + endpoint
              + " without TLS: anyone who can reach it could read and change all data; give the"
              + " node a certificate with --tls (see 'palisade certs --help'), or allow this with"
              + " --insecure=true");
    }
    LOG.warn(
        "insecure: anyone who can reach {} can read and change all data; --tls protects it",
        endpoint);
  }

  /** A name that does not resolve could become any address. */
  private static boolean isReachable(InetSocketAddress endpoint) {
    InetAddress address =
        new InetSocketAddress(endpoint.getHostString(), endpoint.getPort()).getAddress();
    return address == null || !address.isLoopbackAddress();
  }
}
