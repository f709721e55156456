package dev.palisade.kv.health;

import dev.palisade.proto.kv.LimitUse;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Warns of limits before they are reached. */
final class LimitWarnings {
  /** One principal gets four fifths of a shared limit, so the warning must come before that. */
  private static final double LIMIT_FROM = 0.7;

  /** Puts stop at 1. Of a disk, only the room that the node has left counts. */
  private static final double SPACE_FROM = 0.8;

  private LimitWarnings() {}

  /** One warning for each limit that is nearly reached, as the node with the most use sees it. */
  static List<String> of(List<StatusResponse> nodes) {
    Map<String, Warning> worst = new LinkedHashMap<>();
    for (StatusResponse node : nodes) {
      for (Warning warning : warningsOf(node)) {
        worst.merge(
            warning.name(), warning, (one, other) -> other.share() > one.share() ? other : one);
      }
    }
    return worst.values().stream().map(Warning::text).toList();
  }

  private record Warning(String name, double share, String text) {}

  private static List<Warning> warningsOf(StatusResponse node) {
    List<Warning> found = new ArrayList<>();
    for (LimitUse each : node.getHeadroom().getLimitsList()) {
      double share = (double) each.getUsed() / each.getLimit();
      if (each.getLimit() > 0 && share >= LIMIT_FROM) {
        found.add(
            new Warning(
                each.getName(),
                share,
                String.format(
                    Locale.ROOT,
                    "n%d counts %,d of at most %,d %s; %s",
                    node.getNode(),
                    each.getUsed(),
                    each.getLimit(),
                    each.getName(),
                    each.getAdvice())));
      }
    }
    addSpace(
        found,
        node,
        "disk",
        "its room on the disk or in max-state-bytes"
            + (Warnings.used(node, "disk") >= 1 ? ", so it takes no puts as the leader" : "")
            + "; free some, or delete keys and compact");
    addSpace(found, node, "quota", "a quota; 'palisade quota list' shows which");
    return found;
  }

  private static void addSpace(
      List<Warning> found, StatusResponse node, String resource, String what) {
    double share = Warnings.used(node, resource);
    if (share >= SPACE_FROM) {
      found.add(
          new Warning(
              resource,
              share,
              String.format(
                  Locale.ROOT, "n%d uses %.0f %% of %s", node.getNode(), 100 * share, what)));
    }
  }
}
