package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.kv.backup.recovery.DisasterRecovery;
import dev.palisade.raft.EntryId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts a new cluster from the data of one remaining node. */
@Command(
    name = "recover",
    description = {
      "Start a new cluster from the data of one remaining node. The last resort.",
      "",
      "Use this if a majority of the nodes is lost permanently and no backup is newer than the"
          + " remaining node. It reads the node's data without changing it, and creates a new"
          + " folder for a new cluster of one node. Then add others, with empty folders, with"
          + " 'palisade member add'.",
      "",
      "A member of 'palisade etcd' can do the same within its own folder: stop all members, and start it once with --force-new-cluster. Then add others with 'etcdctl member add'.",
      "",
      "WARNING. Acknowledged writes that never reached this node are lost without a trace, so keys"
          + " may return to older values. Writes that reached this node but were never acknowledged"
          + " take effect. Never start a node of the old cluster again. The new cluster refuses"
          + " tokens and sessions of the old one, and its revisions and fencing tokens start above"
          + " all that the old one can have issued."
    })
public final class RecoverCommand implements Callable<Integer> {
  private static final String PHRASE = "force new cluster";

  private final GlobalOptions options;

  @Option(
      names = "--force-new-cluster",
      required = true,
      description = "Required, because this is dangerous.")
  private boolean force;

  @Option(
      names = "--data",
      required = true,
      paramLabel = "FOLDER",
      description = "The folder of the remaining node, which must be stopped.")
  private String data = "";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "FOLDER",
      description = "The new node's folder, which must be empty or not exist.")
  private String target = "";

  @Option(
      names = "--node-id",
      required = true,
      paramLabel = "ID",
      description = "The new node's id.")
  private int nodeId;

  @Option(
      names = "--cluster-id",
      required = true,
      paramLabel = "ID",
      description = "The new cluster's id; it must differ from the old one.")
  private long clusterId;

  @Option(
      names = "--members",
      required = true,
      paramLabel = "MEMBER",
      description =
          "The new node alone: ID=PEER_HOST:PORT,CLIENT_HOST:PORT, or for 'palisade etcd' ID=NAME,PEER_URL,CLIENT_URL.")
  private String members = "";

  @Mixin private KeepRevisions revisions = new KeepRevisions();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  public RecoverCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException {
    NewCluster cluster = new NewCluster(clusterId, nodeId, members, revisions.continuation());
    if (cluster.size() != 1) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--members names "
              + cluster.size()
              + " nodes; a recovered cluster starts with one, because empty nodes could outvote it;"
              + " add the others later with 'palisade member add'");
    }
    revisions.warn(options);
    confirm();
    Path from = options.environment().path(data);
    Path to = options.environment().path(target);
    DisasterRecovery.Recovered recovered = DisasterRecovery.recover(from, to, cluster.node());
    String fate = cluster.fate(to);
    cluster.warnOfSmallJump(to, options);
    EntryId applied = recovered.applied();
    options.show(
        () ->
            Json.object()
                .put("folder", to.toString())
                .put("old_cluster_id", recovered.old().clusterId())
                .put("old_node", recovered.old().node().value())
                .put("new_cluster_id", clusterId)
                .put("node", nodeId)
                .put("state_from", recovered.source())
                .put("replayed_entries", recovered.replayed())
                .put("index", applied.index())
                .put("revision", recovered.revision())
                .put("keeps_revisions", revisions.isKept()),
        () ->
            "recovered %s of cluster %d into %s: revision %d, entry %s (state from %s, %d entries of the log replayed)%n"
                    .formatted(
                        recovered.old().node(),
                        recovered.old().clusterId(),
                        to,
                        recovered.revision(),
                        applied,
                        recovered.source(),
                        recovered.replayed())
                + fate
                + "\n"
                + NewCluster.startAsEtcd(to)
                + "a node with names in 'members' keeps its command too; put the new folder in the place of the old one%n"
                    .formatted()
                + "never start a node of the old cluster again; start the new one with:%n  "
                    .formatted()
                + cluster.startLine(to)
                + "\n");
    return ExitCode.OK;
  }

  private void confirm() throws IOException {
    if (yes) {
      return;
    }
    if (!options.environment().isTerminal()) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "acknowledged writes that never reached this node would be lost; read 'palisade recover"
              + " --help', then confirm with --yes");
    }
    options
        .environment()
        .err()
        .println(
            "Acknowledged writes that never reached this node will be lost. Never start a node of"
                + " the old cluster again.");
    if (!options.environment().confirms("Type '" + PHRASE + "' to continue: ", PHRASE)) {
      throw new CommandFailed(ExitCode.USAGE, "not confirmed; nothing was changed");
    }
  }
}
