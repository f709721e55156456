package dev.palisade.kv.server.etcd;

import dev.palisade.kv.etcd.TestUsers;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.AccessGrpc;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A {@link ServerCluster} whose nodes serve etcd's API. It starts with a leader. */
public final class EtcdCluster implements AutoCloseable {
  private final List<Integer> ports = new ArrayList<>();
  private final Map<NodeId, ManagedChannel> channels = new TreeMap<>();
  private final ServerCluster nodes;

  /** This many nodes, all with these settings. */
  public EtcdCluster(Path directory, int size, Map<String, String> settings) throws IOException {
    for (int i = 0; i < size; i++) {
      ports.add(LoopbackPorts.next());
    }
    nodes = new ServerCluster(directory, id -> settingsOf(id, settings), size, 0);
  }

  public static EtcdCluster ofOne(Path directory) throws IOException {
    return new EtcdCluster(directory, 1, Map.of());
  }

  public static EtcdCluster ofThree(Path directory) throws IOException {
    return new EtcdCluster(directory, 3, Map.of());
  }

  /** The same nodes, with their native API and their roles. */
  public ServerCluster nodes() {
    return nodes;
  }

  /** To the etcd port of a follower, or of the only node. */
  public ManagedChannel channel() {
    return channel(ports.size() == 1 ? nodes.leader() : nodes.follower());
  }

  /**
   * To the etcd port of this node, without TLS. It takes answers of any size, and 1 MiB without
   * reading.
   */
  public ManagedChannel channel(NodeId id) {
    return channels.computeIfAbsent(
        id,
        _ ->
            NettyChannelBuilder.forAddress("127.0.0.1", port(id))
                .usePlaintext()
                .flowControlWindow(1 << 20)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build());
  }

  public int port(NodeId id) {
    return ports.get(id.value() - 1);
  }

  /** The etcd port of this node, as host:port. */
  public String endpoint(NodeId id) {
    return "127.0.0.1:" + port(id);
  }

  TestUsers users() {
    return new TestUsers(channel(), this::changeAsRoot);
  }

  private void changeAsRoot(ChangeAccessRequest change) {
    Channel leader = nodes.channel(nodes.leader());
    AccessGrpc.newBlockingStub(TestUsers.withHeader("authorization", "Bearer root", leader))
        .withDeadlineAfter(1, TimeUnit.MINUTES)
        .change(change);
  }

  private Map<String, String> settingsOf(NodeId id, Map<String, String> settings) {
    Map<String, String> own = new TreeMap<>(settings);
    own.put("listen-etcd", endpoint(id));
    return own;
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    nodes.close();
  }
}
