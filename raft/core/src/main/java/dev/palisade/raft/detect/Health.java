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
 * @param reach of the other members, ascending
 * @param electionNanos the election timeout in force; 0 if unknown
 */
public record Health(
    NodeId self,
    List<Report> reports,
    List<Verdict> verdicts,
    List<Reach> reach,
    long electionNanos) {
  /** A follower that lacks entries for longer does not keep up. */
  private static final long MOST_BEHIND_MILLIS = 500;

  /** Without the results of probes. */
  public Health(NodeId self, List<Report> reports, List<Verdict> verdicts) {
    this(self, reports, verdicts, List.of(), 0);
  }

  /** The same with this election timeout. */
  public Health withElectionNanos(long nanos) {
    return new Health(self, reports, verdicts, reach, nanos);
  }

  /** See {@link Report.Vitals#waitMicros}; of this node. */
  public long waitMicros() {
    return own().waitMicros();
  }

  /** How this node itself is doing. */
  public Report.Vitals own() {
    return reports.stream()
        .filter(report -> report.observer().equals(self))
        .map(Report::vitals)
        .findFirst()
        .orElse(Report.Vitals.IDLE);
  }

  /** Whether a member runs: by its reports, or in another group by the probes. */
  public boolean hears(NodeId node) {
    return reports.stream().anyMatch(report -> report.observer().equals(node))
        || (linkFrom(node).isEmpty()
            && reach.contains(new Reach(node, SwimMessage.State.ALIVE, null)));
  }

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
