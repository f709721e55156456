package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static dev.palisade.compatibility.upgrade.MixedCluster.TODAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.local.ClusterFile;
import dev.palisade.client.Hlc;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.ReadOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;

/**
 * Notes all keys under each leader, and waits until that leader has sent the moment to the
 * encrypted archive. In the end, the archive has no gap, and a cluster restored from it has every
 * moment.
 */
final class ArchivedMoments implements Workload {
  private static final String ARCHIVE = "archive";
  private static final String KEY = "backup.key";

  private final MixedCluster cluster;
  private final Application application;
  private final Path folder;
  private final TreeMap<Long, List<KeyValue>> keysByRevision = new TreeMap<>();

  /**
   * @param folder the one of {@link #settings}
   */
  ArchivedMoments(MixedCluster cluster, Application application, Path folder) {
    this.cluster = cluster;
    this.application = application;
    this.folder = folder;
  }

  /**
   * Prepares an empty folder, and returns the settings with which nodes keep their archive there.
   */
  static List<String> settings(Path folder) throws IOException {
    return List.of(
        "backup-to=" + Files.createDirectory(folder.resolve(ARCHIVE)),
        "backup-key-file=" + Files.writeString(folder.resolve(KEY), "ab".repeat(32)));
  }

  @Override
  public void check() {
    var mark = application.root().put("moment", Integer.toString(keysByRevision.size()));
    keysByRevision.put(mark.revision(), keysAt(application.root(), mark.revision()));
    await("the leader archives revision " + mark.revision())
        .atMost(PATIENCE)
        .ignoreExceptionsInstanceOf(PalisadeException.class)
        .until(() -> hasArchived(mark.hlc()));
  }

  private boolean hasArchived(Hlc moment) {
    return cluster.endpoints().stream()
        .map(application.root()::status)
        .filter(NodeStatus::leads)
        .flatMap(leader -> leader.backup().orElseThrow().restorable().stream())
        .anyMatch(restorable -> restorable.compareTo(moment) >= 0);
  }

  @Override
  public void finish() throws Exception {
    check();
    snapshot("verify"); // A gap is a defect.

    try (MixedCluster restored = new MixedCluster(1);
        PalisadeClient client = restored.client().token(application.rootToken()).build()) {
      ClusterFile file = restored.processes().file();
      snapshot(
          "restore",
          "--at-revision=" + keysByRevision.lastKey(),
          "--data=" + restored.processes().folder().resolve("node-1/data"),
          "--node-id=1",
          "--cluster-id=" + file.clusterId(),
          "--members=1=" + file.node(1).peerEndpoint() + "," + restored.endpoint(1));
      restored.start(1, TODAY);

      keysByRevision.forEach(
          (revision, keys) ->
              assertThat(keysAt(client, revision))
                  .as("the restored keys at revision %d", revision)
                  .isNotEmpty()
                  .isEqualTo(keys));
      assertThat(client.fences().list().protections())
          .isEqualTo(application.root().fences().list().protections());
    }
  }

  private static List<KeyValue> keysAt(PalisadeClient client, long revision) {
    var all =
        client.range(
            RangeQuery.over(KeyRange.all()), ReadOptions.linearizable().atRevision(revision));
    assertThat(all.more()).as("keys beyond one page").isFalse();
    return all.kvs();
  }

  private void snapshot(String verb, String... flags) throws IOException, InterruptedException {
    ProcessBuilder command =
        MixedCluster.command(TODAY, "snapshot", verb, ARCHIVE, "--key-file=" + KEY);
    command.command().addAll(List.of(flags));
    Subprocess.succeed(command.directory(folder.toFile()), PATIENCE);
  }
}
