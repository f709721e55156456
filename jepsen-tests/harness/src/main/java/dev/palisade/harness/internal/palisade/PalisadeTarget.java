package dev.palisade.harness.internal.palisade;

import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.NodeClient;
import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.internal.etcd.grpc.GrpcClients;
import java.util.Optional;

/** Palisade with its Java client. Thread-safe. */
public final class PalisadeTarget implements Target {
  private final PalisadeSystem system;

  /** Creates a target whose servers are started this way. */
  public PalisadeTarget(PalisadeSystem system) {
    this.system = system;
  }

  @Override
  public SystemUnderTest system() {
    return system;
  }

  @Override
  public boolean supports(String workload) {
    return !GrpcClients.WORKLOADS.contains(workload);
  }

  @Override
  public Optional<ClientFactory> clients(String workload, Cluster cluster) {
    return PalisadeClients.of(workload, cluster);
  }

  @Override
  public Optional<NodeClient> nodeClient(Cluster cluster, int node) {
    return Optional.of(
        new PalisadeNodeClient(cluster.clientTls().channel(cluster.clientAddress(node)).build()));
  }

  @Override
  public void close() {
    system.close();
  }
}
