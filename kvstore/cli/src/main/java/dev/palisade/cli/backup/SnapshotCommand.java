package dev.palisade.cli.backup;

import com.google.common.collect.Comparators;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.kv.PastOptions;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RefusedException;
import dev.palisade.client.SnapshotReader;
import dev.palisade.client.TakenSnapshot;
import dev.palisade.client.TimedOutException;
import dev.palisade.kv.backup.file.BackupFile;
import dev.palisade.kv.backup.file.BackupHeader;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.file.BackupWriter;
import dev.palisade.kv.backup.recovery.FinalState;
import dev.palisade.kv.backup.recovery.NewNode;
import dev.palisade.kv.migration.live.LiveCopy;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.state.StateSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Snapshots of a running cluster, and backups. */
@Command(name = "snapshot", description = "Take snapshots; save, verify and restore backups.")
public final class SnapshotCommand extends ParentCommand {
  /** A snapshot of a large state takes long. */
  private static final Duration LEAST_TAKING = Duration.ofSeconds(60);

  private static final long MEBIBYTE = 1 << 20;

  private final GlobalOptions options;

  public SnapshotCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(
      name = "now",
      description = {
        "Make every node take a snapshot; it can then delete the log before it.",
        "",
        "The nodes take turns, so that a majority is never busy. If a node fails, the others still"
            + " take theirs; the command names it at the end and exits with 5."
      })
  void now() {
    Table table = new Table("NODE", "INDEX", "TERM", "BYTES", "MILLIS");
    List<Json> taken = new ArrayList<>();
    Map<String, String> failures = new LinkedHashMap<>();
    Duration patience = Comparators.max(options.timeout(), LEAST_TAKING);
    try (PalisadeClient client = Connection.builder(options).timeout(patience).build()) {
      for (String endpoint : options.endpoints()) {
        options.progress("snapshot of " + endpoint + " …");
        try {
          TakenSnapshot snapshot = client.nodes().takeSnapshot(endpoint);
          long millis = snapshot.took().toMillis();
          table.row(endpoint, snapshot.index(), snapshot.term(), snapshot.bytes(), millis);
          taken.add(
              Json.object()
                  .put("endpoint", endpoint)
                  .put("index", snapshot.index())
                  .put("term", snapshot.term())
                  .put("bytes", snapshot.bytes())
                  .put("millis", millis));
        } catch (TimedOutException silent) {
          failures.put(endpoint, silent.getMessage() + "; allow more with --timeout");
        } catch (RefusedException failure) {
          failures.put(endpoint, String.valueOf(failure.getMessage()));
        }
      }
    }
    List<Json> failed = new ArrayList<>();
    failures.forEach(
        (endpoint, why) -> failed.add(Json.object().put("endpoint", endpoint).put("error", why)));
    options.show(
        () -> Json.object().put("snapshots", taken).put("failed", failed),
        () -> taken.isEmpty() ? "" : table.toString());
    if (!failures.isEmpty()) {
      throw new CommandFailed(
          ExitCode.UNHEALTHY,
          "%d of %d nodes took no snapshot: %s"
              .formatted(
                  failures.size(),
                  failures.size() + taken.size(),
                  String.join("; ", failures.values())));
    }
  }

  @Command(
      name = "save",
      description = {
        "Save the state of the running cluster to one file.",
        "",
        "The file contains the state at one revision, with checksums, and includes everything that"
            + " was acknowledged before the command started. Clients can keep working."
      })
  void save(
      @Parameters(paramLabel = "FILE", description = "Where to save it.") String name,
      @Option(
              names = "--from",
              paramLabel = "HOST:PORT",
              description =
                  "Take it from this node, whatever its role, to spare the leader; the latest"
                      + " writes may be missing. Default: the leader.")
          @Nullable String from,
      @Option(names = "--force", description = "Replace the file if it exists.") boolean force,
      @Mixin KeyFile keyFile)
      throws IOException {
    Path file = options.environment().path(name);
    BackupKey key = keyFile.read(options);
    if (Files.exists(file) && !force) {
      throw new CommandFailed(
          ExitCode.USAGE,
          file + " already exists; choose another name, or replace it with --force");
    }
    try (PalisadeClient client = Connection.open(options)) {
      String endpoint = from == null ? leader(client) : from;
      try (SnapshotReader snapshot = client.nodes().saveSnapshot(endpoint, from != null)) {
        showBackup("saved", file, write(snapshot, file, key), null);
      }
    }
  }

