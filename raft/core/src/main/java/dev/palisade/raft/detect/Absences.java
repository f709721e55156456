package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.TreeMap;

/**
 * A node that was down or frozen has lost messages and connections, and has entries to catch up on.
 * While the detectors remember these, they say nothing about its links or its speed. Not
 * thread-safe.
 */
final class Absences {
  /** A lost beat counts for ten seconds, and connections need a few to return. */
  private static final long REMEMBERED_NANOS = 15_000_000_000L;

  private final TreeMap<NodeId, Long> lastNanos = new TreeMap<>();

  void add(NodeId node, long nowNanos) {
    lastNanos.put(node, nowNanos);
  }

  /** Notes who is silent, and removes the findings that a recent absence explains. */
  void explain(List<Finding> findings, long nowNanos) {
    lastNanos.values().removeIf(at -> nowNanos - at > REMEMBERED_NANOS);
    findings.stream()
        .filter(each -> each.kind() == Verdict.Kind.DOWN)
        .forEach(each -> add(each.node(), nowNanos));
    findings.removeIf(this::explains);
  }

  private boolean explains(Finding finding) {
    NodeId to = finding.to();
    return switch (finding.kind()) {
      case LINK, APPLY, WORK, REPLICATION ->
          lastNanos.containsKey(finding.node()) || (to != null && lastNanos.containsKey(to));
      default -> false;
    };
  }
}
