package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.server.Bootstrap;
import dev.palisade.kv.server.NodeSupervisor;
import dev.palisade.kv.server.backup.FormerArchives;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.raft.jobs.EventLoops;
import dev.palisade.raft.replica.bootstrap.Applicant;
import dev.palisade.raft.transport.BootstrapPort;
import dev.palisade.raft.transport.PeerSecurity;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes in this process, with the same settings and certificates that have their names. */
@Timeout(300)
class LostMembersTest {
  private final Iterator<Integer> ports =
      FreePorts.choose(8, ThreadLocalRandom.current()).iterator();
  private final Path root;
  private final CertificateFolder certificates;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<String> halts = new ConcurrentLinkedQueue<>();
  private final Map<String, String> shared =
      new TreeMap<>(
          Map.of("replace-lost-members", "true", "admin-listen", "", "segment-bytes", "1048576"));
  private final Host a;
  private final Host b;
  private final Host c;
  private final PalisadeClient client;

  LostMembersTest(@TempDir Path root) throws IOException {
    this.root = root;
    certificates = new CertificateFolder(root.resolve("certs"), Duration.ofDays(100));
    certificates.create(7);
    a = new Host("a");
    b = new Host("b");
    c = new Host("c");
    client =
        PalisadeClient.builder()
            .endpoints(a.clients, b.clients, c.clients)
            .tls(certificates.issueClient("ops"))
            .timeout(Duration.ofSeconds(60))
            .build();
  }

  @AfterEach
  void stopAll() {
    client.close();
    threads.shutdownNow();
    threads.close();
    Stream.of(a, b, c).parallel().forEach(Host::stop);
    assertThat(halts).isEmpty();
  }

  @Test
  void anEmptyNodeTakesItsMembersPlaceAndTheOldDiskIsRefused() throws Exception {
    found(a, b, c);
    long revision = client.put("k", "v").revision();
    c.stop();
    Path old = Files.move(c.data, root.resolve("old"));

    assertThatThrownBy(() -> applyAs(c, b.tls))
        .hasMessageContaining("its certificate is not that of 'c'");
    assertThat(c.start().get().self().value()).isEqualTo(4);
    patiently()
        .untilAsserted(
            () ->
                assertThat(c.status().members())
                    .allMatch(NodeStatus.Member::voter)
                    .map(NodeStatus.Member::node)
                    .containsExactly(1, 2, 4));
    patiently().until(() -> c.status().revision() >= revision);
    patiently()
        .untilAsserted(
            () ->
                assertThat(a.status().checks().toString())
                    .contains("'c' started empty once", "n4 votes"));
    patiently()
        .untilAsserted(
            () -> assertThat(a.audit() + b.audit()).contains("n4 votes in the place of n3"));

    c.wipe();
    Files.move(old, c.data);
    c.start().get();
    assertThat(Objects.requireNonNull(c.node).await()).isEqualTo(NodeSupervisor.End.REMOVED);
    assertThat(c.data.resolve("log")).isNotEmptyDirectory();
  }

  /** The dead member cannot say that the first id is unused, so the new node takes another one. */
  @Test
  @Tag("long")
  void aDeadMemberIsReplacedAtAnotherAddressByOneCommand() throws Exception {
    found(a, b, c);
    patiently().until(() -> a.status().featureLevel() == a.status().supportedFeatureLevel());
    c.stop();
    Host d = new Host("d");
    shared.merge("members", ";d=" + d.peers + "," + d.clients, String::concat);
    Run.Place operator =
        Run.in(root)
            .patient()
            .with("PALISADE_ENDPOINTS", a.clients + "," + b.clients)
            .with("PALISADE_TLS", certificates.issueClient("operator").toString());

    try {
      Future<ServerConfig> started = d.start();
      Run.ok(operator.palisade("member", "replace", "3", "https://" + d.peers));

      assertThat(started.get().self().value()).isEqualTo(5);
      patiently()
          .untilAsserted(
              () ->
                  assertThat(d.status().members())
                      .allMatch(NodeStatus.Member::voter)
                      .map(NodeStatus.Member::node)
                      .containsExactly(1, 2, 5));
    } finally {
      d.stop();
    }
  }

  @Test
  @Tag("long")
  void emptyFoundersRestoreTheArchiveThatTheOperatorNames() throws Exception {
    Path backups = Files.createDirectory(root.resolve("backups"));
    shared.put("backup-to", backups.toString());
    found(a, b);
    long revision = client.put("k", "v").revision();
    FormerArchives archives =
        new FormerArchives(Objects.requireNonNull(a.settings(Map.of()).backup()));
    patiently()
        .ignoreExceptions()
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () ->
                archives
                        .restore(
                            archives.names().getLast(),
                            StateBuilder.in(Files.createTempDirectory(root, "try")))
                        .revision()
                    >= revision);
    a.wipe();
    b.wipe();

    shared.put("restore-from", archives.names().getLast());
    found(a, b);

