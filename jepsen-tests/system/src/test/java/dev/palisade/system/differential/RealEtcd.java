package dev.palisade.system.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.local.FreePorts;
import dev.palisade.harness.net.Programs;
import dev.palisade.proto.etcd.RangeRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** A single node of the installed etcd. Several nodes of version 3.4 may disagree. */
public final class RealEtcd implements AutoCloseable {
  private final Process process;
  private final String address;

  /** Starts it, or skips the test if etcd is not installed. */
  public RealEtcd(Path parent, String... flags) throws IOException {
    assumeTrue(isInstalled(), "etcd is not installed");
    Path folder = Files.createTempDirectory(parent, "etcd");
    List<Integer> ports = FreePorts.choose(2, new Random());
    address = "127.0.0.1:" + ports.getFirst();
    String peers = "http://127.0.0.1:" + ports.getLast();
    ProcessBuilder etcd =
        new ProcessBuilder(
            "etcd",
            "--data-dir=" + folder.resolve("data"),
            "--unsafe-no-fsync",
            "--listen-client-urls=http://" + address,
            "--advertise-client-urls=http://" + address,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers);
    etcd.command().addAll(List.of(flags));
    etcd.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
    process = etcd.redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile()).start();
    RangeRequest read = RangeRequest.newBuilder().setKey(Requests.ZERO).build();
    try (Endpoint endpoint = new JsonEndpoint(address)) {
      await()
          .atMost(Duration.ofSeconds(90))
          .until(
              () -> endpoint.call(read),
              answer ->
                  answer instanceof Answer.Response
                      || answer.toString().contains("user name is empty"));
    } catch (RuntimeException notReady) {
      close();
      throw notReady;
    }
  }

  public String address() {
    return address;
  }

  /** The output of etcdctl, which must succeed. */
  public static String etcdctl(String endpoint, String... words) throws Exception {
    assumeTrue(Programs.find("etcdctl").isPresent(), "etcdctl is not installed");
    ProcessBuilder builder =
        new ProcessBuilder(
            "etcdctl", "--command-timeout=30s", "--dial-timeout=30s", "--endpoints=" + endpoint);
    builder.command().addAll(List.of(words));
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  static boolean isInstalled() {
    return Programs.find("etcd").isPresent();
  }
}
