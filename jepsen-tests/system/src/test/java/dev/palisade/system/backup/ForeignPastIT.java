package dev.palisade.system.backup;

import static dev.palisade.cli.Run.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PutResult;
import dev.palisade.system.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A rewind with the archive of a cluster that wrote one value before a fork, and one after it. */
@Timeout(300)
class ForeignPastIT {
  @TempDir static Path folder;
  private static long beforeFork;
  private static long afterFork;

  @BeforeAll
  static void archive() throws Exception {
    try (ProcessCluster old = ProcessCluster.create(1)) {
      old.configure("backup-to=" + Files.createDirectory(folder.resolve("archive")));
      try (PalisadeClient client = old.start().client()) {
        putAndAwaitBackup(client, old.cluster(), "first");
        beforeFork = client.put("app/mode", "shared").revision();
        afterFork = putAndAwaitBackup(client, old.cluster(), "foreign");
      }
    }
  }

  private static long putAndAwaitBackup(PalisadeClient client, LocalCluster cluster, String value) {
    PutResult put = client.put("app/mode", value);
    Awaitility.await()
        .atMost(Duration.ofSeconds(120))
        .until(
            () ->
                client
                    .nodes()
                    .status(cluster.file().node(1).clientEndpoint())
                    .backup()
                    .orElseThrow(),
            backup -> backup.restorable().filter(hlc -> hlc.compareTo(put.hlc()) >= 0).isPresent());
    return put.revision();
  }

  @Test
  void aStrangerTakesTheKeysOnlyOnRequest() throws Exception {
    try (ProcessCluster stranger = ProcessCluster.create(1);
        PalisadeClient client = stranger.start().client()) {
      client.put("app/mode", "own");

      assertThat(rewind(stranger, beforeFork).err())
          .contains("neither that one", "--allow-foreign");
      assertThat(mode(stranger)).isEqualTo("own");

      ok(
          run(
              stranger,
              "rewind",
              "app/",
              "--archive=archive",
              "--at-revision=" + afterFork,
              "--yes",
              "--allow-foreign"));
      assertThat(mode(stranger)).isEqualTo("foreign");
    }
  }

  @Test
  void aRestoredClusterHasThePastOfItsAncestorAlsoAfterTheFork() throws Exception {
    try (ProcessCluster child = ProcessCluster.create(1)) {
      child.restore(Run.in(folder), "archive", "--at-revision=" + beforeFork);
      try (PalisadeClient client = child.start().client()) {
        client.put("app/mode", "own");
        ok(rewind(child, afterFork));
        assertThat(mode(child)).isEqualTo("foreign");
        ok(rewind(child, beforeFork));

        client.compact(client.put("app/mode", "own").revision());
        ok(rewind(child, beforeFork));
        assertThat(mode(child)).isEqualTo("shared");
      }
    }
  }

  @Test
  void aCopyWithTheSameIdentityRefusesTheMomentsAfterItDiverged() throws Exception {
    try (ProcessCluster copy = ProcessCluster.create(1)) {
      copy.restore(Run.in(folder), "archive", "--at-revision=" + beforeFork, "--keep-revisions");
      try (PalisadeClient client = copy.start().client()) {
        assertThat(rewind(copy, afterFork).err()).contains("has not reached revision");

        client.put("app/mode", "own");
        assertThat(rewind(copy, afterFork).err()).contains("had other keys");

        client.compact(client.put("app/mode", "own").revision());
        assertThat(rewind(copy, afterFork).err()).contains("different leaders");
        assertThat(mode(copy)).isEqualTo("own");

        ok(rewind(copy, beforeFork));
        assertThat(mode(copy)).isEqualTo("shared");
      }
    }
  }

  private static Run rewind(ProcessCluster cluster, long revision) {
    return run(
        cluster, "rewind", "app/", "--archive=archive", "--at-revision=" + revision, "--yes");
  }

  private static String mode(ProcessCluster cluster) {
    return ok(run(cluster, "get", "app/mode"));
  }

  private static Run run(ProcessCluster cluster, String... words) {
    return cluster.run(Run.in(folder), words);
  }
}
