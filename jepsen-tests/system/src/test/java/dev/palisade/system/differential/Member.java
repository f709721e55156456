package dev.palisade.system.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.harness.internal.programs.Programs;
import dev.palisade.internal.processes.ProcessIdentity;
import dev.palisade.internal.processes.Signal;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.proto.etcd.RangeRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One command line and one data folder, on which etcd or Palisade runs. */
final class Member implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(180);

  private final Path home;
  private final String address;
  private final String peerUrl;
  private @Nullable Process process;
  private List<String> wrapper = List.of();

  /** Its name is that of the folder. */
  Member(Path home, int clientPort, int peerPort) throws IOException {
    this.home = Files.createDirectories(home);
    address = "127.0.0.1:" + clientPort;
    peerUrl = "http://127.0.0.1:" + peerPort;
  }

  /** From now on, this command starts its programs. */
  void runWithin(List<String> command) {
    wrapper = command;
  }

  boolean hasExited() {
    return !running().isAlive();
  }

  Path data() {
    return home.resolve("data");
  }

  String address() {
    return address;
  }

  String peerUrl() {
    return peerUrl;
  }

  static String initialCluster(List<Member> members) {
    return "--initial-cluster="
        + members.stream()
            .map(each -> each.home.getFileName() + "=" + each.peerUrl)
            .collect(Collectors.joining(","));
  }

  void startEtcd(String... flags) throws IOException {
    serve(List.of("etcd"), flags);
  }

  void startPalisade(String... flags) throws IOException {
    serve(List.of("../../scripts/palisade", "etcd"), flags);
  }

  /** Replaces the folder with etcd's own tool. */
  void restore(Path snapshot, List<Member> members) throws Exception {
    DurableFiles.delete(data());
    String tool = Programs.find("etcdutl").isPresent() ? "etcdutl" : "etcdctl";
    start(
        List.of(tool, "snapshot", "restore", snapshot.toString()),
        Stream.of(initialCluster(members)));
    assertThat(exitCode()).as(log()).isZero();
  }

  private void serve(List<String> program, String... flags) throws IOException {
    start(
        program,
        Stream.concat(
            Stream.of(
                "--listen-client-urls=http://" + address,
                "--advertise-client-urls=http://" + address,
                "--listen-peer-urls=" + peerUrl),
            Stream.of(flags)));
  }

  /**
   * Like an upgraded member of kubeadm, it names only itself unless a later flag says otherwise.
   */
  private void start(List<String> program, Stream<String> flags) throws IOException {
    close();
    List<String> words = new ArrayList<>(wrapper);
    words.addAll(program);
    words.addAll(
        List.of(
            "--name=" + home.getFileName(),
            "--data-dir=" + data(),
            "--initial-advertise-peer-urls=" + peerUrl,
            initialCluster(List.of(this))));
    flags.forEach(words::add);
    ProcessBuilder builder = new ProcessBuilder(words);
    builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    process =
        builder.redirectErrorStream(true).redirectOutput(home.resolve("output").toFile()).start();
  }

  /** Waits until it reads, or asks for a login. */
  void awaitServing() {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(300))
        .failFast(() -> assertThat(running().isAlive()).as(log()).isTrue())
        .untilAsserted(
            () -> {
              try (Endpoint endpoint = new GrpcEndpoint(address)) {
                assertThat(
                        endpoint
                            .call(RangeRequest.newBuilder().setKey(Requests.ZERO).build())
                            .toString())
                    .as(log())
                    .containsAnyOf("RangeResponse", "user name is empty");
              }
            });
  }

  void awaitLog(String text) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(log()).contains(text));
  }

  /** The output of a program that must fail. */
  String failure() throws Exception {
    assertThat(exitCode()).as(log()).isNotZero();
    return log();
  }

  void signal(Signal signal) {
    ProcessIdentity.of(running()).signal(signal);
  }

  /** Sends SIGTERM, and waits. */
  void stop() throws Exception {
    running().destroy();
    exitCode();
  }

  private int exitCode() throws Exception {
    assertThat(running().waitFor(PATIENCE)).as(log()).isTrue();
    return running().exitValue();
  }

  String log() throws IOException {
    return Files.readString(home.resolve("output"), StandardCharsets.ISO_8859_1);
  }

  private Process running() {
    return Objects.requireNonNull(process);
  }

  /** Kills it. */
  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
