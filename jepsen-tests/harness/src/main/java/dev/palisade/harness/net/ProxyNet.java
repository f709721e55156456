package dev.palisade.harness.net;

import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/**
 * Nodes on the loopback address, with one proxy for each ordered pair. An impairment of the link
 * 1&gt;2 affects what node 1 sends to node 2, on connections that either of them has dialled.
 *
 * <p>Differences from real packet loss: TCP acknowledgements come from the proxy, so if one
 * direction is cut, the other keeps working until a node closes the connection. A handshake
 * succeeds with the proxy even if the link is cut, and then nothing follows. Data on a cut link is
 * kept and arrives after healing, as if TCP had retransmitted it.
 */
public final class ProxyNet implements Net {
  private static final String LOOPBACK = "127.0.0.1";

  private final PortRange range;
  private final Map<Integer, Integer> clientPorts = new TreeMap<>();
  private final Map<Integer, Integer> peerPorts = new TreeMap<>();
  private final Map<Link, LinkState> links = new TreeMap<>();

  /** By link, from the dialling to the dialled node. */
  private final Map<Link, Proxy> proxies = new TreeMap<>();

  private final Map<Integer, ConnectRelay> relays = new TreeMap<>();

  private ProxyNet(PortRange range) {
    this.range = range;
  }

  /** Opens the proxies between this many nodes. */
  public static ProxyNet open(int nodes, RandomGenerator rng) {
    ProxyNet net = new ProxyNet(PortRange.claim(rng));
    List<ServerSocket> listening = new ArrayList<>(net.range.listen(nodes * nodes));
    List<Integer> ports = net.range.choose(2 * nodes);
    for (int node = 1; node <= nodes; node++) {
      net.clientPorts.put(node, ports.get(2 * node - 2));
      net.peerPorts.put(node, ports.get(2 * node - 1));
    }
    List<Integer> all = List.copyOf(net.clientPorts.keySet());
    Link.oneWay(all, all).forEach(link -> net.links.put(link, new LinkState()));
    for (Link link : net.links.keySet()) {
      net.proxies.put(
          link,
          new Proxy(
              listening.removeLast(),
              net.port(net.peerPorts, link.to()),
              net.state(link),
              net.state(link.reversed())));
    }
    for (int node : all) {
      net.relays.put(node, new ConnectRelay(listening.removeLast(), net.targets(node)));
    }
    return net;
  }

  private Map<String, ConnectRelay.Carrier> targets(int from) {
    Map<String, ConnectRelay.Carrier> targets = new TreeMap<>();
    // The console of a node is a client of all nodes, and clients are not impaired.
    clientPorts.forEach(
        (to, port) -> targets.put(client(to).toString(), dialler -> carryFreely(dialler, port)));
    peerPorts.keySet().stream()
        .filter(to -> to != from)
        .forEach(to -> targets.put(peerBind(to).toString(), proxy(new Link(from, to))::carry));
    return targets;
  }

  private static void carryFreely(Socket dialler, int port) {
    LinkState fine = new LinkState();
    ProxiedConnection connection = new ProxiedConnection(dialler, _ -> {});
    Thread.ofVirtual().name("carry").start(() -> connection.run(port, fine, fine));
  }

  @Override
  public NetKind kind() {
    return NetKind.PROXY;
  }

  @Override
  public Address client(int node) {
    return new Address(LOOPBACK, port(clientPorts, node));
  }

  @Override
  public Address peerBind(int node) {
    return new Address(LOOPBACK, port(peerPorts, node));
  }

  @Override
  public Address peerDial(int from, int to) {
    return new Address(LOOPBACK, proxy(new Link(from, to)).port());
  }

  @Override
  public Optional<Address> relay(int from) {
    ConnectRelay relay = relays.get(from);
    if (relay == null) {
      throw new NetException("unknown node " + from);
    }
    return Optional.of(new Address(LOOPBACK, relay.port()));
  }

  @Override
  public List<String> inside(int node, List<String> command) {
    return command;
  }

  @Override
  public List<String> cleanup() {
    return List.of();
  }

  @Override
  public Optional<String> unavailableReason(Class<? extends Impairment> impairment) {
    return Optional.empty();
  }

  @Override
  public Hold impair(Collection<Link> on, Impairment impairment) {
    List<Link> kept = List.copyOf(on);
    kept.forEach(link -> state(link).add(impairment));
    AtomicBoolean off = new AtomicBoolean();
    return () -> {
      if (off.compareAndSet(false, true)) {
        kept.forEach(link -> state(link).remove(impairment));
      }
    };
  }

  @Override
  public long timesHeldUp(Link link) {
    return state(link).timesHeldUp();
  }

  @Override
  public Optional<String> resetUnavailableReason() {
    return Optional.empty();
  }

  @Override
  public boolean reset(Collection<Link> which) {
    int count = 0;
    for (Link link : which) {
      count += proxy(link).reset() + proxy(link.reversed()).reset();
    }
    return count > 0;
  }

  @Override
  public Optional<Hold> halfOpen(Collection<Link> which) {
    List<ProxiedConnection> forgotten = new ArrayList<>();
    which.forEach(link -> forgotten.addAll(proxy(link).forgetAtTarget()));
    return forgotten.isEmpty()
        ? Optional.empty()
        : Optional.of(() -> forgotten.forEach(ProxiedConnection::reset));
  }

  @Override
  public void close() {
    relays.values().forEach(ConnectRelay::close);
    proxies.values().forEach(Proxy::close);
    range.close();
  }

  private int port(Map<Integer, Integer> ports, int node) {
    Integer port = ports.get(node);
    if (port == null) {
      throw new NetException("unknown node " + node);
    }
    return port;
  }

  private LinkState state(Link link) {
    LinkState state = links.get(link);
    if (state == null) {
      throw new NetException("unknown link " + link);
    }
    return state;
  }

  private Proxy proxy(Link link) {
    Proxy proxy = proxies.get(link);
    if (proxy == null) {
      throw new NetException("unknown link " + link);
    }
    return proxy;
  }
}
