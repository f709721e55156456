package dev.palisade.harness.internal.etcd;

import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.NodeClient;
import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.internal.etcd.grpc.GrpcClients;
import java.util.Optional;

/** etcd with clients of its public API. Thread-safe. */
public final class EtcdTarget implements Target {
  private final GrpcClients grpc = new GrpcClients();
  private final EtcdSystem system = new EtcdSystem();

  /** Makes peers and clients use mutual TLS. Call it before the cluster starts. */
  public void enableTls() {
    system.enableTls();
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
    return new EtcdClients(cluster, cluster::clientAddress, Protection.NONE, grpc).of(workload);
  }

  @Override
  public Optional<NodeClient> nodeClient(Cluster cluster, int node) {
    return Optional.of(new EtcdNodeClient(cluster.clientAddress(node), cluster.clientTls()));
  }

  @Override
  public void close() {
    grpc.close();
    system.close();
  }
}
