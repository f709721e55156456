package dev.palisade.raft.transport;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.sockets.BindAddress;
import dev.palisade.tls.Handshakes;
import dev.palisade.tls.Tls;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Whether nodes prove to each other who they are: by certificates on both sides, or not at all. */
public final class PeerSecurity {
  /** No protection: anyone who can reach the port for peers can pose as any node. */
  public static final PeerSecurity NONE = new PeerSecurity(null, 0);

  private final @Nullable Tls tls;
  private final long clusterId;

  /**
   * @param tls the identity of this node; null for none
   */
  public PeerSecurity(@Nullable Tls tls, long clusterId) {
    this.tls = tls;
    this.clusterId = clusterId;
  }

  /** For a connection to this node: no other node is accepted in its place. */
  NettyChannelBuilder dialling(NodeId node, NettyChannelBuilder builder) {
    return tls == null
        ? builder.usePlaintext()
        : builder.sslContext(tls.toNode(clusterId, node.value()));
  }

  /** For a connection to a peer whose id is unknown: its certificate must have the dialled host. */
  public NettyChannelBuilder dialling(NettyChannelBuilder builder) {
    return tls == null ? builder.usePlaintext() : builder.sslContext(tls.toPeers());
  }

  /** Whether the peer that has opened this session may be the member at this host. */
  public boolean speaksFor(@Nullable SSLSession session, String host) {
    return tls == null || (session != null && tls.speaksFor(session, host));
  }

  boolean namesPeersByUri() {
    return tls != null && tls.namesPeersByUri();
  }

  /** For the port for peers; {@link CertifiedPeer} compares each call with its certificate. */
  private void listening(NettyServerBuilder builder, Runnable onAccept) {
    Handshakes handshakes = tls == null ? null : new Handshakes(tls, false);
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
  public NettyServerBuilder listeningOn(List<InetSocketAddress> addresses, Runnable onAccept) {
    List<SocketAddress> resolved = addresses.stream().map(BindAddress::of).distinct().toList();
    NettyServerBuilder builder = NettyServerBuilder.forAddress(resolved.getFirst());
    resolved.stream().skip(1).forEach(builder::addListenAddress);
    listening(builder, onAccept);
    return builder;
  }
}
