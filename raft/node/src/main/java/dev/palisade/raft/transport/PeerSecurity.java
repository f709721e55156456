package dev.palisade.raft.transport;

import static dev.palisade.raft.transport.PeerScheme.HTTP;
import static dev.palisade.raft.transport.PeerScheme.HTTPS;

import dev.palisade.internal.tls.ExpectedPeer;
import dev.palisade.internal.tls.Handshakes;
import dev.palisade.internal.tls.Tls;
import dev.palisade.raft.sockets.BindAddress;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Whether nodes prove to each other who they are: by certificates on both sides, or not at all. */
public final class PeerSecurity {
  /** No protection: anyone who can reach the port for peers can pose as any node. */
  public static final PeerSecurity NONE = new PeerSecurity(null, 0, Map.of(), null);

  private final @Nullable Tls tls;
  private final long clusterId;
  private final Map<InetSocketAddress, PeerScheme> ports;
  private final SchemeRules rules;

  /**
   * @param tls the identity of this node; null for none
   * @param ports the scheme of each address on which this node listens; if there are any, it also
   *     follows the schemes of its peers' URLs. Otherwise it uses TLS with all peers or with none.
   * @param ownUrl the scheme of this node in the member list; null if it has no URL
   */
  public PeerSecurity(
      @Nullable Tls tls,
      long clusterId,
      Map<InetSocketAddress, PeerScheme> ports,
      @Nullable PeerScheme ownUrl) {
    this.tls = tls;
    this.clusterId = clusterId;
    this.ports = Map.copyOf(ports);
    Set<PeerScheme> schemes =
        ports.isEmpty() ? Set.of(tls == null ? HTTP : HTTPS) : Set.copyOf(ports.values());
    rules =
        new SchemeRules(
            !ports.isEmpty(), tls != null, schemes, ownUrl == null ? strictest(schemes) : ownUrl);
  }

  private static PeerScheme strictest(Set<PeerScheme> schemes) {
    return schemes.contains(HTTPS) ? HTTPS : HTTP;
  }

  SchemeRules rules() {
    return rules;
  }

  /** For a connection to this node: no other node is accepted in its place. */
  NettyChannelBuilder dialling(
      Supplier<ExpectedPeer> node, PeerScheme scheme, NettyChannelBuilder builder) {
    return scheme == HTTP
        ? builder.usePlaintext()
        : builder.sslContext(Objects.requireNonNull(tls).toNode(clusterId, node));
  }

  /** For a connection to a peer whose id is unknown: its certificate must have the dialled host. */
  public NettyChannelBuilder dialling(PeerScheme scheme, NettyChannelBuilder builder) {
    return scheme == HTTP
        ? builder.usePlaintext()
        : builder.sslContext(Objects.requireNonNull(tls).toPeers());
  }

  /** Whether the peer that has opened this session may be the member at this host. */
  public boolean speaksFor(@Nullable SSLSession session, String host) {
    return session == null
        ? rules.ports().contains(HTTP)
        : tls != null && tls.speaksFor(session, host);
  }

  /** The same for the member with this name, under an id that it has yet to get. */
  boolean speaksFor(@Nullable SSLSession session, String name, String host) {
    return session != null && namesPeersByUri()
        ? new ExpectedPeer(0, name, host).holds(session)
            && new ExpectedPeer(0, "", host).holds(session)
        : speaksFor(session, host);
  }

  boolean namesPeersByUri() {
    return tls != null && tls.namesPeersByUri();
  }

  /** For the port for peers; {@link CertifiedPeer} compares each call with its certificate. */
  private void listening(NettyServerBuilder builder, PeerScheme scheme, Runnable onAccept) {
    Handshakes handshakes =
        scheme == HTTP ? null : new Handshakes(Objects.requireNonNull(tls), false);
    PeerConnections connections =
        new PeerConnections(
            PeerConnections.MOST, PeerConnections.MOST_PARTIAL_BYTES, handshakes, onAccept);
    builder.channelFactory(connections::listen).addStreamTracerFactory(connections);
    if (handshakes != null && tls != null) {
      handshakes.limit(builder);
      builder.sslContext(tls.acceptingNodes(clusterId));
    }
  }

  /** The port for peers on all these addresses; it runs the listener for each new connection. */
  public PeerPorts listeningOn(
      List<InetSocketAddress> addresses,
      Runnable onAccept,
      Function<NettyServerBuilder, Server> build) {
    return new PeerPorts(
        addresses.stream()
            .collect(
                Collectors.groupingBy(each -> ports.getOrDefault(each, strictest(rules.ports()))))
            .entrySet()
            .stream()
            .map(each -> build.apply(builder(each.getValue(), each.getKey(), onAccept)))
            .toList());
  }

  private NettyServerBuilder builder(
      List<InetSocketAddress> addresses, PeerScheme scheme, Runnable onAccept) {
    List<SocketAddress> resolved = addresses.stream().map(BindAddress::of).distinct().toList();
    NettyServerBuilder builder = NettyServerBuilder.forAddress(resolved.getFirst());
    resolved.stream().skip(1).forEach(builder::addListenAddress);
    listening(builder, scheme, onAccept);
    return builder;
  }
}
