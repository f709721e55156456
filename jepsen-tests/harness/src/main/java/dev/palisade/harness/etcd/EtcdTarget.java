package dev.palisade.harness.etcd;

import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.SystemUnderTest;
import java.util.Optional;

/** etcd with clients of its public API. Thread-safe. */
public final class EtcdTarget implements Target {
  private final EtcdSystem system = new EtcdSystem();

  @Override
  public SystemUnderTest system() {
    return system;
  }

  @Override
  public boolean supports(String workload) {
    return EtcdClients.WORKLOADS.contains(workload);
  }

  @Override
  public Optional<ClientFactory> clients(String workload, Cluster cluster) {
    return new EtcdClients(cluster, cluster::clientAddress, Protection.NONE).of(workload);
  }

  @Override
  public void close() {
    system.close();
  }
}
