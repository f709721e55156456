package dev.palisade.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.palisade.cli.NoticeSocket;
import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.Member;
import dev.palisade.proto.etcd.MemberAddRequest;
import dev.palisade.proto.etcd.MemberListRequest;
import dev.palisade.proto.etcd.MemberPromoteRequest;
import dev.palisade.proto.etcd.MemberRemoveRequest;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The life of a cluster under an installer that knows only etcd. */
@EnabledOnOs(OS.LINUX)
@Timeout(400)
@Tag("long")
class StartedAsEtcdIT {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String SERVES = "STATUS=serving clients";

  private record Service(Process process, NoticeSocket systemd, Path log) {
    void awaitNotice(String notice) throws IOException {
      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () ->
                  assertThat(!process.isAlive() || systemd.heard().contains(notice))
                      .as(Files.readString(log))
                      .isTrue());
      assertThat(systemd.heard()).as(Files.readString(log)).contains("READY=1", notice);
    }

    void assertEndsCleanly() throws IOException, InterruptedException {
      assertThat(process.waitFor(PATIENCE)).as(Files.readString(log)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(log)).isZero();
    }
  }

  @TempDir private Path folder = Path.of("");
  private final List<Integer> ports;
  private final List<Service> services = new ArrayList<>();
  private final ManagedChannel channel;
  private List<String> wrapper = List.of();

  StartedAsEtcdIT() throws IOException {
    ports = FreePorts.choose(8, new Random());
    channel =
        NettyChannelBuilder.forTarget(clients(1)).usePlaintext().proxyDetector(_ -> null).build();
  }

  @BeforeEach
  void install() throws IOException {
    Files.createSymbolicLink(folder.resolve("etcd"), Repository.launcher());
  }

  @AfterEach
  void stopAll() throws IOException {
    channel.shutdownNow();
    for (Service service : services) {
      service.process().destroyForcibly().onExit().join();
      service.systemd().close();
    }
    Files.delete(folder.resolve("etcd"));
  }

  @Test
  void membersStartInTurnLeaveReturnEmptyAndRestart() throws Exception {
    Service first = byFlags(flags(1));
    first.awaitNotice("STATUS=waiting for other members");
    assertThat(first.log()).content().doesNotContain("ready to serve", "SERVING");
    Service second = byVariables(flags(2));
    second.awaitNotice(SERVES);
    first.awaitNotice(SERVES);
    assertThat(first.log())
        .content()
        .contains(
            "ignoring flag --snapshot-count",
            "ready to serve client requests",
            "\"status\":\"SERVING\"");
    palisade(2, "put", "greeting", "hello");

    long formerId = idOf("m2");
    cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(formerId).build());
    second.assertEndsCleanly();
    assertThat(second.log()).content().contains("member 'm2' was removed");

    var watch = WatchGrpc.newBlockingV2Stub(channel).withDeadlineAfter(PATIENCE).watch();
    watch.write(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("quiet"))
                    .setProgressNotify(true))
            .build());
    returnEmpty();
    assertThat(idOf("m2")).isNotEqualTo(formerId);
    // At the default interval, so many would not come before the deadline.
    for (int notifications = 0; notifications < 20; notifications++) {
      assertThat(watch.read().getCanceled()).isFalse();
    }

    first.process().destroy();
    first.assertEndsCleanly();
    assertThat(first.systemd().heard()).endsWith("STOPPING=1");
    Map<String, String> upgraded = flags(1);
    upgraded.put("initial-cluster", "m1=" + peerUrl(1));
    byFlags(upgraded).awaitNotice(SERVES);
    assertThat(members())
        .noneMatch(Member::getIsLearner)
        .extracting(Member::getName)
        .containsExactlyInAnyOrder("m1", "m2");
    assertThat(palisade(2, "get", "greeting")).isEqualTo("hello");
    assertThat(palisade(2, "status", "--endpoints", clients(1) + "," + clients(2)))
        .contains("NAME", " m1", " m2");
    assertThat(palisade(2, "member", "list")).contains("NAME", " m1", " m2");
    assertThat(palisade(2, "member", "add", "http://127.0.0.1:1")).contains("4  learner");
    assertThat(palisade(2, "member", "remove", "4")).doesNotContain("learner");
  }

  @Test
  @Tag("slow")
  void aMemberThatStillWaitsForItsPeersStopsCleanly() throws Exception {
    Service alone = byFlags(flags(1));
    alone.awaitNotice("STATUS=waiting for other members");

    alone.process().destroy();

    alone.assertEndsCleanly();
  }

  @Test
  @Tag("slow")
  @Timeout(900)
  void aMemberThatStartsEmptyIsReplacedAndItsCloneWaits() throws Exception {
    Service first = replaceable(flags(1));
    replaceable(flags(2));
    Service third = replaceable(flags(3));
    first.awaitNotice(SERVES);
    third.awaitNotice(SERVES);
    palisade(3, "put", "greeting", "hello");

    for (int loss = 1; loss <= 3; loss++) {
      long formerId = idOf("m3");
      third.process().destroyForcibly().onExit().join();
      Files.move(folder.resolve("m3.etcd"), folder.resolve("lost-" + loss));
      third = replaceable(flags(3));
      third.awaitNotice(SERVES);
      await()
          .atMost(PATIENCE)
          .ignoreException(StatusRuntimeException.class)
          .untilAsserted(
              () ->
                  assertThat(members())
                      .hasSize(3)
                      .noneMatch(each -> each.getIsLearner() || each.getID() == formerId));
      assertThat(palisade(3, "get", "greeting")).isEqualTo("hello");
    }
    awaitInALog("the member 'm3' has started empty 3 times");

    List<Member> before = members();
    Map<String, String> clone = flags(3);
    clone.putAll(
        Map.of(
            "data-dir",
            "clone",
            "listen-peer-urls",
            peerUrl(4),
            "listen-client-urls",
            "http://" + clients(4)));
    replaceable(clone);
    awaitInALog("'m3' still answers");
    assertThat(members()).isEqualTo(before);
  }

  @Test
  void aBackgroundJobOfAScriptStopsAtSigint() throws Exception {
    assumeTrue(
        new ProcessBuilder("env", "--default-signal", "true").start().waitFor() == 0,
        "env is not that of GNU");
    wrapper = List.of("sh", "-c", "trap '' INT; exec \"$@\"", "sh");
    Service alone = byFlags(flags(1));
    await().atMost(PATIENCE).until(() -> Files.readString(alone.log()).contains("starts as"));

    new ProcessBuilder("sh", "-c", "kill -INT " + alone.process().pid()).start().waitFor();

    alone.assertEndsCleanly();
  }

  private void returnEmpty() throws IOException {
    Files.move(folder.resolve("m2.etcd"), folder.resolve("removed"));
    MemberAddRequest add =
        MemberAddRequest.newBuilder().addPeerURLs(peerUrl(2)).setIsLearner(true).build();
    long id = cluster().memberAdd(add).getMember().getID();
    Map<String, String> joining = flags(2);
    joining.put("initial-cluster-state", "existing");
    byFile(joining).awaitNotice(SERVES);
    MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(id).build();
    await()
        .atMost(PATIENCE)
        .ignoreException(StatusRuntimeException.class)
        .until(() -> cluster().memberPromote(promote).hasHeader());
  }

  private Map<String, String> flags(int member) {
    return new TreeMap<>(
        Map.of(
            "name",
            "m" + member,
            "listen-client-urls",
            "http://" + clients(member),
            "advertise-client-urls",
            "http://" + clients(member),
            "listen-peer-urls",
            peerUrl(member),
            "initial-advertise-peer-urls",
            peerUrl(member),
            "initial-cluster",
            "m1=" + peerUrl(1) + ",m2=" + peerUrl(2),
            "watch-progress-notify-interval",
            "100ms",
            "snapshot-count",
            "10000"));
  }

  private String clients(int member) {
    return "127.0.0.1:" + ports.get(2 * member - 2);
  }

  private String peerUrl(int member) {
    return "http://127.0.0.1:" + ports.get(2 * member - 1);
  }

  private void awaitInALog(String text) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () ->
                assertThat(services)
                    .anySatisfy(each -> assertThat(each.log()).content().contains(text)));
  }

  /** Starts one of three founders. */
  private Service replaceable(Map<String, String> flags) throws IOException {
    flags.merge("initial-cluster", ",m3=" + peerUrl(3), String::concat);
    return start(
        flags.entrySet().stream().map(flag -> "--" + flag).toList(),
        Map.of("PALISADE_REPLACE_LOST_MEMBERS", "true"));
  }

  private Service byFlags(Map<String, String> flags) throws IOException {
    return start(flags.entrySet().stream().map(flag -> "--" + flag).toList(), Map.of());
  }

  private Service byVariables(Map<String, String> flags) throws IOException {
    Map<String, String> variables = new TreeMap<>();
    flags.forEach(
        (name, value) ->
            variables.put("ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value));
    return start(List.of(), variables);
  }

  private Service byFile(Map<String, String> flags) throws IOException {
    Files.write(
        folder.resolve("etcd.yml"),
        flags.entrySet().stream().map(flag -> flag.getKey() + ": " + flag.getValue()).toList());
    return start(List.of("--config-file", "etcd.yml"), Map.of());
  }

  private Service start(List<String> words, Map<String, String> variables) throws IOException {
    Path log = folder.resolve(services.size() + ".log");
    String socket =
        "@palisade-test-%d-%d".formatted(ProcessHandle.current().pid(), services.size());
    ProcessBuilder unit =
        new ProcessBuilder(folder.resolve("etcd").toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    unit.command().addAll(0, wrapper);
    unit.command().addAll(words);
    unit.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
    unit.environment().putAll(variables);
    unit.environment()
        .putAll(
            Map.of(
                "NOTIFY_SOCKET",
                socket,
                "PALISADE_BUILD",
                "never",
                "PALISADE_JAVA",
                System.getProperty("java.home"),
                "PALISADE_MEMORY",
                "640m",
                "PALISADE_SEGMENT_BYTES",
                "1048576"));
    NoticeSocket systemd = new NoticeSocket(socket);
    services.add(new Service(unit.start(), systemd, log));
    return services.getLast();
  }

  private ClusterGrpc.ClusterBlockingStub cluster() {
    return ClusterGrpc.newBlockingStub(channel).withWaitForReady().withDeadlineAfter(PATIENCE);
  }

  private List<Member> members() {
    return cluster()
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList();
  }

  private long idOf(String name) {
    return members().stream()
        .filter(member -> member.getName().equals(name))
        .findFirst()
        .orElseThrow()
        .getID();
  }

  private String palisade(int member, String... words) {
    Run run =
        Run.in(folder)
            .with("PALISADE_ENDPOINTS", clients(member))
            .palisade(
                Stream.concat(Stream.of(words), Stream.of("--timeout=60s")).toArray(String[]::new));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out().strip();
  }
}
