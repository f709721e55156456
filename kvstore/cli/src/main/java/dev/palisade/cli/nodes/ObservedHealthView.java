package dev.palisade.cli.nodes;

import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.NodeStatus;
import dev.palisade.kv.health.ClusterStatus;
import dev.palisade.proto.kv.Failure;
import dev.palisade.proto.kv.ObservedHealth;
import dev.palisade.proto.kv.ObservedLink;
import dev.palisade.proto.kv.ObservedNode;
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
    ClusterStatus cluster = NodeView.cluster(views);
    ObservedHealth.Builder health = ObservedHealth.newBuilder().addAllFailures(cluster.failures());
    for (StatusResponse observer : cluster.observers()) {
      health.addAllNodes(observer.getObserved().getNodesList());
      health.addAllLinks(observer.getObserved().getLinksList());
    }
    return new ObservedHealthView(
        health.build(), NodeView.statuses(views).map(NodeStatus::node).collect(Collectors.toSet()));
  }

  /** One sentence for each failure. */
  public List<String> failures() {
    return health.getFailuresList().stream()
        .map(
            failure ->
                "%s (observed by %s, for %.0f s)"
                        .formatted(
                            failure.getSentence(),
                            String.join(
                                ", ",
                                failure.getObserversList().stream().map(id -> "n" + id).toList()),
                            failure.getAgeMillis() / 1e3)
                    + (isOnlyCutOff(failure)
                        ? "\nn%d answers clients: check the network between the nodes"
                            .formatted(failure.getNode())
                        : ""))
        .toList();
  }

  private boolean isOnlyCutOff(Failure failure) {
    return failure.getKind().equals("down") && answering.contains(failure.getNode());
  }

  /** One row for each node, with a column for each node that observes it. */
  public Table table() {
    TreeSet<Integer> observers = new TreeSet<>();
    TreeSet<Integer> nodes = new TreeSet<>();
    health.getNodesList().forEach(node -> observers.add(node.getNode()));
    nodes.addAll(observers);
    health.getLinksList().forEach(link -> nodes.add(link.getFrom()));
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
    for (ObservedNode each : health.getNodesList()) {
      if (each.getNode() == node) {
        return List.of(
            millis(each.getDiskMicros()),
            millis(each.getApplyMicros()),
            percent(each.getLatePermille()),
            each.getQueueEntries() + (each.getQueueGrowing() ? ", growing" : ""));
      }
    }
    return List.of("-", "-", "-", "-");
  }

  private String link(int from, int to) {
    for (ObservedLink link : health.getLinksList()) {
      if (link.getFrom() == from && link.getTo() == to) {
        return String.format(
            Locale.ROOT,
            "phi %.1f, lost %s, %s, clock %+d ms%s",
            link.getPhi(),
            percent(link.getLostPermille()),
            millis(link.getRoundTripMicros()),
            link.getClockOffsetMillis(),
            link.getErrors() == 0 ? "" : ", " + link.getErrors() + " errors");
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
    return health.getFailuresList().stream().map(ObservedHealthView::json).toList();
  }

  public List<Json> linksAsJson() {
    return health.getLinksList().stream().map(ObservedHealthView::json).toList();
  }

  public List<Json> nodesAsJson() {
    return health.getNodesList().stream().map(ObservedHealthView::json).toList();
  }

  private static Json json(Failure failure) {
    return Json.object()
        .put("kind", failure.getKind())
        .put("node", failure.getNode())
        .put("to", failure.getTo() == 0 ? null : failure.getTo())
        .put("sentence", failure.getSentence())
        .put("observers", failure.getObserversList())
        .put("age_millis", failure.getAgeMillis());
  }

  private static Json json(ObservedNode node) {
    return Json.object()
        .put("node", node.getNode())
        .put("disk_micros", node.getDiskMicros())
        .put("usual_disk_micros", node.getUsualDiskMicros())
        .put("apply_micros", node.getApplyMicros())
        .put("usual_apply_micros", node.getUsualApplyMicros())
        .put("commit_micros", node.getCommitMicros())
        .put("usual_commit_micros", node.getUsualCommitMicros())
        .put("late_permille", node.getLatePermille())
        .put("queue_entries", node.getQueueEntries())
        .put("queue_growing", node.getQueueGrowing());
  }

  private static Json json(ObservedLink link) {
    return Json.object()
        .put("from", link.getFrom())
        .put("to", link.getTo())
        .put("phi", link.getPhi())
        .put("silent_millis", link.getSilentMillis())
        .put("lost_permille", link.getLostPermille())
        .put("late_permille", link.getLatePermille())
        .put("round_trip_micros", link.getRoundTripMicros())
        .put("clock_offset_millis", link.getClockOffsetMillis())
        .put("clock_error_millis", link.getClockErrorMillis())
        .put("clock_drift_ppm", link.getClockDriftPpm())
        .put("replication_micros", link.getReplicationMicros())
        .put("errors", link.getErrors());
  }
}
