package dev.palisade.kv.server;

import dev.palisade.kv.admin.Health;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.cluster.EtcdMaintenance;
import dev.palisade.kv.etcd.cluster.EtcdMembers;
import dev.palisade.kv.etcd.gateway.Probes;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.observe.ServerFigures;
import dev.palisade.kv.server.service.SnapshotService;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.raft.runtime.RaftNode;
import io.grpc.BindableService;
import java.util.List;

/** The parts of etcd's API for operators, which need more of a node than its edge. */
record EtcdOperations(
    ServerConfig config,
    RaftNode<?> raft,
    StateStorage storage,
    SnapshotService snapshots,
    ServerFigures figures) {
  /** Where etcd's clients reach a node with these settings; empty if it has no such port. */
  static String urlOf(ServerConfig config) {
    ServerConfig.Etcd port = config.listen().etcd();
    return port == null ? "" : schemeOf(config) + "://" + MemberEndpoints.show(port.advertised());
  }

  List<BindableService> services(EtcdNode node) {
    return List.of(
        new EtcdMembers(node, raft.replica(), schemeOf(config), raft.announcements()::of),
        new EtcdMaintenance(
            node,
            raft.replica(),
            new EtcdMaintenance.Storage(
                storage::diskBytes, config.maxStateBytes(), snapshots::saveForEtcd)));
  }

  Probes probes(EtcdNode node) {
    return new Probes(
        node.leadership()::isKnown,
        () -> EtcdMaintenance.isFull(node),
        () -> failed(Health.alive(figures.readings())),
        () -> failed(Health.ready(figures.readings())));
  }

  private static List<String> failed(List<HealthCheck> checks) {
    return checks.stream().filter(check -> !check.passed()).map(HealthCheck::name).toList();
  }

  private static String schemeOf(ServerConfig config) {
    return config.security().tls().isPresent() ? "https" : "http";
  }
}
