package dev.palisade.kv.server.etcd;

import dev.palisade.kv.etcd.auth.CurrentRoles;
import dev.palisade.kv.etcd.auth.EtcdAuth;
import dev.palisade.kv.etcd.auth.LoginLife;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.cluster.EtcdMaintenance;
import dev.palisade.kv.etcd.cluster.EtcdMembers;
import dev.palisade.kv.etcd.kv.EtcdKv;
import dev.palisade.kv.etcd.lease.EtcdLeases;
import dev.palisade.kv.etcd.lock.EtcdElections;
import dev.palisade.kv.etcd.lock.EtcdLocks;
import dev.palisade.kv.etcd.watch.EtcdWatches;
import dev.palisade.kv.server.config.PortUrl;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.server.port.Passwords;
import dev.palisade.kv.server.service.SnapshotService;
import dev.palisade.raft.runtime.RaftNode;
import io.grpc.BindableService;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;

/** Builds the services of etcd's API from the parts of a node. */
public record EtcdServices(
    ServerConfig config,
    RaftNode<?> raft,
    Consumer<Runnable> reclaim,
    SnapshotService snapshots,
    AccessGuard guard,
    Passwords passwords,
    ClientLoop clients) {
  /**
   * Where etcd's clients reach a node with these settings, with commas; empty if it has no such
   * port.
   */
  public static String urlOf(ServerConfig config) {
    ServerConfig.Etcd port = config.listen().etcd();
    return port == null ? "" : PortUrl.join(port.advertised());
  }

  public EtcdPort.Served on(EtcdNode node) {
    CurrentRoles roles = new CurrentRoles(node);
    LoginLife life = config.etcd().loginLife();
    EtcdLogins logins =
        new EtcdLogins(() -> node.state().get().policy(), passwords, life, InstantSource.system());
    EtcdMaintenance.Storage disk =
        new EtcdMaintenance.Storage(
            then -> reclaim.accept(() -> clients.run(then)),
            config.etcd().savesEtcdFiles()
                ? caller -> snapshots.save(caller, EtcdFileStream::encode)
                : caller -> snapshots.save(caller, new EtcdBackup(), false));
    List<BindableService> services =
        List.of(
            new EtcdKv(node),
            new EtcdLeases(node),
            new EtcdWatches(node, config.etcd().watchProgressMillis()),
            new EtcdLocks(node),
            new EtcdElections(node),
            new EtcdAuth(node, roles, passwords, life),
            new EtcdMembers(node, raft.replica(), schemeOf(config), raft.announcements()::of),
            new EtcdMaintenance(node, raft.replica(), disk));
    EtcdAccess access = new EtcdAccess(guard, node, roles, logins, clients);
    return new EtcdPort.Served(services, access.interceptor(), node.clients());
  }

  private static String schemeOf(ServerConfig config) {
    return config.security().hasClientTls() ? "https" : "http";
  }
}