  private BackupHeader write(SnapshotReader snapshot, Path file, @Nullable BackupKey key)
      throws IOException {
    BackupHeader header =
        new BackupHeader(
            snapshot.clusterId(),
            snapshot.node(),
            snapshot.created().toEpochMilli(),
            SnapshotManifest.decode(snapshot.manifest().asReadOnlyByteBuffer()));
    try (BackupWriter writer = BackupWriter.begin(file, header, key)) {
      long written = 0;
      for (var next = snapshot.next(); next.isPresent(); next = snapshot.next()) {
        written += next.get().remaining();
        writer.write(next.get());
        showProgress(written);
      }
      writer.finish();
    }
    return header;
  }

  private long shownBytes;

  private void showProgress(long bytes) {
    if (bytes - shownBytes >= 64 * MEBIBYTE) {
      shownBytes = bytes;
      options.progress(bytes / MEBIBYTE + " MiB …");
    }
  }

  private String leader(PalisadeClient client) {
    List<NodeView> views = NodeView.ask(client, options.endpoints());
    return NodeView.leader(views)
        .map(NodeView::endpoint)
        .orElseThrow(
            () ->
                new CommandFailed(
                    ExitCode.NO_QUORUM,
                    NodeView.wrongPorts(views)
                        .orElse(
                            "no leader among "
                                + String.join(",", options.endpoints())
                                + "; use --from HOST:PORT to save the state of one node")));
  }

  @Command(
      name = "to-etcd",
      description = {
        "Write a snapshot file that etcd restores.",
        "",
        "It has the keys, their history, leases, users and roles of the running cluster, or of --data or --backup. The command lists what cannot go along. To lose no write, stop all nodes and use --data. It works on a copy of the state next to FILE."
      })
  void toEtcd(@Mixin ToEtcd export, @Mixin KeyFile keyFile) throws IOException {
    export.run(
        options,
        keyFile.read(options),
        file -> {
          try (PalisadeClient client = Connection.open(options);
              SnapshotReader snapshot = client.nodes().saveSnapshot(leader(client), false)) {
            write(snapshot, file, null);
          }
        });
  }

  @Command(
      name = "position",
      description = {
        "Print how far the log of a stopped node goes, for 'snapshot to-etcd --positions'.",
        "",
        "The result is NODE:INDEX@TERM:CHECKSUM. The command works on a copy of the log in $TMPDIR."
      })
  void position(
      @Option(
              names = "--data",
              required = true,
              paramLabel = "FOLDER",
              description = "The node's folder.")
          String data)
      throws IOException {
    try (Scratch scratch = new Scratch(options)) {
      String position =
          new FinalState(options.environment().path(data), scratch.resolve("log")).position();
      options.show(() -> Json.object().put("position", position), () -> position + "\n");
    }
  }

  @Command(
      name = "list",
      description = "Show which moments the archive of a continuous backup can restore.")
  void list(
      @Parameters(paramLabel = "ARCHIVE", description = "A folder, or s3://BUCKET/PREFIX.")
          String name,
      @Mixin KeyFile keyFile,
      @Mixin BucketOptions bucket)
      throws IOException {
    try (NamedArchive archive = new NamedArchive(options, name, keyFile, bucket)) {
      archive.list();
    }
  }

  @Command(
      name = "from-etcd",
      description = {
        "Save the data of a running etcd as a backup.",
        "",
        "It converts etcd's snapshot: keys with their history and revisions, leases, users and roles. It lists what exceeds Palisade's limits. If authentication is enabled, it needs a user with the role root."
      })
  void fromEtcd(@Mixin EtcdMove move, @Mixin KeyFile keyFile) throws IOException {
    move.run(options, keyFile.read(options));
  }

  @Command(
      name = "verify",
      description = {
        "Check every byte of a backup, without a cluster.",
        "",
        "With --deep it also unpacks the state next to the file and recomputes its hash from every"
            + " row. It then shows the content hash, which excludes the members: a node has the"
            + " same one after 'snapshot restore'. Exits with 1 if anything is damaged.",
        "",
        "It converts a snapshot file of etcd in $TMPDIR, and lists what exceeds the limits."
      })
  void verify(
      @Parameters(
              paramLabel = "FILE",
              description = "The backup, or the folder or bucket of an archive.")
          String name,
      @Option(names = "--deep", description = "Recompute the hash of the state.") boolean deep,
      @Mixin KeyFile keyFile,
      @Mixin BucketOptions bucket)
      throws IOException {
    EtcdFile.refuseDataFolder(options.environment().path(name));
    if (NamedArchive.isOne(options, name)) {
      try (NamedArchive archive = new NamedArchive(options, name, keyFile, bucket)) {
        archive.verify(deep);
      }
      return;
    }
    Path file = options.environment().path(name);
    if (EtcdFile.isOne(file, keyFile)) {
      try (EtcdFile etcd = new EtcdFile(file, options)) {
        EtcdFile.Report report = etcd.verify(deep);
        options.show(report::json, report::text);
      }
      return;
    }
    try (BackupFile backup = BackupFile.open(file, keyFile.read(options))) {
      List<String> defects = backup.verify();
      if (!defects.isEmpty()) {
        throw new CommandFailed(
            ExitCode.ERROR, file + " is damaged: " + String.join("; ", defects));
      }
      if (deep) {
        String contentHash = NewNode.verifyDeeply(file, backup).contentHash();
        showBackup("verified, state hash matches:", file, backup.header(), contentHash);
      } else {
        showBackup("verified:", file, backup.header(), null);
      }
    }
  }

