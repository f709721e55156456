package dev.palisade.harness.internal.etcd.grpc;

import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.internal.ListClient;
import dev.palisade.harness.cluster.ClientTls;
import dev.palisade.harness.net.Address;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The clients of one run, and the connections that they share. Thread-safe. */
public final class GrpcClients implements AutoCloseable {
  public static final Set<String> WORKLOADS = Set.of("kubernetes", "etcd-locks", "etcd-elections");

  /** The deadline of a call of {@code set}. With its defaults, etcd gives up after 7 s. */
  public static final Duration SET_TIMEOUT = Duration.ofSeconds(10);

  private final Map<Address, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final CompactionLimit compactionLimit = new CompactionLimit();

  /**
   * The clients of one of {@link #WORKLOADS}.
   *
   * @param members where the current members serve etcd's API
   */
  public ClientFactory of(String workload, ClientTls tls, Supplier<List<Address>> members) {
    Function<Address, Channel> connect = node -> channel(node, tls);
    Keys keys = new Keys("/" + workload + "/");
    ResumingWatch history = ResumingWatch.ofHistory(new Nodes(members, connect, 0), keys);
    compactionLimit.keepFor(history);
    // As in etcd's libraries, a lease and a watch outlive a call with an unknown outcome.
    Map<Integer, Client> byWorker = new ConcurrentHashMap<>();
    return worker ->
        byWorker.computeIfAbsent(
            worker,
            _ ->
                new GrpcClient(
                    new Nodes(members, connect, worker), keys, history, compactionLimit));
  }

  /** The clients of {@code set}. Each kind of call goes to all nodes in turn, also to sick ones. */
  public ClientFactory ofSets(ClientTls tls, Supplier<List<Address>> members) {
    Map<String, Integer> turns = new ConcurrentHashMap<>();
    return _ ->
        new EtcdSet(
            f -> new Nodes(members, node -> channel(node, tls), turns.merge(f, 1, Integer::sum)));
  }

  /** The clients of {@code list-append}. Each stays with one node while the members do. */
  public ClientFactory ofLists(ClientTls tls, Supplier<List<Address>> members) {
    return worker ->
        new ListClient(new EtcdLists(() -> new Nodes(members, node -> channel(node, tls), worker)));
  }

  /** No client has asked to compact beyond this revision. */
  public long compactedRevision() {
    return compactionLimit.highest();
  }

  private Channel channel(Address node, ClientTls tls) {
    ManagedChannel channel =
        channels.computeIfAbsent(
            node, _ -> tls.channel(node).disableRetry().directExecutor().build());
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff(); // Calls should reach a node as soon as it has restarted.
    }
    return channel;
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    channels.clear();
  }
}
