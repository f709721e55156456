package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.backup.recovery.NewNode;
import dev.palisade.kv.etcd.EtcdRequests;
import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.server.bootstrap.ForcedCluster;
import dev.palisade.kv.server.bootstrap.Founder;
import dev.palisade.kv.server.bootstrap.InitialCluster;
import dev.palisade.kv.server.bootstrap.NodeFolder;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.state.ForeignState;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.raft.BootstrapGrpc;
import dev.palisade.proto.raft.BootstrapRequest;
import dev.palisade.proto.raft.NodeDescription;
import dev.palisade.proto.raft.RunningNode;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.runtime.LoopbackPorts;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Real nodes in this process that get only names and URLs. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
class BootstrapTest {
  private final Path root;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<String> halts = new ConcurrentLinkedQueue<>();
  private final Host a;
  private final Host b;
  private final Host c;

  BootstrapTest(@TempDir Path root) throws IOException {
    this.root = root;
    a = new Host("a");
    b = new Host("b");
    c = new Host("c");
  }

  @AfterEach
  void stopAll() {
    threads.shutdownNow();
    threads.close();
    Stream.of(a, b, c).parallel().forEach(Host::stop);
    assertThat(halts).isEmpty();
  }

  @Test
  void allFoundersFormOneClusterAndAWipedOneIsRefused() throws Exception {
    Future<ServerConfig> first = a.start(false, a, b, c);
    Future<ServerConfig> second = b.start(false, c, b, a);
    Files.createDirectories(c.data().resolve("lost+found"));
    long cluster = c.start(false, a, b, c).get().clusterId();
    assertThat(first.get().clusterId()).isEqualTo(cluster);
    assertThat(second.get().clusterId()).isEqualTo(cluster);
    a.put();
    assertThat(c.get().getCount()).isOne();

    c.stop();
    assertThat(c.start(false, c).get().self()).isEqualTo(new NodeId(3));
    assertThat(c.get().getCount()).isOne();

    c.wipe();
    assertHasRun(c.start(false, c)); // Only the calls of the others tell it.
    assertThat(c.data().resolve("log")).doesNotExist();
    a.put();
  }

  @Test
  @Tag("slow")
  void aClusterThatIsFoundedAgainIsAnotherOne() throws Exception {
    long before = a.start(false, a).get().clusterId();
    a.stop();
    DurableFiles.delete(a.data().resolve("log"));
    assertThatThrownBy(a.start(false, a)::get).hasMessageContaining("its log is missing");
    a.wipe();
    assertThat(a.start(false, a).get().clusterId()).isNotEqualTo(before);
  }

  @Test
  @Tag("slow")
  void foundersWithAStateAdmitOnlyThatStateAndOnlyOnce() throws Exception {
    Future<ServerConfig> first = a.convert();
    b.convert().get();
    first.get();
    long gap = a.get().getHeader().getRevision();
    assertThat(gap).as("a majority leaves a gap after revision 41").isGreaterThan(1L << 40);
    a.put();
    long written = a.get().getKvs(0).getCreateRevision();
    assertThat(written).isGreaterThan(gap);
    assertThatThrownBy(c.start(false, a, b, c)::get)
        .hasMessageContaining("but this node with no data");
    c.convert().get();
    assertThat(c.get().getKvs(0).getCreateRevision()).isEqualTo(written);

    c.wipe();
    assertHasRun(c.convert());
    assertHasRun(c.start(true, a, b, c));
  }

  @Test
  @Tag("long")
  void noFounderWaitsUntilTheOthersRun() throws Exception {
    List<Future<ServerConfig>> founders =
        Stream.of(a, b)
            .map(
                each ->
                    threads.submit(
                        () ->
                            Bootstrap.run(each.flags(false, a, b), null, each::settings, () -> {})))
            .toList();

    assertThat(founders.getFirst().get().clusterId())
        .isEqualTo(founders.getLast().get().clusterId());
  }

