package dev.palisade.harness.client;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.SystemUnderTest;
import java.util.Optional;

/**
 * A system under test, with the clients that workloads use to reach it. Implement it to test
 * another system. Thread-safe.
 */
public interface Target extends AutoCloseable {
  /** How to start and observe its nodes. */
  SystemUnderTest system();

  /** Whether it has clients for a workload; called before anything is started. */
  default boolean supports(String workload) {
    return true;
  }

  /**
   * The clients for a workload.
   *
   * @param workload its name
   * @param cluster the nodes; they may be down at times
   * @return empty if the system does not support the workload's operations
   */
  Optional<ClientFactory> clients(String workload, Cluster cluster);

  /**
   * Opens a client that calls only this node. Without such clients, a run forces no failover.
   *
   * @return empty if the system has none
   */
  default Optional<NodeClient> nodeClient(Cluster cluster, int node) {
    return Optional.empty();
  }

  /** Releases anything it holds besides the nodes. Called after the run; idempotent. */
  @Override
  default void close() {}
}
