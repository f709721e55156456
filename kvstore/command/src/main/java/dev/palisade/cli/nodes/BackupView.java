package dev.palisade.cli.nodes;

import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.RawText;
import dev.palisade.client.Hlc;
import dev.palisade.client.NodeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Shows how far the continuous backup reaches, and which nodes cannot continue it. */
public record BackupView(List<NodeStatus> nodes) {
  public static BackupView of(List<NodeView> views) {
    return new BackupView(views.stream().flatMap(view -> view.status().stream()).toList());
  }

  /** A paragraph; empty if no node has a target. */
  public String text() {
    return newest()
        .map(
            backup ->
                "\nbackup: "
                    + backup
                        .restorable()
                        .map(
                            hlc ->
                                "restorable up to %s, %,d s ago"
                                    .formatted(HlcText.show(hlc.bits()), backup.age().toSeconds()))
                        .orElse("no restorable moment is known yet")
                    + problems().stream()
                        .map(each -> "\nwarning: " + RawText.printable(each))
                        .collect(Collectors.joining())
                    + "\n")
        .orElse("");
  }

  /** Null if no node has a target. */
  public @Nullable Json json() {
    return newest()
        .map(
            backup ->
                Json.object()
                    .put(
                        "restorable_until",
                        backup.restorable().map(hlc -> HlcText.show(hlc.bits())).orElse(null))
                    .put("age_millis", backup.age().toMillis())
                    .put("problems", problems()))
        .orElse(null);
  }

  private Optional<NodeStatus.Backup> newest() {
    return nodes.stream()
        .flatMap(node -> node.backup().stream())
        .max(Comparator.comparingLong(backup -> backup.restorable().map(Hlc::bits).orElse(0L)));
  }

  private List<String> problems() {
    List<String> problems = new ArrayList<>();
    for (NodeStatus node : nodes) {
      String problem = node.backup().map(NodeStatus.Backup::problem).orElse("it has no backup-to");
      if (!problem.isEmpty()) {
        problems.add("n" + node.node() + " cannot continue the backup: " + problem);
      }
    }
    return problems;
  }
}
