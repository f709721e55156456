package dev.palisade.cli.nodes;

import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.Surroundings;
import java.util.List;
import java.util.Locale;

/** Shows which members each node reaches, and how busy its machine is. */
public record SurroundingsView(List<NodeStatus> nodes) {
  /** Of the nodes that say it. */
  public static SurroundingsView of(List<NodeView> views) {
    return new SurroundingsView(
        NodeView.statuses(views)
            .filter(status -> status.surroundings().electionTimeoutMillis() > 0)
            .toList());
  }

  /** One row for each node. */
  public Table table() {
    Table table = new Table("NODE", "PROCESSOR WAIT", "ELECTION TIMEOUT", "PROBES");
    for (NodeStatus node : nodes) {
      Surroundings around = node.surroundings();
      table.row(
          "n" + node.node(),
          String.format(Locale.ROOT, "%.1f ms", around.processorWaitMicros() / 1e3),
          around.electionTimeoutMillis() + " ms",
          probes(around.members()));
    }
    return table;
  }

  /** One object for each node. */
  public List<Json> json() {
    return nodes.stream().map(SurroundingsView::json).toList();
  }

  private static Json json(NodeStatus node) {
    Surroundings around = node.surroundings();
    return Json.object()
        .put("node", node.node())
        .put("processor_wait_micros", around.processorWaitMicros())
        .put("election_timeout_millis", around.electionTimeoutMillis())
        .put("probed", around.members().stream().map(SurroundingsView::json).toList());
  }

  private static Json json(Surroundings.Probed member) {
    return Json.object()
        .put("node", member.node())
        .put("state", member.state())
        .put("through", member.through() == 0 ? null : member.through());
  }

  private static String probes(List<Surroundings.Probed> members) {
    List<String> unusual =
        members.stream()
            .filter(each -> each.through() != 0 || !each.state().equals("alive"))
            .map(
                each ->
                    "n"
                        + each.node()
                        + " is "
                        + (each.state().equals("alive")
                            ? "reachable only through n" + each.through()
                            : each.state()))
            .toList();
    return members.isEmpty() ? "-" : unusual.isEmpty() ? "all answer" : String.join(", ", unusual);
  }
}