  @Command(
      name = "rehearse",
      description = {
        "Restore the continuous backup as a test, and compare it with the running cluster.",
        "",
        "It notes the cluster's last entry and state hash, waits until the archive has that entry,"
            + " restores it in $TMPDIR, and recomputes the hash from every row. It changes neither"
            + " the cluster nor the archive. Exits with 1 if the hashes differ, or it meets damage."
      })
  void rehearse(
      @Mixin RehearseCommand rehearsal, @Mixin KeyFile keyFile, @Mixin BucketOptions bucket)
      throws IOException, InterruptedException {
    rehearsal.run(options, keyFile, bucket);
  }

  @Command(
      name = "restore",
      description = {
        "Create the folder of one node of a new cluster from a backup.",
        "",
        "Run it once for each node of the new cluster, with the same FILE, --cluster-id and"
            + " --members, before you start any of them. The new cluster has the keys and the"
            + " history of the backup. It refuses tokens and sessions of the old cluster, and its"
            + " revisions and fencing tokens start above all that the old one can have issued"
            + " since. The folder must be empty or not exist.",
        "",
        "FILE may be a snapshot file of etcd 3.4 to 3.7."
      })
  void restore(
      @Parameters(
              paramLabel = "FILE",
              description = "The backup, or the folder or bucket of an archive.")
          String name,
      @Option(
              names = "--data",
              required = true,
              paramLabel = "FOLDER",
              description = "The node's new folder, as for 'palisade server'.")
          String data,
      @Option(
              names = "--node-id",
              required = true,
              paramLabel = "ID",
              description = "The node's id, one of those in --members.")
          int nodeId,
      @Option(
              names = "--cluster-id",
              required = true,
              paramLabel = "ID",
              description = "The new cluster's id; it must differ from the old one.")
          long clusterId,
      @Option(
              names = "--members",
              required = true,
              paramLabel = "MEMBERS",
              description = "As for 'palisade server': ID=PEER_HOST:PORT,CLIENT_HOST:PORT;…")
          String members,
      @Mixin PastOptions past,
      @Mixin KeepRevisions revisions,
      @Mixin KeyFile keyFile,
      @Mixin BucketOptions bucket)
      throws IOException {
    Path folder = options.environment().path(data);
    EtcdFile.refuseDataFolder(options.environment().path(name));
    NewCluster cluster = new NewCluster(clusterId, nodeId, members, revisions.continuation());
    revisions.warn(options);
    Restored restored =
        NamedArchive.isOne(options, name)
            ? fromArchive(name, keyFile, bucket, past, cluster.node(), folder)
            : fromFile(fileOf(name, past), keyFile, revisions, cluster, folder);
    boolean keepsRevisions = NewNode.jumpOf(folder) == null;
    StateSummary state = restored.state();
    warnOfClock(state.lastHlc());
    String fate = cluster.fate(folder);
    cluster.warnOfSmallJump(folder, options);
    options.show(
        () ->
            restored
                .source()
                .put("content_hash", state.contentHash())
                .put("folder", folder.toString())
                .put("new_cluster_id", clusterId)
                .put("node", nodeId)
                .put("keeps_revisions", keepsRevisions),
        () ->
            "restored revision %d (content hash %s) into %s%n"
                    .formatted(state.revision(), state.contentHash(), folder)
                + fate
                + "\n"
                + NewCluster.startAsEtcd(folder)
                + "when all nodes are restored, start it with:%n  ".formatted()
                + cluster.startLine(folder)
                + "\n");
  }

  private record Restored(StateSummary state, Json source) {}

