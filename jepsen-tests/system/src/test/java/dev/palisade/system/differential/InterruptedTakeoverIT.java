package dev.palisade.system.differential;

import static dev.palisade.system.differential.RealEtcd.etcdctl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.local.FreePorts;
import dev.palisade.harness.internal.programs.Programs;
import dev.palisade.internal.processes.Signal;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Interrupts the move of three members whenever one logs its next step. Each time it tries the
 * printed way back, puts the folders back as they were, and takes the way on. The folders share a
 * small disk in a namespace.
 */
@Tag("slow")
@Timeout(900)
@EnabledIf(
    value = "dev.palisade.system.differential.TakeoverIT#hasEtcd",
    disabledReason = "etcd is not installed")
class InterruptedTakeoverIT {
  private static final List<String> STEPS =
      List.of(
          "converting etcd's database",
          "bytes of converted data",
          "building the node's state",
          "now keeps etcd from starting",
          "founding a cluster",
          "the cluster is founded");

  enum Fault {
    KILL,
    FULL_DISK
  }

  @TempDir private Path folder;
  private final List<Member> members = new ArrayList<>();
  private List<String> inNamespace = List.of();

  @ParameterizedTest
  @EnumSource
  void exactlyOneStoreCanServeEveryWrite(Fault fault) throws Exception {
    assumeTrue(Programs.find("unshare").isPresent(), "unshare is not installed");
    Path mount = Files.createDirectory(folder.resolve("disk"));
    Process holder =
        new ProcessBuilder(
                "unshare",
                "-rm",
                "sh",
                "-c",
                "mount -t tmpfs -o size=360m none \"$0\" && echo && exec cat",
                mount.toString())
            .start();
    try {
      assumeTrue(holder.getInputStream().read() >= 0, "there are no user namespaces");
      inNamespace =
          List.of("nsenter", "-U", "-m", "-w", "--preserve-credentials", "-t" + holder.pid());
      move(fault, Path.of("/proc/" + holder.pid() + "/root" + mount));
    } finally {
      killAll();
      holder.destroyForcibly();
    }
  }

  private void move(Fault fault, Path disk) throws Exception {
    List<Integer> ports = FreePorts.choose(6, new Random());
    for (int i = 0; i < 3; i++) {
      members.add(new Member(folder.resolve("m" + i), ports.get(i), ports.get(3 + i)));
      members.getLast().runWithin(inNamespace);
    }
    Files.createDirectory(folder.resolve("wal"));
    startEtcds();
    members.forEach(Member::awaitServing);
    for (Member each : members) {
      etcdctl(each.address(), "put", "key/" + each.address(), "acknowledged");
    }
    killAll();

    int waysBack = 0;
    for (int step = 0; step < STEPS.size() && !hasNode(disk); step++) {
      startPalisades();
      awaitAny(STEPS.subList(step, STEPS.size()));
      if (fault == Fault.FULL_DISK) {
        fillUntilAMemberFails(disk);
      }
      killAll();
      Files.deleteIfExists(disk.resolve("filler"));
      if (!hasNode(disk)) {
        tryTheWayBack();
        waysBack++;
      }
    }
    assertThat(waysBack).isGreaterThanOrEqualTo(3);
    startEtcds();
    for (Member each : members) {
      assertThat(each.failure()).containsIgnoringCase("invalid datadir");
    }
    startPalisades();
    requireEveryWrite();
    etcdctl(members.getFirst().address(), "put", "later", "accepted");
  }

  private void awaitAny(List<String> lines) {
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(10))
        .until(
            () -> {
              for (Member each : members) {
                assertThat(each.hasExited()).as(each.log()).isFalse();
                if (lines.stream().anyMatch(each.log()::contains)) {
                  return true;
                }
              }
              return false;
            });
  }

  private void fillUntilAMemberFails(Path disk) throws IOException {
    try (OutputStream filler = Files.newOutputStream(disk.resolve("filler"))) {
      // On a busy machine, running members would finish their move before the disk is full.
      members.forEach(each -> each.signal(Signal.STOP));
      fill(filler);
      members.forEach(each -> each.signal(Signal.CONT));
      await()
          .atMost(Duration.ofMinutes(3))
          .pollDelay(Duration.ZERO)
          .until(
              () -> {
                fill(filler);
                return hasNode(disk) || members.stream().anyMatch(Member::hasExited);
              });
    }
    for (Member each : members) {
      if (each.hasExited()) {
        assertThat(each.log()).containsPattern("To go on.*To go back|start it again; the way back");
        Path data = disk.resolve("" + members.indexOf(each));
        assertThat(
                data.resolve(Files.exists(data.resolve("proxy")) ? "takeover/draft" : "takeover"))
            .doesNotExist();
      }
    }
  }

  private static void fill(OutputStream filler) {
    byte[] zeros = new byte[1 << 20];
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 400; i++) {
                filler.write(zeros);
              }
            })
        .isInstanceOf(IOException.class);
  }

  private void tryTheWayBack() throws Exception {
    shell("mkdir kept; cp -a --sparse=always disk wal kept");
    shell("rm -rf disk/*/takeover disk/*/bootstrap disk/*/state disk/*/proxy");
    startEtcds();
    requireEveryWrite();
    killAll();
    shell("rm -r disk/* wal; mv kept/disk/* disk; mv kept/wal .; rm -r kept");
  }

  private void requireEveryWrite() throws Exception {
    for (Member each : members) {
      each.awaitServing();
      assertThat(etcdctl(each.address(), "get", "--prefix", "key/", "--print-value-only").lines())
          .containsExactly("acknowledged", "acknowledged", "acknowledged");
    }
  }

  private static boolean hasNode(Path disk) {
    return Stream.of("0/log", "1/log", "2/log").map(disk::resolve).anyMatch(Files::exists);
  }

  private void startEtcds() throws IOException {
    for (Member each : members) {
      each.startEtcd(flagsOf(each));
    }
  }

  private void startPalisades() throws IOException {
    for (Member each : members) {
      each.startPalisade(flagsOf(each));
    }
  }

  private String[] flagsOf(Member member) {
    int place = members.indexOf(member);
    return new String[] {
      Member.initialCluster(members),
      "--data-dir=" + folder.resolve("disk/" + place),
      "--wal-dir=" + folder.resolve("wal/" + place)
    };
  }

  private void killAll() {
    members.forEach(Member::close);
  }

  private void shell(String script) throws Exception {
    List<String> words = new ArrayList<>(inNamespace);
    words.addAll(List.of("sh", "-ec", "cd \"$0\"; " + script, folder.toString()));
    assertThat(new ProcessBuilder(words).start().waitFor()).as(script).isZero();
  }
}
