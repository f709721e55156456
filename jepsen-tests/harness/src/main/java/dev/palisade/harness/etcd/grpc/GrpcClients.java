package dev.palisade.harness.etcd.grpc;

import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.net.Address;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The clients of one run, and the connections that they share. Thread-safe. */
public final class GrpcClients implements AutoCloseable {
  public static final Set<String> WORKLOADS = Set.of("kubernetes", "etcd-locks", "etcd-elections");

  private final Map<Address, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final CompactionLimit compactionLimit = new CompactionLimit();

  /**
   * The clients of one of {@link #WORKLOADS}.
   *
   * @param members where the current members serve etcd's API
   */
  public ClientFactory of(String workload, Supplier<List<Address>> members) {
    Keys keys = new Keys("/" + workload + "/");
    ResumingWatch history = ResumingWatch.ofHistory(new Nodes(members, this::channel, 0), keys);
    compactionLimit.keepFor(history);
    // As in etcd's libraries, a lease and a watch outlive a call with an unknown outcome.
    Map<Integer, Client> byWorker = new ConcurrentHashMap<>();
    return worker ->
        byWorker.computeIfAbsent(
            worker,
            _ ->
                new GrpcClient(
                    new Nodes(members, this::channel, worker), keys, history, compactionLimit));
  }

  /** No client has asked to compact beyond this revision. */
  public long compactedRevision() {
    return compactionLimit.highest();
  }

  private Channel channel(Address node) {
    ManagedChannel channel =
        channels.computeIfAbsent(
            node,
            _ ->
                NettyChannelBuilder.forAddress(new InetSocketAddress(node.host(), node.port()))
                    .usePlaintext()
                    .disableRetry()
                    .directExecutor()
                    .build());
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
