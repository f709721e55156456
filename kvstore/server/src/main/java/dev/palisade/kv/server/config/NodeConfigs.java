package dev.palisade.kv.server.config;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.CoreConfig.Limits;
import dev.palisade.raft.runtime.NodeConfig;
import dev.palisade.raft.transport.PeerScheme;
import dev.palisade.raft.transport.PeerSecurity;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;

/** Derives the settings of the Raft node from those of the server. */
public final class NodeConfigs {
  private NodeConfigs() {}

  public static NodeConfig of(ServerConfig config, NodeTls tls) {
    Map<NodeId, InetSocketAddress> peers = new TreeMap<>();
    config.cluster().members().forEach(member -> peers.put(member.id(), member.peers()));
    return new NodeConfig(
        config.clusterId(),
        config.self(),
        peers,
        config.listen().peers(),
        new PeerSecurity(
            tls.peers() == null ? tls.dialling() : tls.peers(),
            config.clusterId(),
            config.security().peerListeners().schemes(),
            PeerScheme.of(config.own().address())),
        config.cluster().initialMembership(),
        new NodeConfig.Log(
            config.folder().log(),
            config.storage().segmentBytes(),
            config.storage().whenLogIsEmpty()),
        config.failures().compareEveryNanos(),
        config.edge().maxClockOffsetMillis(),
        config.timeouts(),
        Limits.DEFAULT,
        config.failures().detectors());
  }
}
