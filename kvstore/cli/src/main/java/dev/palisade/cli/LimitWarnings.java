package dev.palisade.cli;

import dev.palisade.client.Headroom;
import dev.palisade.client.LimitUse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Warns of limits before they are reached. */
final class LimitWarnings {
  /** One principal gets four fifths of a shared limit, so the warning must come before that. */
  private static final double LIMIT_FROM = 0.7;

  /** Puts stop when 85 % of the disk is used. */
  private static final double SPACE_FROM = 0.8;

  private LimitWarnings() {}

  /** What one node reports. */
  record Node(int node, Headroom headroom, List<LimitUse> limits) {}

  /** One warning for each limit that is nearly reached, as the node with the most use sees it. */
  static List<String> of(List<Node> nodes) {
    Map<String, Warning> worst = new LinkedHashMap<>();
    for (Node node : nodes) {
      for (Warning warning : warningsOf(node)) {
        worst.merge(
            warning.name(), warning, (one, other) -> other.share() > one.share() ? other : one);
      }
    }
    return worst.values().stream().map(Warning::text).toList();
  }

  private record Warning(String name, double share, String text) {}

  private static List<Warning> warningsOf(Node node) {
    List<Warning> found = new ArrayList<>();
    for (LimitUse each : node.limits()) {
      double share = (double) each.used() / each.limit();
      if (each.limit() > 0 && share >= LIMIT_FROM) {
        found.add(
            new Warning(
                each.name(),
                share,
                String.format(
                    Locale.ROOT,
                    "warning: n%d counts %,d of at most %,d %s; %s",
                    node.node(),
                    each.used(),
                    each.limit(),
                    each.name(),
                    each.advice())));
      }
    }
    addSpace(found, node, "disk", "its disk or max-state-bytes; delete keys and compact");
    addSpace(found, node, "quota", "a quota; 'palisade quota list' shows which");
    return found;
  }

  private static void addSpace(List<Warning> found, Node node, String resource, String what) {
    double share = node.headroom().used(resource);
    if (share >= SPACE_FROM) {
      found.add(
          new Warning(
              resource,
              share,
              String.format(
                  Locale.ROOT, "warning: n%d uses %.0f %% of %s", node.node(), 100 * share, what)));
    }
  }
}
