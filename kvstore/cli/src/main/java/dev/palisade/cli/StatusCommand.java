package dev.palisade.cli;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.nodes.ObservedHealthView;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.NodeStatus;
import dev.palisade.kv.health.Warnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Asks every node for its status. */
@Command(
    name = "status",
    description = {
      "Show role, term, log positions, revision and time of every node.",
      "",
      "LAG is the number of committed entries that the node has not applied yet. Exits with 5 if"
          + " there is no leader or a node is not reachable. A last line names other failures that"
          + " the nodes observe, or warns that one node less would not hold the current load;"
          + " 'palisade health' shows the figures."
    })
final class StatusCommand implements Callable<Integer> {
  private final GlobalOptions options;

  StatusCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    List<NodeView> views =
        Connection.call(options, client -> NodeView.ask(client, options.endpoints()));
    return report(options, views);
  }

  /** Shows the nodes and returns the exit code. */
  static int report(GlobalOptions options, List<NodeView> views) {
    Optional<String> problem = NodeView.problem(views);
    ObservedHealthView observed = ObservedHealthView.of(views);
    options.show(() -> json(views, problem, observed), () -> table(views).toString());
    observed.failures().forEach(options::note);
    new Warnings(NodeView.cluster(views)).ofOneNodeLess().ifPresent(options::note);
    if (problem.isEmpty()) {
      return ExitCode.OK;
    }
    throw new CommandFailed(ExitCode.UNHEALTHY, problem.get());
  }

  private static Table table(List<NodeView> views) {
    Table table =
        new Table(
            "NODE",
            "ENDPOINT",
            "ROLE",
            "TERM",
            "COMMIT",
            "APPLIED",
            "LAG",
            "REVISION",
            "HLC",
            "NAME");
    for (NodeView view : views) {
      if (view.status().isEmpty()) {
        table.row("-", view.endpoint(), view.problem(), "-", "-", "-", "-", "-", "-", "");
        continue;
      }
      NodeStatus status = view.status().get();
      table.row(
          status.node(),
          view.endpoint(),
          status.role() + (status.repairing() ? ", repairing" : ""),
          status.term(),
          status.commitIndex(),
          status.appliedIndex(),
          lag(views, status),
          status.revision(),
          HlcText.show(status.hlc().bits()),
          status.nameOf(status.node()).orElse(""));
    }
    return table.withoutEmptyLastColumn();
  }

  private static Json json(
      List<NodeView> views, Optional<String> problem, ObservedHealthView observed) {
    List<Json> nodes = new ArrayList<>();
    for (NodeView view : views) {
      Json node = Json.object().put("endpoint", view.endpoint());
      nodes.add(node.put("reachable", view.status().isPresent()));
      if (view.status().isEmpty()) {
        node.put("problem", view.problem());
        continue;
      }
      NodeStatus status = view.status().get();
      node.put("node", status.node())
          .put("role", status.role())
          .put("term", status.term())
          .put("leader", status.leader())
          .put("last_index", status.lastIndex())
          .put("durable_index", status.durableIndex())
          .put("commit_index", status.commitIndex())
          .put("applied_index", status.appliedIndex())
          .put("lag", lag(views, status))
          .put("revision", status.revision())
          .put("repairing", status.repairing())
          .put("compared", status.compared().map(StatusCommand::compared).orElse(null))
          .put("hlc", Long.toUnsignedString(status.hlc().bits()))
          .put("time", HlcText.show(status.hlc().bits()))
          .put("version", status.version())
          .put("feature_level", status.featureLevel())
          .put("supported_feature_level", status.supportedFeatureLevel())
          .put("uptime_millis", status.uptime().toMillis());
      status.nameOf(status.node()).ifPresent(name -> node.put("name", name));
    }
    return Json.object()
        .put("healthy", problem.isEmpty())
        .put("problem", problem.orElse(null))
        .put("nodes", nodes)
        .put("failures", observed.failuresAsJson())
        .put("warning", new Warnings(NodeView.cluster(views)).ofOneNodeLess().orElse(null));
  }

  private static Json compared(NodeStatus.ComparedStates states) {
    return Json.object()
        .put("index", states.index())
        .put("equal", states.equal())
        .put("different", states.different())
        .put("unknown", states.unknown());
  }

  /** Committed entries, as far as any node knows, that this one has not applied. */
  private static long lag(List<NodeView> views, NodeStatus status) {
    long committed = NodeView.commitIndex(views);
    return Math.max(0, committed - status.appliedIndex());
  }
}