  @Test
  void aFounderResolvesANameAgainThatLeadsToAnotherNode() throws Exception {
    String moved = "127.0.0.1:" + LoopbackPorts.next();
    b.forPeers = Map.of("listen-peers", moved);
    try (MovingName name = new MovingName(b.peer, a.peer)) {
      Future<ServerConfig> first = threads.submit(() -> a.bootstrap(a, b));
      Awaitility.await("new connections")
          .atMost(Duration.ofSeconds(60))
          .until(() -> name.connections() > 3);

      name.leadTo(moved);

      assertThat(b.bootstrap(a, b).clusterId()).isEqualTo(first.get().clusterId());
    }
  }

  @Test
  void whatIsLeftOfAMemberFoundsNoCluster() throws Exception {
    for (String left : List.of("proxy", "bootstrap/identity", "outdated-etcd")) {
      Files.createDirectories(a.data().resolve("bootstrap"));
      Files.createFile(a.data().resolve(left));
      assertThatThrownBy(a.start(false, a)::get)
          .as(left)
          .hasMessageContainingAll("would serve an empty store", "etcdctl member add");
      a.wipe();
    }
  }

  @Test
  @Tag("long")
  void aRestoredFolderKeepsItsIdsWhateverTheFlagsSay() throws Exception {
    NodeId self = new NodeId(9);
    Membership alone =
        Membership.ofVoters(List.of(self))
            .withAddresses(Map.of(self, new MemberAddress(a.peer, a.client)));
    new NewNode(77, self, alone, Continuation.KEPT_REVISIONS)
        .restoreFrom(BootstrapTest::atRevision41, a.data());

    ServerConfig config = a.start(true, b, c).get();

    assertThat(config.clusterId()).isEqualTo(77);
    assertThat(config.self()).isEqualTo(self);
    assertThat(a.get().getHeader().getRevision()).isEqualTo(41);
    ManagedChannel channel = NettyChannelBuilder.forTarget(a.peer).usePlaintext().build();
    try {
      var peer = BootstrapGrpc.newBlockingStub(channel);
      NodeDescription answer = peer.describe(BootstrapRequest.getDefaultInstance());
      assertThat(answer.getSenderAddressesList()).containsExactly(a.peer);
      assertThat(answer.getSenderId()).isEqualTo(9);
      RunningNode described = answer.getRunning();
      assertThat(described.getClusterId()).isEqualTo(77);
      assertThat(described.hasCharter()).as("no bootstrap has founded it").isFalse();
      assertThatThrownBy(() -> peer.exchange(BootstrapRequest.getDefaultInstance()))
          .hasMessage("UNAVAILABLE: this node is not converting data");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aFlagThatAllMembersShareForcesOneClusterOnce() throws Exception {
    Future<ServerConfig> first = a.start(false, a, b);
    long old = b.start(false, a, b).get().clusterId();
    first.get();
    a.put();
    long written = a.get().getKvs(0).getModRevision();
    a.stop();
    a.forces = true;
    assertThatThrownBy(a.start(false, a, b)::get).hasMessageContaining("answers at " + b.peer);
    assertThatThrownBy(a::preview).hasMessageContaining("answers at " + b.peer);

    b.stop();
    assertThat(a.preview()).contains("a new cluster of one");
    long forced = a.start(false, a, b).get().clusterId();
    assertThat(forced).isNotEqualTo(old);
    assertThat(a.get().getKvs(0).getModRevision()).isEqualTo(written);
    assertThat(a.get().getHeader().getRevision()).isGreaterThan(1L << 40);
    try (NodeFolder kept = new NodeFolder(a.data().resolve("before-recovery-1"))) {
      assertThat(kept.identity().clusterId()).isEqualTo(old);
    }

    b.forces = true;
    assertThatThrownBy(b.start(false, a, b)::get).hasMessageContaining("has begun another cluster");
    a.stop();
    assertThatThrownBy(b.start(false, a, b)::get).hasMessageContaining("has begun another cluster");
    assertThat(a.bootstrap().clusterId()).isEqualTo(forced);
    a.forces = false;
    assertThat(a.bootstrap().clusterId()).isEqualTo(forced);
    assertThat(a.preview()).contains("before-recovery-2");
  }

  @Test
  @Tag("long")
  void aDryRunKnowsTheFoundersBeforeTheLogNamesThem() throws Exception {
    Future<ServerConfig> other = a.start(false, a, b);
    b.start(false, a, b).get();
    other.get();
    a.stop();
    DurableFiles.delete(a.data().resolve("state"));
    DurableFiles.delete(a.data().resolve("log"));
    DurableFiles.createFolder(a.data().resolve("log"));

    assertThatThrownBy(a::preview).hasMessageContaining("answers at " + b.peer);
  }

  @Test
  @Tag("long")
  void aMemberThatBeganEmptyWithTheFlagIgnoresItLater() throws Exception {
    a.forces = true;
    long founded = a.start(false, a).get().clusterId();
    a.stop();
    assertThat(a.bootstrap().clusterId()).isEqualTo(founded);
  }

  @Test
  @Tag("long")
  void foundersWithMixedSchemesServeAndAnHttpsPortTakesNoPlainText() throws Exception {
    String plainPort = "127.0.0.1:" + LoopbackPorts.next();
    a.scheme = "https://";
    a.listenWithCertificate("https://" + a.peer + ",http://" + plainPort);
    b.listenWithCertificate("http://" + b.peer);
    Future<ServerConfig> first = a.start(false, a, b);
    Awaitility.await("the founder's ports")
        .atMost(Duration.ofSeconds(60))
        .ignoreException(StatusRuntimeException.class)
        .until(() -> clusterIdInPlainTextAt(plainPort) == 0);
    assertThatThrownBy(() -> clusterIdInPlainTextAt(a.peer)).hasMessageStartingWith("UNAVAILABLE");
    long clusterId = b.start(false, a, b).get().clusterId();
    first.get();
    a.put();

    assertThat(clusterIdInPlainTextAt(plainPort)).isEqualTo(clusterId);
    assertThatThrownBy(() -> clusterIdInPlainTextAt(a.peer)).hasMessageStartingWith("UNAVAILABLE");

    b.stop();
    b.listenWithCertificate("https://" + b.peer);
    b.start(false, a, b).get();

    assertThat(b.get().getCount()).as("although its URL is still http").isEqualTo(1);
    assertThatThrownBy(() -> clusterIdInPlainTextAt(b.peer)).hasMessageStartingWith("UNAVAILABLE");
  }

  private static long clusterIdInPlainTextAt(String peer) {
    ManagedChannel channel = NettyChannelBuilder.forTarget(peer).usePlaintext().build();
    try {
      return BootstrapGrpc.newBlockingStub(channel)
          .describe(BootstrapRequest.getDefaultInstance())
          .getRunning()
          .getClusterId();
    } finally {
      channel.shutdownNow();
    }
  }

  private static void assertHasRun(Future<ServerConfig> start) {
    assertThatThrownBy(start::get).hasMessageContainingAll("has run before", "etcdctl member add");
  }

  private static StateSummary atRevision41(StateBuilder empty) throws IOException {
    try (Store store = empty.open()) {
      new ForeignState(store, 41, 41).finish();
      store.flush();
    }
    return empty.checkRows();
  }

  private final class Host {
    final String name;
    final String peer = "127.0.0.1:" + LoopbackPorts.next();
    final String client = "127.0.0.1:" + LoopbackPorts.next();
    volatile boolean forces;
    String scheme = "http://";
    private Map<String, String> forPeers = Map.of();
    private volatile @Nullable NodeSupervisor node;

    Host(String name) throws IOException {
      this.name = name;
    }

    void listenWithCertificate(String urls) {
      forPeers =
          Map.of(
              "listen-peers",
              urls,
              "peer-auto-tls",
              "true",
              "peer-identity",
              "none",
              "insecure",
              "true");
    }

    Path data() {
      return root.resolve(name);
    }

    Future<ServerConfig> start(boolean isExisting, Host... members) {
      return threads.submit(() -> run(flags(isExisting, members)));
    }

    /** Starts as one of three founders that have a state. */
    Future<ServerConfig> convert() {
      List<Host> all = List.of(a, b, c);
      TreeMap<NodeId, MemberAddress> addresses = new TreeMap<>();
      all.forEach(
          each ->
              addresses.put(
                  new NodeId(all.indexOf(each) + 1),
                  each.flags(false).ownAt(List.of("http://" + each.peer))));
      Membership members =
          Membership.ofVoters(List.copyOf(addresses.keySet())).withAddresses(addresses);
      return threads.submit(
          () -> {
            try (NodeFolder folder = new NodeFolder(data());
                Founder founder =
                    new Founder(
                        folder, flags(false, this), Bootstrap.provisional(this::settings), true)) {
              Path built = data().resolve("built");
              StateBuilder state = StateBuilder.in(built);
              atRevision41(state);
              EntryId applied = state.finish(members, Continuation.SAME_EPOCH).lastIncluded();
              founder.found(
                  members,
                  new NodeId(all.indexOf(this) + 1),
                  false,
                  new Founder.State(built, applied, "41"),
                  () -> {});
            }
            return run(flags(false, this));
          });
    }

    ServerConfig bootstrap() throws IOException, InterruptedException {
      return bootstrap(this);
    }

    ServerConfig bootstrap(Host... members) throws IOException, InterruptedException {
      return Bootstrap.run(flags(false, members), null, this::settings, () -> {});
    }

    String preview() throws IOException {
      return new ForcedCluster(flags(false, this), new EtcdFolder(data(), null)).preview();
    }

    void stop() {
      Optional.ofNullable(node).ifPresent(NodeSupervisor::stop);
    }

    void wipe() throws IOException {
      stop();
      DurableFiles.delete(data());
    }

    void put() {
      call(kv -> kv.put(EtcdRequests.put("k", "v").build()));
    }

    RangeResponse get() {
      return call(kv -> kv.range(EtcdRequests.get("k").build()));
    }

    private <T> T call(Function<KVGrpc.KVBlockingStub, T> call) {
      ManagedChannel channel = NettyChannelBuilder.forTarget(client).usePlaintext().build();
      try {
        return Awaitility.await("an answer of " + name)
            .atMost(Duration.ofSeconds(60))
            .ignoreException(StatusRuntimeException.class)
            .until(() -> call.apply(KVGrpc.newBlockingStub(channel)), _ -> true);
      } finally {
        channel.shutdownNow();
      }
    }

    private ServerConfig run(InitialCluster flags) throws IOException, InterruptedException {
      ServerConfig config = Bootstrap.run(flags, null, this::settings, () -> {});
      NodeSupervisor started =
          new NodeSupervisor(config, (actor, cause) -> halts.add(actor + ": " + cause));
      node = started;
      started.start();
      return config;
    }

    private InitialCluster flags(boolean isExisting, Host... members) {
      String cluster =
          Stream.of(members)
              .map(each -> each.name + "=" + each.scheme + each.peer)
              .collect(Collectors.joining(","));
      return new InitialCluster(
          name,
          cluster,
          isExisting,
          "token",
          List.of(scheme + peer),
          List.of("http://" + client),
          forces);
    }

    private ServerConfig settings(Map<String, String> ids) {
      Map<String, String> all = new TreeMap<>(ids);
      all.putAll(
          Map.of(
              "data",
              data().toString(),
              "listen-peers",
              peer,
              "listen-etcd",
              client,
              "listen-clients",
              "etcd",
              "admin-listen",
              "",
              "segment-bytes",
              "1048576"));
      all.putAll(forPeers);
      try {
        return ServerConfig.load(all, Map.of(), Optional.empty());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
