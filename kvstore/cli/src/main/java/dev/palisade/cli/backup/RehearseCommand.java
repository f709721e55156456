package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.DurationText;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.Json;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.StateHash;
import dev.palisade.kv.backup.rehearsal.Reference;
import dev.palisade.kv.state.StateSummary;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Does on this machine what a leader does each day: it restores the archive, and compares. */
final class RehearseCommand {
  private static final Duration POLL = Duration.ofMillis(500);

  @Parameters(paramLabel = "ARCHIVE", description = "A folder, or s3://BUCKET/PREFIX.")
  private String name = "";

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "How long to wait for the archive to get the cluster's last entry. Default: 90s.")
  private Duration patience = Duration.ofSeconds(90);

  void run(GlobalOptions options, KeyFile keyFile, BucketOptions bucket)
      throws IOException, InterruptedException {
    try (NamedArchive archive = new NamedArchive(options, name, keyFile, bucket)) {
      long baseBytes = archive.newestBaseBytes();
      Reference reference = askCluster(options, archive.clusterId());
      options.progress("waiting for the archive to get entry " + reference.index() + " …");
      await(archive, reference.index());
      long began = System.nanoTime();
      StateSummary state = archive.tryRestore(reference.index());
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
      Optional<String> mismatch = reference.mismatch(state.stateHash());
      if (mismatch.isPresent()) {
        throw new CommandFailed(
            ExitCode.ERROR, mismatch.get() + "; if this is its archive, use 'snapshot save' now");
      }
      options.show(
          () ->
              Json.object()
                  .put("index", reference.index())
                  .put("revision", state.revision())
                  .put("state_hash", state.stateHash())
                  .put("snapshot_bytes", baseBytes)
                  .put("took_millis", millis),
          () ->
              "restored revision %d (entry %d) in %,.1f s; its state hash %s equals the cluster's%n"
                  .formatted(state.revision(), reference.index(), millis / 1e3, state.stateHash()));
    }
  }

  private static Reference askCluster(GlobalOptions options, long clusterId) {
    try (PalisadeClient client = Connection.open(options)) {
      List<NodeView> views = NodeView.ask(client, options.endpoints());
      // Any node's state is one of the cluster, and the endpoints need not include the leader.
      NodeView node =
          NodeView.leader(views)
              .or(
                  () ->
                      views.stream()
                          .filter(
                              view ->
                                  view.status().filter(status -> status.leader() != 0).isPresent())
                          .findFirst())
              .orElseThrow(
                  () ->
                      new CommandFailed(
                          ExitCode.NO_QUORUM,
                          NodeView.wrongPorts(views)
                              .orElse(
                                  "no leader is known at "
                                      + String.join(",", options.endpoints())
                                      + "; 'snapshot verify --deep' needs no cluster")));
      NodeStatus status = node.status().orElseThrow();
      if (status.clusterId() != clusterId) {
        throw new CommandFailed(
            ExitCode.ERROR,
            "the archive is of cluster %d, and %s of cluster %d; name the target of its backup-to"
                .formatted(clusterId, node.endpoint(), status.clusterId()));
      }
      StateHash live = client.nodes().stateHash(node.endpoint(), status.commitIndex());
      return new Reference(
          live.appliedIndex(), HexFormat.of().formatHex(live.hash().toByteArray()));
    }
  }

  private void await(NamedArchive archive, long index) throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (!archive.hasReceived(index)) {
      if (Duration.ofNanos(System.nanoTime() - began).compareTo(patience) >= 0) {
        throw new CommandFailed(
            ExitCode.ERROR,
            "the archive did not get entry %d within %,d s; see 'palisade health', or raise --wait; %s"
                .formatted(index, patience.toSeconds(), archive.reach()));
      }
      Thread.sleep(POLL);
    }
  }
}
