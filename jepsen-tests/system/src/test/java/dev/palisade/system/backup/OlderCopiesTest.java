package dev.palisade.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.server.Bootstrap;
import dev.palisade.kv.server.NodeSupervisor;
import dev.palisade.kv.server.backup.FormerArchives;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.ArchiveCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes in this process return from copies of their folders, and follow the printed steps. */
@Timeout(400)
@Order(1)
class OlderCopiesTest {
  private final Iterator<Integer> ports =
      FreePorts.choose(6, ThreadLocalRandom.current()).iterator();
  private final Path root;
  private final Path backups;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<String> halts = new ConcurrentLinkedQueue<>();
  private final Map<String, String> shared =
      new TreeMap<>(Map.of("admin-listen", "", "segment-bytes", "1048576"));
  private final List<Host> hosts = new ArrayList<>();

  OlderCopiesTest(@TempDir Path root) throws IOException {
    this.root = root;
    backups = Files.createDirectory(root.resolve("backups"));
    shared.put("backup-to", backups.toString());
  }

  @AfterEach
  void stopAll() {
    threads.shutdownNow();
    threads.close();
    hosts.parallelStream().forEach(Host::stop);
    assertThat(halts).isEmpty();
  }

  @Test
  void olderCopiesWaitAndRestoreTheirArchive() throws Exception {
    named("a", "b", "c");
    long lost = goBackInTime();
    String steps = awaitSteps();

    wipe();
    shared.put("restore-from", find("restore-from=([-\\w]+)", steps));
    start(hosts);

    assertServes("2", lost);
  }

  @Test
  @Tag("slow")
  void olderCopiesGoOnWithoutTheWritesAndWaitAgainAtTheNextIncident() throws Exception {
    named("a", "b", "c");
    long lost = goBackInTime();
    String steps = awaitSteps();
    shared.put("restore-from", find("restore-from=([-\\w]+)", steps));

    Host first = hosts.getFirst();
    hosts.forEach(Host::stop);
    run(find("\"palisade (recover [^\"]+)\"", steps).replace("NUMBER", "4713") + " --yes");
    wipe();
    Files.move(Path.of(first.data + "-new"), first.data);
    start(List.of(first));
    assertServes("1", lost);
    List<Future<?>> others = hosts.stream().skip(1).<Future<?>>map(Host::start).toList();
    run(
        "--endpoints %s member add --voter --timeout 90s http://%s http://%s"
            .formatted(first.clients, hosts.get(1).peers, hosts.get(2).peers));
    for (Future<?> other : others) {
      other.get();
    }

    goBackInTime();
    assertThat(awaitSteps()).contains("restore-from=cluster-4713-");
  }

  @Test
  @Tag("slow")
  void aSoleNodeWithIdsStopsAtALateLookAndRestoresItsArchive() throws Exception {
    Host only = withIds();
    long lost = goBackInTime(() -> Files.move(backups, root.resolve("unmounted")));
    try (PalisadeClient client = only.client()) {
      assertThat(client.get("balance").text()).contains("1");
      client.put("balance", "3");
    }
    patiently().until(() -> only.warnings().contains("could not check yet"));
    only.stop();
    Files.move(root.resolve("unmounted"), backups);
    start(hosts);
    String steps = awaitSteps();

    wipe();
    run(
        "%s --data %s --node-id 1 --cluster-id 4712 --members %s"
            .formatted(
                find("\"palisade (snapshot restore [^\"]+)\"", steps),
                only.data,
                shared.get("members")));
    shared.put("cluster-id", "4712");
    start(hosts);

    assertServes("2", lost);
  }

  @Test
  @Tag("slow")
  void aSecondRestoreThatKeepsItsRevisionsServesBesideTheArchiveOfTheFirst() throws Exception {
    Host only = withIds();
    start(hosts);
    long revision;
    try (PalisadeClient client = only.client()) {
      revision = client.put("balance", "1").revision();
    }
    // A new cluster gets its identity after its start. Without one, restores share no archive.
    awaitArchive(revision);
    run("--endpoints %s snapshot save old.backup".formatted(only.clients));
    shared.put("cluster-id", "4712");

    for (String attempt : List.of("first", "second")) {
      wipe();
      run(
          "snapshot restore old.backup --keep-revisions --data %s --node-id 1 --cluster-id 4712 --members %s"
              .formatted(only.data, shared.get("members")));
      start(hosts);
      try (PalisadeClient client = only.client()) {
        assertThat(client.put("balance", attempt).revision()).isEqualTo(revision + 1);
      }
      // Until it has the first put, the archive is also the past of the second restore.
      assertThat(awaitArchive(revision + 1)).startsWith("cluster-4712-");
    }

    try (PalisadeClient client = only.client()) {
      patiently()
          .until(
              () ->
                  client
                      .status(only.clients)
                      .backup()
                      .filter(backup -> backup.problem().contains("belongs to a copy"))
                      .isPresent());
    }
  }

  @Test
  @Tag("long")
  void emptyFoundersRestoreAnOlderArchiveAndAreOfferedNoneOfOtherMembers() throws Exception {
    named("a");
    start(hosts);
    long lost;
    try (PalisadeClient client = hosts.getFirst().client()) {
      client.put("balance", "2");
      lost = client.fences().grant("job", "first").token();
    }
    String own = awaitArchive(lost);
    String newer = "cluster-1-7fffffffffff0000";
    Files.createDirectory(backups.resolve(newer));
    assertThat(isOffered(own, hosts.getFirst().peers)).isTrue();
    assertThat(isOffered(own, "elsewhere:7001")).isFalse();
    assertThat(isOffered(newer, hosts.getFirst().peers)).isFalse();

    wipe();
    shared.put("restore-from", own + "@" + newer);
    start(hosts);

    assertServes("2", lost);
  }

