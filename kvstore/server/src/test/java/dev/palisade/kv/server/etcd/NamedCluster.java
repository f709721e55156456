package dev.palisade.kv.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.server.PalisadeServer;
import dev.palisade.kv.server.StoreWithoutSnapshots;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.Member;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Real servers in this process that are named members. A removed one stops, as its process would.
 */
final class NamedCluster implements AutoCloseable {
  /** What an installer gives a member. */
  record Machine(String name, String peerUrl, String clientUrl) {
    static Machine named(String name) throws IOException {
      return new Machine(
          name,
          "http://127.0.0.1:" + LoopbackPorts.next(),
          "http://127.0.0.1:" + LoopbackPorts.next());
    }
  }

  private final Path directory;
  private final Map<Machine, PalisadeServer> servers = new HashMap<>();
  private final Map<Machine, ManagedChannel> channels = new HashMap<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  NamedCluster(Path directory) {
    this.directory = directory;
  }

  /** Starts one of the first members, whose ids follow this list. */
  void found(Machine machine, List<Machine> all) throws IOException {
    start(
        machine,
        all.stream()
            .map(
                each ->
                    Member.newBuilder()
                        .setID(all.indexOf(each) + 1)
                        .addPeerURLs(each.peerUrl())
                        .build())
            .toList(),
        false);
  }

  /**
   * Starts the one of these members that has the machine's peer URL. Each id has a folder of its
   * own.
   */
  void join(Machine machine, List<Member> members) throws IOException {
    start(machine, members, true);
  }

  private void start(Machine machine, List<Member> members, boolean joins) throws IOException {
    Map<String, String> flags = new TreeMap<>();
    List<MemberEndpoints> all = new ArrayList<>();
    for (Member member : members) {
      NodeId id = new NodeId((int) member.getID());
      MemberProfile profile = new MemberProfile("", member.getPeerURLsList(), List.of());
      if (member.getPeerURLs(0).equals(machine.peerUrl())) {
        profile =
            new MemberProfile(machine.name(), profile.peerUrls(), List.of(machine.clientUrl()));
        flags.put("node-id", String.valueOf(id.value()));
        flags.put("data", directory.resolve(id.toString()).toString());
      }
      all.add(new MemberEndpoints(id, MemberAddress.of(profile)));
    }
    flags.put("cluster-id", "7");
    flags.put("members", MemberEndpoints.format(all));
    flags.put("join", String.valueOf(joins));
    flags.put("listen-etcd", machine.clientUrl());
    flags.put("listen-clients", "etcd");
    flags.put("election-timeout-millis", "2000");
    flags.put("disk-deadline-millis", "20000");
    flags.put("evacuate-leader", "false");
    flags.put("segment-bytes", "1048576");
    PalisadeServer server =
        PalisadeServer.start(
            ServerConfig.load(flags, Map.of(), Optional.empty()),
            new NodeStorage(new StoreWithoutSnapshots(new MemoryStore()), new NoSnapshots()),
            (actor, cause) -> failures.add(machine.name() + " " + actor + ": " + cause));
    var _ = server.removed().thenRunAsync(() -> close(server));
    servers.put(machine, server);
    channels.put(
        machine,
        NettyChannelBuilder.forAddress("127.0.0.1", URI.create(machine.clientUrl()).getPort())
            .usePlaintext()
            .build());
  }

  /** Waits until the machine's own state has its name. */
  void awaitPublished(Machine machine) {
    await("the name of " + machine, server(machine)::isPublished);
  }

  void awaitLeader(Machine machine) {
    var replica = server(machine).node().replica();
    await("a leader for " + machine, () -> replica.status().leader() != null);
  }

  /** Waits until the machine has a membership in which it votes. */
  void awaitVoter(Machine machine) {
    var replica = server(machine).node().replica();
    await(
        "the promotion of " + machine,
        () -> replica.membership().isVoter(replica.self()) && !replica.membership().isJoint());
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(10))
        .until(condition);
  }

  ClusterGrpc.ClusterBlockingStub at(Machine machine) {
    return ClusterGrpc.newBlockingStub(channels.get(machine))
        .withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  MaintenanceGrpc.MaintenanceBlockingStub maintenanceAt(Machine machine) {
    return MaintenanceGrpc.newBlockingStub(channels.get(machine))
        .withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  private PalisadeServer server(Machine machine) {
    return Objects.requireNonNull(servers.get(machine));
  }

  void stop(Machine machine) {
    Objects.requireNonNull(channels.remove(machine)).shutdownNow();
    close(server(machine));
  }

  private void close(PalisadeServer server) {
    try {
      server.close();
    } catch (IOException e) {
      failures.add(e.toString());
    }
  }

  @Override
  public void close() throws IOException {
    channels.values().forEach(ManagedChannel::shutdownNow);
    for (PalisadeServer server : servers.values()) {
      server.abandon();
    }
    assertThat(failures).isEmpty();
  }
}
