package dev.palisade.harness.internal.etcd;

import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.internal.etcd.grpc.GrpcClients;
import dev.palisade.harness.net.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The clients of the workloads, for any store with etcd's API.
 *
 * @param gateways where each node serves that API, by its number
 */
record EtcdClients(
    Cluster cluster, IntFunction<Address> gateways, Protection protection, GrpcClients grpc) {
  private static final Set<String> OVER_JSON =
      Set.of("register", "fenced-register", "fenced-lock", "watches");
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  static boolean supports(String workload) {
    return OVER_JSON.contains(workload)
        || workload.equals("set")
        || workload.equals("list-append")
        || GrpcClients.WORKLOADS.contains(workload);
  }

  /** Empty if the workload is not supported. */
  Optional<ClientFactory> of(String workload) {
    Supplier<List<Address>> members = () -> cluster.nodes().stream().map(gateways::apply).toList();
    if (GrpcClients.WORKLOADS.contains(workload)) {
      return Optional.of(grpc.of(workload, cluster.clientTls(), members));
    }
    return switch (workload) {
      case "register" -> Optional.of(worker -> new EtcdRegister(gateway(worker)));
      case "fenced-register" ->
          Optional.of(worker -> new EtcdFencedRegister(gateway(worker), protection));
      case "fenced-lock" -> Optional.of(worker -> new EtcdLock(gateway(worker), worker));
      case "watches" ->
          Optional.of(worker -> new EtcdWatches(gateway(worker), grpc::compactedRevision));
      case "set" -> Optional.of(grpc.ofSets(cluster.clientTls(), members));
      case "list-append" -> Optional.of(grpc.ofLists(cluster.clientTls(), members));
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
        cluster.clientTls(),
        TIMEOUT);
  }
}
