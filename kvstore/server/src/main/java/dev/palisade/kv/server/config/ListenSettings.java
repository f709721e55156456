package dev.palisade.kv.server.config;

import dev.palisade.kv.server.config.ServerConfig.Etcd;
import dev.palisade.kv.server.config.ServerConfig.Listen;
import dev.palisade.raft.transport.Announcements;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the settings that say where a node listens.
 *
 * @param own this node among the members
 * @param hasTls whether it has a certificate for its clients
 */
record ListenSettings(GivenSettings given, MemberEndpoints own, boolean hasTls) {
  private static final int MOST_ADDRESSES = 16;

  Listen read() {

    Listen listen =
        new Listen(peers(), clients(), admin(), etcd(), listeners(ConfigKey.LISTEN_METRICS));
    requireApart(listen);
    return listen;
  }

  private List<InetSocketAddress> peers() {
    return switch (given.text(ConfigKey.LISTEN_PEERS)) {
      case "" -> List.of(own.peers());
      case PeerListeners.NONE -> List.of();
      default -> list(ConfigKey.LISTEN_PEERS, each -> PeerListeners.parse(each, false).address());
    };
  }

  private void requireApart(Listen listen) {
    Set<SocketAddress> taken = new HashSet<>(listen.peers());
    InetSocketAddress clients = listen.clients();
    if (clients != null && !taken.add(clients)) {
      throw new IllegalArgumentException(
          "node %d would listen on %s both for peers and for clients; give it two ports, with"
                  .formatted(own.id().value(), MemberEndpoints.show(clients))
              + " members, listen-peers or listen-clients");
    }
    Stream.ofNullable(listen.admin()).forEach(taken::add);
    if (listen.etcd() instanceof Etcd etcd) {
      take(ConfigKey.LISTEN_ETCD, etcd.bySocket().stream().map(List::getFirst).toList(), taken);
    }
    take(ConfigKey.LISTEN_METRICS, listen.metrics(), taken);
  }

  private void take(ConfigKey key, List<PortUrl> urls, Set<SocketAddress> taken) {
    for (PortUrl url : urls) {
      if (!url.hasAnyPort() && !taken.add(url.socket())) {
        throw given.wrong(
            key,
            "names %s, which is another port of this node; give it one of its own".formatted(url));
      }
    }
  }

  private @Nullable InetSocketAddress clients() {
    return switch (given.text(ConfigKey.LISTEN_CLIENTS)) {
      case "" ->
          own.isNamed() && !given.text(ConfigKey.LISTEN_ETCD).isEmpty() ? null : own.clients();
      case "etcd" -> {
        if (given.text(ConfigKey.LISTEN_ETCD).isEmpty()) {
          throw given.wrong(ConfigKey.LISTEN_CLIENTS, "needs listen-etcd");
        }
        yield null;
      }
      default -> given.parsed(ConfigKey.LISTEN_CLIENTS, MemberEndpoints::endpoint);
    };
  }

  private @Nullable InetSocketAddress admin() {
    return given.text(ConfigKey.ADMIN_LISTEN).isEmpty()
        ? null
        : given.parsed(ConfigKey.ADMIN_LISTEN, PortUrl::withAnyPort);
  }

  private @Nullable Etcd etcd() {
    List<PortUrl> listen = listeners(ConfigKey.LISTEN_ETCD);
    boolean hasAllPages = given.word(ConfigKey.ETCD_PAGES).equals("all");
    boolean awaitsFirstLeader = given.isTrue(ConfigKey.AWAIT_FIRST_LEADER);
    if (listen.isEmpty()) {
      if (!given.text(ConfigKey.ADVERTISE_ETCD).isEmpty()) {
        throw given.wrong(ConfigKey.ADVERTISE_ETCD, "needs listen-etcd");
      }
      return null;
    }
    List<PortUrl> advertised =
        list(ConfigKey.ADVERTISE_ETCD, each -> PortUrl.parseAdvertised(each, hasTls));
    if (advertised.isEmpty()) {
      advertised = listen.stream().map(this::reachable).distinct().toList();
    }
    if (!own.isNamed() && PortUrl.join(advertised).length() > Announcements.MOST_CHARACTERS) {
      throw given.wrong(
          ConfigKey.ADVERTISE_ETCD,
          "gives URLs of more than %d characters together; name fewer"
              .formatted(Announcements.MOST_CHARACTERS));
    }
    return new Etcd(listen, advertised, hasAllPages, awaitsFirstLeader);
  }

  private PortUrl reachable(PortUrl listen) {
    return listen.isOnAllAddresses() ? listen.withHost(own.clients().getHostString()) : listen;
  }

  private List<PortUrl> listeners(ConfigKey key) {
    List<PortUrl> urls = list(key, each -> PortUrl.parse(each, hasTls));
    if (!hasTls && urls.stream().anyMatch(PortUrl::hasTls)) {
      throw given.wrong(key, "has an https URL, which needs a certificate; set tls or cert-file");
    }
    return urls;
  }

  private <T> List<T> list(ConfigKey key, Function<String, T> parser) {
    if (given.text(key).isEmpty()) {
      return List.of();
    }
    List<T> all =
        given.parsed(
            key,
            text ->
                Stream.of(text.split(",", -1)).map(String::strip).map(parser).distinct().toList());
    if (all.size() > MOST_ADDRESSES) {
      throw given.wrong(key, "has more than %d addresses".formatted(MOST_ADDRESSES));
    }
    return all;
  }
}
