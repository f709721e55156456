package dev.palisade.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Listing;
import dev.palisade.kv.backup.archive.Span;
import dev.palisade.kv.backup.archive.Survey;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real nodes rehearse. Nothing else reads their objects, so only a rehearsal finds a flipped byte.
 */
@Timeout(600)
@Tag("long")
class RehearsalIT {
  @TempDir Path folder;

  @Test
  void aFlippedByteIsFoundAndRepairedAndTheResultOutlivesAKill() throws Exception {
    Path target = Files.createDirectory(folder.resolve("target"));
    try (ProcessCluster temporary = ProcessCluster.create(3);
        PalisadeClient client = temporary.client()) {
      temporary.configure(
          "backup-to=" + target,
          "backup-check-seconds=0",
          "backup-rehearse-seconds=2",
          "canary-seconds=0",
          "compare-states-seconds=0");
      LocalCluster cluster = temporary.start().cluster();
      awaitSuccess(client, cluster);
      awaitSuccess(client, cluster); // The first write may be in the snapshot, and in no piece.
      Path home = target.resolve(DurableFiles.names(target).getFirst());
      Archive archive = ClusterArchive.find(ArchiveTarget.open(target.toString(), Map.of()), null);
      Span newest = Survey.newest(archive, _ -> {}).orElseThrow();
      String piece =
          Objects.requireNonNull(Listing.ofPieces(archive, newest.lastIndex()).next()).name();
      String chunk =
          newest.base().read(archive).files().stream()
              .flatMap(file -> file.chunks().stream())
              .findFirst()
              .orElseThrow();
      for (String object : List.of(piece, chunk)) {
        flip(home.resolve(object));
        await()
            .untilAsserted(
                () ->
                    assertThat(logs(cluster))
                        .containsPattern("rehearsal of a restore failed: .*" + object));
        awaitSuccess(client, cluster);
      }
      forgeNewestBase(archive);
      await()
          .untilAsserted(
              () ->
                  assertThat(logs(cluster))
                      .containsPattern("its rows say .* sends a new snapshot"));
      awaitSuccess(client, cluster);
      assertThat(Run.ok(run(temporary, "snapshot", "rehearse", "target")))
          .contains("equals the cluster's");
      assertThat(run(temporary, "health").out()).contains("repairs: ", "rehearsal: last succeeded");
      anotherClustersArchiveIsRefused(temporary);

      long rehearsed = awaitSuccess(client, cluster);
      cluster.killAll();
      Path left = Files.createDirectories(cluster.folder().resolve("node-1/data/rehearsal.tmp/1"));
      temporary.configure("backup-to=" + target);
      temporary.start();
      awaitRehearsed(rehearsed, client, cluster);
      assertThat(left).doesNotExist();
    }
  }

  private void anotherClustersArchiveIsRefused(ProcessCluster cluster) throws IOException {
    Files.writeString(folder.resolve("key"), "ab".repeat(32));
    Path other = Repository.root().resolve("kvstore/cli/src/test/resources/archive-1");
    Run refused =
        run(cluster, "snapshot", "rehearse", other.toString(), "--key-file=key", "--wait=1s");
    assertThat(refused.exitCode()).isOne();
    assertThat(refused.err()).contains("the archive is of cluster");
  }

  /** Writes, and returns the index of that write once a rehearsal has restored it. */
  private static long awaitSuccess(PalisadeClient client, LocalCluster cluster) {
    client.put("key", "value");
    long index =
        statuses(client, cluster).stream().mapToLong(NodeStatus::appliedIndex).max().orElseThrow();
    awaitRehearsed(index, client, cluster);
    return index;
  }

  private static void awaitRehearsed(long index, PalisadeClient client, LocalCluster cluster) {
    await()
        .untilAsserted(
            () -> {
              client.put(
                  "tick", ""); // Entries that change nothing would wait half a minute for a piece.
              assertThat(statuses(client, cluster))
                  .flatMap(status -> status.rehearsal().stream().toList())
                  .hasSize(3)
                  .allMatch(last -> last.index() >= index && last.problem().isEmpty());
            });
  }

  private static List<NodeStatus> statuses(PalisadeClient client, LocalCluster cluster) {
    return NodeView.ask(client, cluster.file().clientEndpoints()).stream()
        .flatMap(view -> view.status().stream())
        .toList();
  }

  private static void flip(Path object) throws IOException {
    byte[] bytes = Files.readAllBytes(object);
    bytes[bytes.length - 1] ^= 1;
    Files.write(object, bytes, StandardOpenOption.WRITE);
  }

  /** Every checksum matches afterwards, but the rows are not those that the base describes. */
  private static void forgeNewestBase(Archive archive) throws IOException {
    Base base = Survey.newest(archive, _ -> {}).orElseThrow().base();
    Base.Contents contents = base.read(archive);
    SnapshotManifest real = SnapshotManifest.decode(contents.description());
    SnapshotManifest.State other =
        new SnapshotManifest.State(real.state().revision(), real.state().hlc(), "ab".repeat(16));
    base.write(
        archive,
        new Base.Contents(
            new SnapshotManifest(real.snapshot(), other, real.parts()).encode(), contents.files()));
  }

  private static String logs(LocalCluster cluster) throws IOException {
    StringBuilder all = new StringBuilder();
    for (int node = 1; node <= 3; node++) {
      all.append(Files.readString(cluster.logFile(node)));
    }
    return all.toString();
  }

  private Run run(ProcessCluster cluster, String... words) {
    return cluster.run(Run.in(folder), words);
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(120)).pollInterval(Duration.ofMillis(500));
  }
}
