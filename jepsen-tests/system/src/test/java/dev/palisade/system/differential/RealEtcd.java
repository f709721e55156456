package dev.palisade.system.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.local.FreePorts;
import dev.palisade.harness.internal.programs.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A single node of the installed etcd. Several nodes of version 3.4 may disagree. */
public final class RealEtcd implements AutoCloseable {
  private final Member member;

  /** Starts it, or skips the test if etcd is not installed. */
  public RealEtcd(Path parent, String... flags) throws IOException {
    this(memberIn(parent), flags);
  }

  private RealEtcd(Member member, String... flags) throws IOException {
    this.member = member;
    member.startEtcd(
        Stream.concat(Stream.of("--unsafe-no-fsync"), Stream.of(flags)).toArray(String[]::new));
    try {
      member.awaitServing();
    } catch (RuntimeException | AssertionError notReady) {
      close();
      throw notReady;
    }
  }

  /** Starts it from a snapshot, which etcd's own tool restores. */
  public static RealEtcd restored(Path parent, Path snapshot) throws Exception {
    Member member = memberIn(parent);
    member.restore(snapshot, List.of(member));
    return new RealEtcd(member);
  }

  private static Member memberIn(Path parent) throws IOException {
    assumeTrue(isInstalled(), "etcd is not installed");
    List<Integer> ports = FreePorts.choose(2, new Random());
    return new Member(Files.createTempDirectory(parent, "etcd"), ports.getFirst(), ports.getLast());
  }

  public String address() {
    return member.address();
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
    member.close();
  }

  static boolean isInstalled() {
    return Programs.find("etcd").isPresent();
  }
}
