package dev.palisade.cli.nodes;

import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.RawText;
import dev.palisade.client.Hlc;
import dev.palisade.client.NodeStatus;
import dev.palisade.kv.health.ClusterStatus;
import dev.palisade.kv.health.Warnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Shows how far the continuous backup reaches, and which nodes cannot continue it. */
public record BackupView(List<NodeStatus> nodes) {
  public static BackupView of(List<NodeView> views) {
    return new BackupView(NodeView.statuses(views).toList());
  }

  /** A paragraph; empty if no node has a target. */
  public String text() {
    return source().map(this::text).orElse("");
  }

  private String text(NodeStatus source) {
    NodeStatus.Backup backup = source.backup().orElseThrow();
    List<String> lines = new ArrayList<>();
    lines.add(
        "backup: "
            + backup
                .restorable()
                .map(
                    hlc ->
                        "restorable up to %s, %,d s ago"
                            .formatted(show(hlc), backup.age().toSeconds()))
                .orElse("no restorable moment is known yet"));
    source
        .backupChecks()
        .restorableFrom()
        .ifPresent(hlc -> lines.add("restorable: every moment since " + show(hlc)));
    if (repairs() > 0) {
      lines.add("repairs: %,d since the nodes started".formatted(repairs()));
    }
    source.rehearsal().ifPresent(rehearsal -> lines.add("rehearsal: " + text(rehearsal)));
    warnings().ofBackup().forEach(each -> lines.add("warning: " + RawText.printable(each)));
    return "\n" + String.join("\n", lines) + "\n";
  }

  private static String text(NodeStatus.Rehearsal last) {
    return last.index() == 0
        ? "none has succeeded yet"
        : "last succeeded %,d s ago, at entry %d, and took %,.1f s"
            .formatted(last.age().toSeconds(), last.index(), last.took().toMillis() / 1e3);
  }

  /** Null if no node has a target. */
  public @Nullable Json json() {
    return source().map(this::json).orElse(null);
  }

  private Json json(NodeStatus source) {
    NodeStatus.Backup backup = source.backup().orElseThrow();
    return Json.object()
        .put("restorable_until", backup.restorable().map(BackupView::show).orElse(null))
        .put("age_millis", backup.age().toMillis())
        .put("problems", warnings().ofBackup())
        .put(
            "restorable_from",
            source.backupChecks().restorableFrom().map(BackupView::show).orElse(null))
        .put("repairs", repairs())
        .put(
            "rehearsal",
            source.rehearsal().filter(last -> last.index() > 0).map(BackupView::json).orElse(null));
  }

  private static Json json(NodeStatus.Rehearsal last) {
    return Json.object()
        .put("index", last.index())
        .put("age_millis", last.age().toMillis())
        .put("took_millis", last.took().toMillis());
  }

  private static String show(Hlc hlc) {
    return HlcText.show(hlc.bits());
  }

  private Optional<NodeStatus> source() {
    return warnings()
        .backupSource()
        .flatMap(
            source -> nodes.stream().filter(node -> node.message().equals(source)).findFirst());
  }

  private long repairs() {
    return nodes.stream().mapToLong(node -> node.backupChecks().repairs()).sum();
  }

  private Warnings warnings() {
    return new Warnings(
        new ClusterStatus(nodes.stream().map(NodeStatus::message).toList(), List.of()));
  }
}
