package dev.palisade.system.backup;

import static dev.palisade.cli.Run.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.local.TemporaryCluster;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PutResult;
import dev.palisade.system.Clusters;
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
    try (TemporaryCluster old = TemporaryCluster.create(1)) {
      old.configure("backup-to=" + Files.createDirectory(folder.resolve("archive")));
      try (PalisadeClient client = Clusters.client(Clusters.start(old))) {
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
    try (TemporaryCluster stranger = TemporaryCluster.create(1);
        PalisadeClient client = Clusters.client(Clusters.start(stranger))) {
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
    try (TemporaryCluster child = TemporaryCluster.create(1)) {
      Clusters.restore(Run.in(folder), child.cluster(), "archive", "--at-revision=" + beforeFork);
      try (PalisadeClient client = Clusters.client(Clusters.start(child))) {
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
    try (TemporaryCluster copy = TemporaryCluster.create(1)) {
      Clusters.restore(
          Run.in(folder),
          copy.cluster(),
          "archive",
          "--at-revision=" + beforeFork,
          "--keep-revisions");
      try (PalisadeClient client = Clusters.client(Clusters.start(copy))) {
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

  private static Run rewind(TemporaryCluster cluster, long revision) {
    return run(
        cluster, "rewind", "app/", "--archive=archive", "--at-revision=" + revision, "--yes");
  }

  private static String mode(TemporaryCluster cluster) {
    return ok(run(cluster, "get", "app/mode"));
  }

  private static Run run(TemporaryCluster cluster, String... words) {
    return Clusters.run(Run.in(folder), cluster.cluster(), words);
  }
}