  private boolean isOffered(String archive, String peer) {
    NodeId first = new NodeId(1);
    ArchiveCheck.Target target =
        archives()
            .seenBy(
                Membership.ofVoters(List.of(first))
                    .withAddresses(Map.of(first, new MemberAddress(peer, "elsewhere:7002"))));
    return target.describe(archive).isOffered();
  }

  private FormerArchives archives() {
    return new FormerArchives(Objects.requireNonNull(hosts.getFirst().settings(Map.of()).backup()));
  }

  private void named(String... names) {
    Stream.of(names).map(Host::new).forEach(hosts::add);
    shared.put("replace-lost-members", "true");
    shared.put(
        "members",
        hosts.stream()
            .map(each -> each.name + "=" + each.peers + "," + each.clients)
            .collect(Collectors.joining(";")));
  }

  private Host withIds() {
    Host only = new Host("only");
    hosts.add(only);
    shared.putAll(Map.of("node-id", "1", "cluster-id", "4711"));
    shared.put("members", "1=" + only.peers + "," + only.clients);
    return only;
  }

  private interface Step {
    void run() throws IOException;
  }

  private long goBackInTime() throws Exception {
    return goBackInTime(() -> {});
  }

  /** Returns a token that only the archive knows. A restart of all nodes lies in between. */
  private long goBackInTime(Step whileDown) throws Exception {
    hosts.parallelStream().forEach(Host::stop);
    start(hosts);
    try (PalisadeClient client = hosts.getFirst().client()) {
      awaitArchive(client.put("balance", "1").revision());
    }
    hosts.parallelStream().forEach(Host::stop);
    for (Host host : hosts) {
      copy(host.data, host.copy);
    }
    start(hosts);
    long token;
    try (PalisadeClient client = hosts.getFirst().client()) {
      token = client.fences().grant("job", "first").token();
      awaitArchive(client.put("balance", "2").revision());
    }
    wipe();
    for (Host host : hosts) {
      Files.move(host.copy, host.data);
    }
    whileDown.run();
    start(hosts);
    return token;
  }

  /** Returns the name of the newest archive, once it restores this revision. */
  private String awaitArchive(long revision) throws IOException {
    patiently()
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptions()
        .until(
            () ->
                archives()
                        .restore(
                            archives().names().getLast(),
                            StateBuilder.in(Files.createTempDirectory(root, "try")))
                        .revision()
                    >= revision);
    return archives().names().getLast();
  }

  /** All nodes wait; returns what the first one says. */
  private String awaitSteps() {
    for (Host host : hosts) {
      patiently().until(() -> host.warnings().contains("it waits"));
    }
    assertThat(Run.in(root).palisade("--endpoints", hosts.getFirst().clients, "health").out())
        .contains("it waits");
    return hosts.getFirst().warnings();
  }

  private void assertServes(String balance, long lostToken) {
    try (PalisadeClient client = hosts.getFirst().client()) {
      assertThat(client.get("balance").text()).contains(balance);
      assertThat(client.fences().grant("job", "second").token()).isGreaterThan(lostToken + 1_000);
    }
  }

  private void run(String command) {
    Run done = Run.in(root).palisade(command.replace("'", "").split(" ", -1));
    assertThat(done.exitCode()).as(done.err()).isZero();
  }

  private static String find(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertThat(found.find()).as("%s in: %s", pattern, text).isTrue();
    return found.group(1);
  }

  private static void start(List<Host> some) throws Exception {
    for (Future<?> started : some.stream().map(Host::start).toList()) {
      started.get();
    }
  }

  private void wipe() throws IOException {
    hosts.parallelStream().forEach(Host::stop);
    for (Host host : hosts) {
      DurableFiles.delete(host.data);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private static ConditionFactory patiently() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(120))
        .ignoreExceptionsInstanceOf(PalisadeException.class);
  }

  private final class Host {
    private final String name;
    private final Path data;
    private final Path copy;
    private final String peers = "127.0.0.1:" + ports.next();
    private final String clients = "127.0.0.1:" + ports.next();
    private volatile @Nullable NodeSupervisor node;

    Host(String name) {
      this.name = name;
      data = root.resolve(name);
      copy = root.resolve(name + "-copy");
    }

    Future<ServerConfig> start() {
      return threads.submit(
          () -> {
            ServerConfig given = settings(Map.of());
            ServerConfig config =
                given.cluster().lacksIds() ? Bootstrap.byNames(given, this::settings) : given;
            NodeSupervisor started =
                new NodeSupervisor(config, (actor, cause) -> halts.add(actor + ": " + cause));
            node = started;
            started.start();
            return config;
          });
    }

    void stop() {
      Optional.ofNullable(node).ifPresent(NodeSupervisor::stop);
      node = null;
    }

    PalisadeClient client() {
      return PalisadeClient.builder().endpoints(clients).timeout(Duration.ofSeconds(90)).build();
    }

    String warnings() {
      try (PalisadeClient client = client()) {
        return String.join("\n", client.status(clients).backupChecks().warnings());
      }
    }

    ServerConfig settings(Map<String, String> more) {
      Map<String, String> all = new TreeMap<>(shared);
      all.put("data", data.toString());
      if (!shared.containsKey("node-id")) {
        all.put("name", name);
      }
      all.putAll(more);
      try {
        return ServerConfig.load(all, Map.of(), Optional.empty());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
