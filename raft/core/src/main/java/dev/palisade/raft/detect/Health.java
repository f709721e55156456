package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * What a node knows about the health of the cluster. Immutable.
 *
 * @param self the node
 * @param reports the fresh ones, ascending by observer
 * @param verdicts what is wrong, as the observers agree
 */
public record Health(NodeId self, List<Report> reports, List<Verdict> verdicts) {
  /** A follower that lacks entries for longer does not keep up. */
  private static final long MOST_BEHIND_MILLIS = 500;

  /** Nothing is known yet. */
  public static Health unknown(NodeId self) {
    return new Health(self, List.of(), List.of());
  }

  /** Whether something is wrong with this node or one of its links. */
  public boolean isSuspected(NodeId node) {
    return verdicts.stream().anyMatch(verdict -> verdict.concerns(node));
  }

  /** Whether this node has a failure that may delay its state or its answers. */
  public boolean mayLag() {
    return verdicts.stream()
        .anyMatch(each -> each.concerns(self) && each.kind() != Verdict.Kind.CLOCK);
  }

  /** What this node itself observes of a peer; empty before its first report. */
  public Optional<Report.Link> linkFrom(NodeId peer) {
    return reports.stream()
        .filter(report -> report.observer().equals(self))
        .flatMap(report -> report.links().stream())
        .filter(link -> link.peer().equals(peer))
        .findFirst();
  }

  /** On a leader, whether this follower acknowledges the entries that it gets. */
  public boolean keepsUp(NodeId follower) {
    return linkFrom(follower).stream()
        .allMatch(link -> link.requests().unacknowledgedMillis() <= MOST_BEHIND_MILLIS);
  }
}
