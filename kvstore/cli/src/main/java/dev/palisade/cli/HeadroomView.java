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

/** How much of what the nodes need is used. */
record HeadroomView(List<NodeStatus> nodes) {
  private static final List<String> RESOURCES =
      List.of("cpu", "disk", "log", "apply", "memory", "quota");

  static HeadroomView of(List<NodeView> views) {
    return new HeadroomView(NodeView.statuses(views).toList());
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
