package dev.palisade.cli;

import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.Headroom;
import dev.palisade.client.Headroom.Saturation;
import dev.palisade.client.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** How much of what the nodes need is used, and whether one node less would be enough. */
record HeadroomView(List<NodeStatus> nodes) {
  private static final List<String> RESOURCES =
      List.of("cpu", "disk", "log", "apply", "memory", "quota");

  static HeadroomView of(List<NodeView> views) {
    return new HeadroomView(views.stream().flatMap(view -> view.status().stream()).toList());
  }

  /** The warning that the load is too high for one node less; empty if it is not. */
  Optional<String> warning() {
    List<NodeStatus.Member> members =
        nodes.stream().max(Comparator.comparing(NodeStatus::leads)).stream()
            .flatMap(node -> node.members().stream())
            .filter(NodeStatus.Member::voter)
            .toList();
    List<OneNodeLess.Load> loads =
        nodes.stream()
            .filter(node -> members.stream().anyMatch(voter -> voter.node() == node.node()))
            .map(HeadroomView::load)
            .toList();
    return OneNodeLess.warning(members.size(), loads);
  }

  /** The warnings of limits that are nearly reached. */
  List<String> limitWarnings() {
    return LimitWarnings.of(
        nodes.stream()
            .map(node -> new LimitWarnings.Node(node.node(), node.headroom(), node.limits()))
            .toList());
  }

  private static OneNodeLess.Load load(NodeStatus node) {
    Headroom headroom = node.headroom();
    return new OneNodeLess.Load(
        node.node(),
        headroom.used("cpu"),
        Math.max(headroom.used("log"), headroom.used("apply")),
        headroom.serving());
  }

  /** One row for each node. */
  Table table() {
    Table table = new Table("NODE", "CPU", "DISK", "LOG", "APPLY", "MEMORY", "QUOTA", "FULL IN");
    for (NodeStatus node : nodes) {
      Headroom headroom = node.headroom();
      List<Object> row = new ArrayList<>();
      row.add("n" + node.node());
      RESOURCES.forEach(
          resource ->
              row.add(
                  headroom.saturations().isEmpty()
                      ? "-"
                      : String.format(Locale.ROOT, "%.2f", headroom.used(resource))));
      row.add(fullIn(headroom));
      table.row(row.toArray());
    }
    return table;
  }

  /** The first resource that will be full. */
  private static String fullIn(Headroom headroom) {
    return headroom.saturations().stream()
        .filter(each -> each.fullInSeconds() >= 0)
        .min(Comparator.comparingLong(Saturation::fullInSeconds))
        .map(each -> each.resource() + ": " + text(Duration.ofSeconds(each.fullInSeconds())))
        .orElse("-");
  }

  private static String text(Duration duration) {
    if (duration.toDays() >= 2) {
      return duration.toDays() + " days";
    }
    return duration.toHours() >= 2 ? duration.toHours() + " h" : duration.toMinutes() + " min";
  }

  /** One object for each node. */
  List<Json> json() {
    return nodes.stream().map(HeadroomView::json).toList();
  }

  private static Json json(NodeStatus node) {
    Json json = Json.object().put("node", node.node()).put("serving", node.headroom().serving());
    for (Saturation each : node.headroom().saturations()) {
      json.put(each.resource(), each.used());
      if (each.fullInSeconds() >= 0) {
        json.put(each.resource() + "_full_in_seconds", each.fullInSeconds());
      }
    }
    return json.put(
        "limits",
        node.limits().stream()
            .map(
                each ->
                    Json.object()
                        .put("name", each.name())
                        .put("used", each.used())
                        .put("limit", each.limit()))
            .toList());
  }
}
