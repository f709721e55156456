package dev.palisade.cli.backup;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.Lifetime;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.output.Json;
import dev.palisade.kv.backup.recovery.ClusterConversion;
import dev.palisade.kv.backup.recovery.ClusterConversion.Converted;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Converts the data folders of a cluster from state format 2. */
@Command(
    name = "convert",
    description = {
      "Convert the data folders of a stopped cluster from state format 2.",
      "",
      "Stop all nodes, and run it once for the whole cluster, with the folders of at least a"
          + " majority of the voters. It reads them without changing them, and creates"
          + " NEW_FOLDER/node-ID/data for every member. Start each node on its new folder, with its"
          + " other settings as before. Keys, history, fences, tokens and sessions continue."
    })
public final class ConvertCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Parameters(
      paramLabel = "FOLDER",
      arity = "1..*",
      description = "The data folder of each node, or the one folder of 'palisade cluster up'.")
  private List<String> folders = List.of();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "NEW_FOLDER",
      description = "Where to create the new folders; it must be empty or not exist.")
  private String target = "";

  @Option(
      names = "--members",
      paramLabel = "MEMBERS",
      description =
          "The addresses of all members from now on, as for 'palisade server'. Default: those"
              + " that the data names.")
  private @Nullable String members;

  public ConvertCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException {
    List<Path> named = folders.stream().map(options.environment()::path).toList();
    Path to = options.environment().path(target);
    Optional<LocalCluster> local =
        named.size() == 1 ? LocalCluster.find(named.getFirst(), Lifetime.TIED) : Optional.empty();
    String addresses = members != null ? members : local.map(ConvertCommand::members).orElse(null);
    Converted converted =
        ClusterConversion.convert(
            local.isPresent() ? local.get().dataFolders() : named,
            to,
            addresses == null ? null : NewCluster.membership(addresses));
    if (local.isPresent()) {
      local.get().copyRecordTo(to);
    }
    String next =
        local.isPresent()
            ? "start it with:%n  palisade cluster up --dir %s%n".formatted(to)
            : "give each node its new folder as --data, and never start one on its old folder again"
                + "\n";
    options.show(() -> json(converted), () -> text(converted) + next);
    return ExitCode.OK;
  }

  private static String members(LocalCluster cluster) {
    List<String> all = new ArrayList<>();
    for (ClusterFile.Node node : cluster.file().there()) {
      all.add(node.number() + "=" + node.peerEndpoint() + "," + node.clientEndpoint());
    }
    return String.join(";", all);
  }

  private static Json json(Converted converted) {
    List<Json> nodes = new ArrayList<>();
    converted
        .folders()
        .forEach(
            (node, folder) ->
                nodes.add(
                    Json.object().put("node", node.value()).put("folder", folder.toString())));
    return Json.object()
        .put("cluster_id", converted.clusterId())
        .put("from_node", converted.from().value())
        .put("replayed_entries", converted.replayed())
        .put("revision", converted.revision())
        .put("nodes", nodes);
  }

  private static String text(Converted converted) {
    StringBuilder text =
        new StringBuilder(
            "converted cluster %d at revision %d (data of node %d, %d entries of the log replayed)%n"
                .formatted(
                    converted.clusterId(),
                    converted.revision(),
                    converted.from().value(),
                    converted.replayed()));
    converted
        .folders()
        .forEach((node, folder) -> text.append("  node %d: %s%n".formatted(node.value(), folder)));
    return text.toString();
  }
}
