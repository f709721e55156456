package dev.palisade.harness.internal.etcd;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.NodeClient;
import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.internal.etcd.grpc.GrpcClients;
import dev.palisade.harness.internal.palisade.PalisadeSystem;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Palisade with the clients that test etcd, on the etcd ports of all its nodes. Thread-safe. */
public final class PalisadeEtcdTarget implements Target {
  private final GrpcClients grpc = new GrpcClients();
  private final PalisadeEtcdSystem system;
  private final Set<String> protectedKeys = ConcurrentHashMap.newKeySet();
  private @Nullable PalisadeClient operator;

  /** Creates a target whose servers are started this way, and also get an etcd port. */
  public PalisadeEtcdTarget(PalisadeSystem servers) {
    system = new PalisadeEtcdSystem(servers);
  }

  @Override
  public SystemUnderTest system() {
    return system;
  }

  @Override
  public boolean supports(String workload) {
    return EtcdClients.supports(workload);
  }

  @Override
  public Optional<ClientFactory> clients(String workload, Cluster cluster) {
    return new EtcdClients(
            cluster,
            node -> system.etcdAddress(cluster.plan(node)),
            (key, guard) -> protectedKeys.contains(key) || protect(cluster, key, guard),
            grpc)
        .of(workload);
  }

  @Override
  public Optional<NodeClient> nodeClient(Cluster cluster, int node) {
    return Optional.of(
        new EtcdNodeClient(system.etcdAddress(cluster.plan(node)), cluster.clientTls()));
  }

  /** Only the native API can protect a prefix. */
  private boolean protect(Cluster cluster, String key, String guard) {
    try {
      if (guard.startsWith(EtcdFencedRegister.FENCES)) {
        operator(cluster)
            .fences()
            .protect(key, guard.substring(EtcdFencedRegister.FENCES.length()));
      } else {
        operator(cluster).fences().protectByLock(key, guard);
      }
      protectedKeys.add(key);
      return true;
    } catch (PalisadeException notNow) {
      return false;
    }
  }

  private synchronized PalisadeClient operator(Cluster cluster) {
    if (operator == null) {
      operator =
          cluster
              .clientTls()
              .palisade()
              .endpoints(
                  cluster.nodes().stream()
                      .map(node -> cluster.clientAddress(node).toString())
                      .toList())
              .timeout(EtcdClients.TIMEOUT)
              .build();
    }
    return operator;
  }

  @Override
  public synchronized void close() {
    if (operator != null) {
      operator.close();
      operator = null;
    }
    grpc.close();
    system.close();
  }
}
