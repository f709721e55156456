package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.Lifetime;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A spare replaces a frozen voter, and the fence command really kills its process. */
@Tag("slow")
@Timeout(180)
class EvictionIT {
  @TempDir private Path folder = Path.of("");

  @AfterEach
  void removeTheCluster() {
    palisade("cluster", "down", "--wipe");
  }

  @Test
  void aSpareReplacesAFrozenVoterAndTheFenceCommandKillsItOnce() throws Exception {
    Path data = Files.createDirectories(folder.resolve(".palisade"));
    Path command = folder.resolve("fence");
    Files.writeString(
        command, "#!/bin/sh\ncd '" + folder + "' && echo $1 >> calls && kill -9 $(cat pid-$1)\n");
    Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwx------"));
    Files.writeString(
        data.resolve("server.properties"),
        "election-timeout-millis=1000\nevict-after-seconds=5\nfence-command=" + command + "\n");
    assertThat(palisade("cluster", "up", "--nodes", "3").exitCode()).isZero();
    assertThat(palisade("cluster", "add", "--learner").out()).contains("node 4 added as a learner");
    LocalCluster cluster = LocalCluster.find(data, Lifetime.DETACHED).orElseThrow();
    int frozen = LocalClusterStart.awaitLeader(cluster, Duration.ofSeconds(60));
    long pid = cluster.file().node(frozen).process().orElseThrow().pid();
    Files.writeString(folder.resolve("pid-" + frozen), String.valueOf(pid));

    assertThat(cluster.pause(frozen)).isTrue();

    Awaitility.await("the answer of the fence command in the log")
        .atMost(Duration.ofSeconds(90))
        .untilAsserted(
            () ->
                assertThat(palisade("get", "palisade/evictions/" + frozen).out())
                    .contains("answered with exit code 0", "n" + frozen + " is silent"));
    assertThat(cluster.awaitEnd(frozen, 30_000)).isTrue();
    assertThat(Files.readAllLines(folder.resolve("calls"))).containsExactly(String.valueOf(frozen));
    assertThat(palisade("member", "list").out())
        .contains("4  yes")
        .doesNotContain(frozen + "  yes");
    assertThat(palisade("put", "a", "1").exitCode()).isZero();
  }

  private Run palisade(String... args) {
    return Run.in(folder).palisade(args);
  }
}