    patiently().until(() -> b.status().revision() > revision + 1_000_000);
    patiently().until(() -> client.get("k").text().equals(Optional.of("v")));
    patiently()
        .untilAsserted(
            () -> assertThat(archives.names()).hasSize(2).startsWith(shared.get("restore-from")));
  }

  @Test
  @Tag("long")
  void aSoleEmptyMemberIsNotReadyOnceAFormerPeerCalls() throws Exception {
    shared.remove("replace-lost-members");
    found(a, b);
    client.put("k", "v");
    String both = shared.get("members");
    b.stop();
    a.wipe();
    found(a);
    patiently().until(() -> a.failedChecks().isEmpty());

    shared.put("members", both);
    b.start().get();
    patiently().until(() -> a.failedChecks().equals(List.of("former-cluster")));

    Files.createFile(a.data.resolve("bootstrap/keep-this-cluster"));
    patiently().until(() -> a.failedChecks().isEmpty());
  }

  @Test
  void settingsThatCannotWorkSayWhy() throws Exception {
    shared.put("members", " b = h:1 , h:2 ; a=h:3,h:4; ");
    assertThat(a.settings(Map.of()).own().address().peer()).isEqualTo("h:3");
    Map.of(
            Map.of("name", "d"), "not one of the members [a, b]",
            Map.of("cluster-id", "7"), "must be left out",
            Map.of("members", "a=h:1,h:2;a=h:3,h:4"), "names 'a' twice",
            Map.of("members", "a=h:1,h:2;2=h:3,h:4"), "expected NAME=",
            Map.of("listen-etcd", "h:2379"), "serves both APIs",
            Map.of("restore-from", "cluster-1-1"), "needs backup-to",
            Map.of("members", "1=h:1,h:2", "node-id", "1", "cluster-id", "7"),
                "needs names in members")
        .forEach(
            (wrong, why) -> assertThatThrownBy(() -> a.settings(wrong)).hasMessageContaining(why));
    ServerConfig withId =
        a.settings(Map.of("tls", certificates.issueNode(1, List.of("h")).toString()));
    assertThatThrownBy(() -> Bootstrap.byNames(withId, a::settings))
        .hasMessageContaining("palisade certs node a HOST");
  }

  private void found(Host... hosts) throws Exception {
    shared.put(
        "members",
        Stream.of(hosts)
            .map(each -> each.name + "=" + each.peers + "," + each.clients)
            .collect(Collectors.joining(";")));
    for (Future<ServerConfig> started : Stream.of(hosts).map(Host::start).toList()) {
      started.get();
    }
  }

  private void applyAs(Host member, Path certificate) throws IOException {
    EventLoopGroup loops = EventLoops.single("applicant");
    try (Tls tls = Tls.open(certificate);
        BootstrapPort port =
            new BootstrapPort(
                List.of(MemberEndpoints.endpoint(member.peers)),
                member.peers,
                false,
                new PeerSecurity(tls, 0, Map.of(), null),
                loops)) {
      port.applyAs(new Applicant(1, member.settings(Map.of()).own().address()));
      port.ask(a.peers);
    } finally {
      EventLoops.end(loops);
    }
  }

  private static ConditionFactory patiently() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .ignoreExceptionsInstanceOf(PalisadeException.class);
  }

  private final class Host {
    private final String name;
    private final Path data;
    private final Path tls;
    private final String peers = "127.0.0.1:" + ports.next();
    private final String clients = "127.0.0.1:" + ports.next();
    private volatile @Nullable NodeSupervisor node;

    Host(String name) throws IOException {
      this.name = name;
      data = root.resolve(name);
      tls = certificates.issueMember(name, List.of("127.0.0.1"));
    }

    Future<ServerConfig> start() {
      return threads.submit(
          () -> {
            ServerConfig config = Bootstrap.byNames(settings(Map.of()), this::settings);
            NodeSupervisor started =
                new NodeSupervisor(config, (actor, cause) -> halts.add(actor + ": " + cause));
            node = started;
            started.start();
            return config;
          });
    }

    void stop() {
      Optional.ofNullable(node).ifPresent(NodeSupervisor::stop);
    }

    void wipe() throws IOException {
      stop();
      DurableFiles.delete(data);
    }

    NodeStatus status() {
      return client.status(clients);
    }

    List<String> failedChecks() {
      return status().checks().stream()
          .filter(each -> !each.passed())
          .map(NodeStatus.Check::name)
          .toList();
    }

    String audit() throws IOException {
      StringBuilder text = new StringBuilder();
      Path folder = data.resolve("audit");
      for (String file : Files.exists(folder) ? DurableFiles.names(folder) : List.<String>of()) {
        text.append(Files.readString(folder.resolve(file)));
      }
      return text.toString();
    }

    ServerConfig settings(Map<String, String> more) {
      Map<String, String> all = new TreeMap<>(shared);
      all.putAll(Map.of("name", name, "data", data.toString(), "tls", tls.toString()));
      all.putAll(more);
      try {
        return ServerConfig.load(all, Map.of(), Optional.empty());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
