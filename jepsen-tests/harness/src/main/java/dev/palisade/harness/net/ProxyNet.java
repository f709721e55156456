package dev.palisade.harness.net;

import java.net.InetSocketAddress;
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

  /** By link, from the dialling to the dialled node; one for each of its ports. */
  private final Map<Link, List<Proxy>> proxies = new TreeMap<>();

  private final Map<Integer, ConnectRelay> relays = new TreeMap<>();

  private ProxyNet(PortRange range) {
    this.range = range;
  }

  /** Opens the proxies between this many nodes. */
  public static ProxyNet open(int nodes, RandomGenerator rng) {
    return open(nodes, 1, rng);
  }

  static ProxyNet open(int nodes, int portsOfAPeer, RandomGenerator rng) {
    ProxyNet net = new ProxyNet(PortRange.claim(rng));
    try {
      net.connect(nodes, portsOfAPeer);
      return net;
    } catch (NetException e) {
      net.close();
      throw new NetException(
          "too few ports for the proxies of %d nodes with %d ports for peers; use fewer nodes, or the network netns"
              .formatted(nodes, portsOfAPeer),
          e);
    }
  }

  private void connect(int nodes, int portsOfAPeer) {
    for (int node = 1; node <= nodes; node++) {
      List<ServerSocket> row = range.listenInARow(1 + portsOfAPeer);
      clientPorts.put(node, row.get(0).getLocalPort());
      peerPorts.put(node, row.get(1).getLocalPort());
      row.forEach(PortRange::close);
    }
    List<Integer> all = List.copyOf(clientPorts.keySet());
    Link.oneWay(all, all).forEach(link -> links.put(link, new LinkState()));
    for (Link link : links.keySet()) {
      List<Proxy> row = new ArrayList<>();
      for (ServerSocket socket : range.listenInARow(portsOfAPeer)) {
        int target = port(peerPorts, link.to()) + row.size();
        row.add(new Proxy(socket, target, state(link), state(link.reversed())));
      }
      proxies.put(link, row);
    }
    for (int node : all) {
      relays.put(node, new ConnectRelay(range.listen(1).getFirst(), targets(node)));
    }
  }

  private Map<String, ConnectRelay.Carrier> targets(int from) {
    Map<String, ConnectRelay.Carrier> targets = new TreeMap<>();
    // The console of a node is a client of all nodes, and clients are not impaired.
    clientPorts.forEach(
        (to, port) ->
            targets.put(
                client(to).toString(),
                dialler -> carry(dialler, new Address(LOOPBACK, port), new LinkState())));
    peerPorts.keySet().stream()
        .filter(to -> to != from)
        .flatMap(to -> proxiesOf(new Link(from, to)).stream())
        .forEach(proxy -> targets.put(LOOPBACK + ":" + proxy.targetPort(), proxy::carry));
    return targets;
  }

  /** Carries a connection to a port of this machine; both directions have this state. */
  static void carry(Socket dialler, Address node, LinkState state) {
    ProxiedConnection connection = new ProxiedConnection(dialler, _ -> {});
    InetSocketAddress target = new InetSocketAddress(node.host(), node.port());
    Thread.ofVirtual().name("carry").start(() -> connection.run(target, state, state));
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
    return new Address(LOOPBACK, proxiesOf(new Link(from, to)).getFirst().port());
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
      count += proxiesOf(link).stream().mapToInt(Proxy::reset).sum();
      count += proxiesOf(link.reversed()).stream().mapToInt(Proxy::reset).sum();
    }
    return count > 0;
  }

  @Override
  public Optional<Hold> halfOpen(Collection<Link> which) {
    List<ProxiedConnection> forgotten = new ArrayList<>();
    which.forEach(
        link -> proxiesOf(link).forEach(proxy -> forgotten.addAll(proxy.forgetAtTarget())));
    return forgotten.isEmpty()
        ? Optional.empty()
        : Optional.of(() -> forgotten.forEach(ProxiedConnection::reset));
  }

  @Override
  public void close() {
    relays.values().forEach(ConnectRelay::close);
    proxies.values().forEach(row -> row.forEach(Proxy::close));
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

  private List<Proxy> proxiesOf(Link link) {
    List<Proxy> row = proxies.get(link);
    if (row == null) {
      throw new NetException("unknown link " + link);
    }
    return row;
  }
}
