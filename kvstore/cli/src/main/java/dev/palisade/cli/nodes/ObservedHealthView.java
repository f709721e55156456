package dev.palisade.cli.nodes;

import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.ObservedHealth;
import dev.palisade.client.ObservedHealth.Failure;
import dev.palisade.client.ObservedHealth.Link;
import dev.palisade.client.ObservedHealth.Node;
import dev.palisade.kv.health.ClusterStatus;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the failure detectors of the nodes observe. All nodes share their reports, so the view of
 * one node is enough: that of the leader, or of the node that hears most others.
 *
 * @param answering the nodes that answered this command
 */
public record ObservedHealthView(ObservedHealth health, Set<Integer> answering) {
  /** From the answers of all nodes. */
  public static ObservedHealthView of(List<NodeView> views) {
    List<Node> nodes = new ArrayList<>();
    List<Link> links = new ArrayList<>();
    ClusterStatus cluster = NodeView.cluster(views);
    for (StatusResponse observer : cluster.observers()) {
      ObservedHealth ofGroup =
          views.stream()
              .flatMap(view -> view.status().stream())
              .filter(status -> status.message().equals(observer))
              .findFirst()
              .orElseThrow()
              .observed();
      nodes.addAll(ofGroup.nodes());
      links.addAll(ofGroup.links());
    }
    List<Failure> failures =
        cluster.failures().stream()
            .map(
                each ->
                    new Failure(
                        each.getKind(),
                        each.getNode(),
                        each.getTo(),
                        each.getSentence(),
                        each.getObserversList(),
                        each.getAgeMillis()))
            .toList();
    return new ObservedHealthView(
        new ObservedHealth(nodes, links, failures),
        views.stream()
            .flatMap(view -> view.status().stream())
            .map(NodeStatus::node)
            .collect(Collectors.toSet()));
  }

  /** One sentence for each failure. */
  public List<String> failures() {
    return health.failures().stream()
        .map(
            failure ->
                "%s (observed by %s, for %.0f s)"
                        .formatted(
                            failure.sentence(),
                            String.join(
                                ", ", failure.observers().stream().map(id -> "n" + id).toList()),
                            failure.ageMillis() / 1e3)
                    + (isOnlyCutOff(failure)
                        ? "\nn%d answers clients: check the network between the nodes"
                            .formatted(failure.node())
                        : ""))
        .toList();
  }

  private boolean isOnlyCutOff(Failure failure) {
    return failure.kind().equals("down") && answering.contains(failure.node());
  }

  /** One row for each node, with a column for each node that observes it. */
  public Table table() {
    TreeSet<Integer> observers = new TreeSet<>();
    TreeSet<Integer> nodes = new TreeSet<>();
    health.nodes().forEach(node -> observers.add(node.node()));
    nodes.addAll(observers);
    health.links().forEach(link -> nodes.add(link.from()));
    List<String> titles = new ArrayList<>(List.of("NODE", "DISK", "APPLY", "LATE", "QUEUE"));
    observers.forEach(observer -> titles.add("OBSERVED BY n" + observer));
    Table table = new Table(titles.toArray(String[]::new));
    for (int node : nodes) {
      List<Object> row = new ArrayList<>();
      row.add("n" + node);
      row.addAll(vitals(node));
      observers.forEach(observer -> row.add(link(node, observer)));
      table.row(row.toArray());
    }
    return table;
  }

  private List<String> vitals(int node) {
    for (Node each : health.nodes()) {
      if (each.node() == node) {
        return List.of(
            millis(each.diskMicros()),
            millis(each.applyMicros()),
            percent(each.latePermille()),
            each.queueEntries() + (each.queueGrowing() ? ", growing" : ""));
      }
    }
    return List.of("-", "-", "-", "-");
  }

  private String link(int from, int to) {
    for (Link link : health.links()) {
      if (link.from() == from && link.to() == to) {
        return String.format(
            Locale.ROOT,
            "phi %.1f, lost %s, %s, clock %+d ms%s",
            link.phi(),
            percent(link.lostPermille()),
            millis(link.roundTripMicros()),
            link.clockOffsetMillis(),
            link.errors() == 0 ? "" : ", " + link.errors() + " errors");
      }
    }
    return "-";
  }

  private static String millis(long micros) {
    return micros == 0 ? "-" : String.format(Locale.ROOT, "%.1f ms", micros / 1e3);
  }

  private static String percent(int permille) {
    return String.format(Locale.ROOT, "%.0f %%", permille / 10.0);
  }

  public List<Json> failuresAsJson() {
    return health.failures().stream().map(ObservedHealthView::json).toList();
  }

  public List<Json> linksAsJson() {
    return health.links().stream().map(ObservedHealthView::json).toList();
  }

  public List<Json> nodesAsJson() {
    return health.nodes().stream().map(ObservedHealthView::json).toList();
  }

  private static Json json(Failure failure) {
    return Json.object()
        .put("kind", failure.kind())
        .put("node", failure.node())
        .put("to", failure.to() == 0 ? null : failure.to())
        .put("sentence", failure.sentence())
        .put("observers", failure.observers())
        .put("age_millis", failure.ageMillis());
  }

  private static Json json(Node node) {
    return Json.object()
        .put("node", node.node())
        .put("disk_micros", node.diskMicros())
        .put("usual_disk_micros", node.usualDiskMicros())
        .put("apply_micros", node.applyMicros())
        .put("usual_apply_micros", node.usualApplyMicros())
        .put("commit_micros", node.commitMicros())
        .put("usual_commit_micros", node.usualCommitMicros())
        .put("late_permille", node.latePermille())
        .put("queue_entries", node.queueEntries())
        .put("queue_growing", node.queueGrowing());
  }

  private static Json json(Link link) {
    return Json.object()
        .put("from", link.from())
        .put("to", link.to())
        .put("phi", link.phi())
        .put("silent_millis", link.silentMillis())
        .put("lost_permille", link.lostPermille())
        .put("late_permille", link.latePermille())
        .put("round_trip_micros", link.roundTripMicros())
        .put("clock_offset_millis", link.clockOffsetMillis())
        .put("clock_error_millis", link.clockErrorMillis())
        .put("clock_drift_ppm", link.clockDriftPpm())
        .put("replication_micros", link.replicationMicros())
        .put("errors", link.errors());
  }
}
