package dev.palisade.harness.etcd;

import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.net.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * The clients of the workloads, for any store with etcd's API.
 *
 * @param gateways where each node serves that API, by its number
 */
record EtcdClients(Cluster cluster, IntFunction<Address> gateways, Protection protection) {
  static final Set<String> WORKLOADS =
      Set.of("register", "fenced-register", "fenced-lock", "watches");
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Empty if the workload is not one of {@link #WORKLOADS}. */
  Optional<ClientFactory> of(String workload) {
    return switch (workload) {
      case "register" -> Optional.of(worker -> new EtcdRegister(gateway(worker)));
      case "fenced-register" ->
          Optional.of(worker -> new EtcdFencedRegister(gateway(worker), protection));
      case "fenced-lock" -> Optional.of(worker -> new EtcdLock(gateway(worker), worker));
      case "watches" -> Optional.of(worker -> new EtcdWatches(gateway(worker)));
      default -> Optional.empty();
    };
  }

  /** A worker keeps its node while the members stay the same, so all nodes receive requests. */
  private EtcdGateway gateway(int worker) {
    return new EtcdGateway(
        () -> {
          List<Integer> members = cluster.nodes();
          return gateways.apply(members.get(worker % members.size()));
        },
        TIMEOUT);
  }
}