  private Path fileOf(String name, PastOptions past) {
    if (past.point().isPresent()) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--at-time and --at-revision need an archive, and " + name + " is no folder or bucket");
    }
    return options.environment().path(name);
  }

  private Restored fromFile(
      Path file, KeyFile keyFile, KeepRevisions revisions, NewCluster cluster, Path folder)
      throws IOException {
    if (EtcdFile.isOne(file, keyFile)) {
      return fromEtcdFile(file, revisions, cluster, folder);
    }
    try (BackupFile backup = BackupFile.open(file, keyFile.read(options))) {
      requireAnotherId(backup.header().clusterId(), cluster.node());
      NewNode.Source source =
          empty -> {
            StateSummary found = backup.into(empty);
            if (LiveCopy.needsJump(backup.header(), empty)) {
              revisions.requireJump();
            }
            return found;
          };
      return new Restored(cluster.node().restoreFrom(source, folder), json(backup.header()));
    }
  }

  private Restored fromEtcdFile(Path file, KeepRevisions revisions, NewCluster cluster, Path folder)
      throws IOException {
    try (EtcdFile etcd = new EtcdFile(file, options)) {
      if (etcd.needsJump()) {
        revisions.requireJump();
      }
      StateSummary state = cluster.node().restoreFrom(etcd::fill, folder);
      return new Restored(
          state, Json.object().put("format", "etcd").put("revision", state.revision()));
    }
  }

  private Restored fromArchive(
      String name,
      KeyFile keyFile,
      BucketOptions bucket,
      PastOptions past,
      NewNode node,
      Path folder)
      throws IOException {
    Optional<String> sameMoment = past.repeatableOption();
    if (sameMoment.isPresent()) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "a time ago would restore another state on each node; give every node "
              + sameMoment.get());
    }
    try (NamedArchive archive = new NamedArchive(options, name, keyFile, bucket)) {
      if (past.point().isEmpty()) { // The newest moment may change between two nodes.
        throw new CommandFailed(
            ExitCode.USAGE,
            "give every node the same --at-time or --at-revision; " + archive.reach());
      }
      StateSummary state =
          node.restoreFrom(
              empty -> {
                StateSummary found = archive.restore(past.point().orElseThrow(), empty);
                requireAnotherId(archive.clusterId(), node);
                return found;
              },
              folder);
      return new Restored(
          state,
          Json.object()
              .put("cluster_id", archive.clusterId())
              .put("revision", state.revision())
              .put("time", HlcText.show(state.lastHlc())));
    }
  }

  private static void requireAnotherId(long oldId, NewNode node) {
    if (oldId == node.clusterId()) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--cluster-id "
              + oldId
              + " is the id of the old cluster; choose another one, so that nodes of the two"
              + " never talk to each other");
    }
  }

  /** The first tokens of the new cluster depend on its clocks. */
  private void warnOfClock(long lastHlc) {
    long behindMillis = (lastHlc >>> 16) - System.currentTimeMillis();
    if (behindMillis > 0) {
      options
          .environment()
          .err()
          .printf(
              "warning: the backup ends at %s, but this machine's clock is %,d ms behind that;"
                  + " correct the clocks of all nodes before you start the first one%n",
              HlcText.show(lastHlc), behindMillis);
    }
  }

  /**
   * @param contentHash null if it was not computed
   */
  private void showBackup(
      String done, Path file, BackupHeader header, @Nullable String contentHash) {
    SnapshotManifest manifest = header.manifest();
    String content = contentHash == null ? "" : ", content hash " + contentHash;
    options.show(
        () -> {
          Json json = json(header).put("file", file.toString());
          return contentHash == null ? json : json.put("content_hash", contentHash);
        },
        () ->
            "%s %s: revision %d, entry %s, state hash %s%s, %,d bytes; of cluster %d, node %d, %s%n"
                .formatted(
                    done,
                    file,
                    manifest.state().revision(),
                    manifest.snapshot().lastIncluded(),
                    manifest.state().hash(),
                    content,
                    manifest.totalBytes(),
                    header.clusterId(),
                    header.node(),
                    HlcText.show(header.createdMillis() << 16)));
  }

  private static Json json(BackupHeader header) {
    SnapshotManifest manifest = header.manifest();
    return Json.object()
        .put("cluster_id", header.clusterId())
        .put("from_node", header.node())
        .put("created", HlcText.show(header.createdMillis() << 16))
        .put("revision", manifest.state().revision())
        .put("index", manifest.snapshot().lastIncluded().index())
        .put("term", manifest.snapshot().lastIncluded().term())
        .put("state_hash", manifest.state().hash())
        .put("time", HlcText.show(manifest.state().hlc()))
        .put("bytes", manifest.totalBytes())
        .put("parts", manifest.parts().size());
  }
}
