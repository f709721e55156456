package dev.palisade.raft.replica.health;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.detect.Report.Standing;
import java.util.List;
import java.util.TreeMap;

/**
 * Decides when a node that was asked to stop may go: once the voters that stay ready are a
 * majority. It does not wait in vain: for a cluster that serves nobody, that can never spare a
 * voter, or whose running voters all leave. Not thread-safe.
 */
public final class Departure {
  /** The peers must learn that this node leaves, or the last of them would wait for it. */
  static final long ANNOUNCEMENT_NANOS = 1_500_000_000;

  /**
   * Of two that leave, the one with the lower id goes first. After this long, the other one has
   * either gone before it knew that, or waits.
   */
  static final long TIE_NANOS = 10_000_000_000L;

  /** An election or a pause of a peer does not end the wait, also not at its start. */
  static final long OUTAGE_NANOS = 20_000_000_000L;

  private final long askedNanos;

  /** Until then, the cluster counts as one that serves. */
  private long servesUntilNanos;

  /** The version of each voter's first report after the announcement. */
  private final TreeMap<NodeId, Long> firstVersions = new TreeMap<>();

  private List<NodeId> awaited = List.of();

  /** The node has just begun to report {@link Standing#LEAVING}. */
  public Departure(long nowNanos) {
    askedNanos = nowNanos;
    servesUntilNanos = nowNanos + OUTAGE_NANOS;
  }

  /**
   * Whether the node may stop now.
   *
   * @param isReady whether it passes its own checks of readiness
   */
  public boolean mayGo(Membership members, Health health, boolean isReady, long nowNanos) {
    if (isReady) {
      servesUntilNanos = nowNanos + OUTAGE_NANOS;
    }
    NodeId self = health.self();
    if (!canBeSpared(members.voters(), self) && !canBeSpared(members.outgoing(), self)) {
      return true;
    }
    if (nowNanos - askedNanos < ANNOUNCEMENT_NANOS) {
      return false;
    }
    List<Report> others =
        health.reports().stream()
            .filter(each -> members.isVoter(each.observer()) && !each.observer().equals(self))
            .toList();
    others.forEach(each -> firstVersions.putIfAbsent(each.observer(), each.version()));
    if (nowNanos - servesUntilNanos >= 0
        || (!others.isEmpty() && others.stream().allMatch(Departure::leaves))) {
      return true;
    }
    boolean winsTies = nowNanos - askedNanos >= TIE_NANOS;
    List<NodeId> staying =
        others.stream()
            .filter(this::provesThatItRuns)
            .filter(
                each ->
                    each.vitals().standing() == Standing.READY
                        || (leaves(each) && winsTies && each.observer().compareTo(self) > 0))
            .map(Report::observer)
            .toList();
    awaited =
        members.members().stream()
            .filter(each -> members.isVoter(each) && !each.equals(self) && !staying.contains(each))
            .toList();
    return isMajority(staying, members.voters())
        && (!members.isJoint() || isMajority(staying, members.outgoing()));
  }

  /** The voters on which the last decision could not rely. */
  public List<NodeId> awaited() {
    return awaited;
  }

  /** The last report of a dead voter stays fresh for seconds; only a further one is proof. */
  private boolean provesThatItRuns(Report report) {
    return report.version() != firstVersions.getOrDefault(report.observer(), report.version());
  }

  private static boolean leaves(Report report) {
    return report.vitals().standing() == Standing.LEAVING;
  }

  /** Whether it is one of these voters, and waiting could leave them a majority. */
  private static boolean canBeSpared(List<NodeId> voters, NodeId self) {
    return voters.contains(self) && voters.size() > 2;
  }

  private static boolean isMajority(List<NodeId> some, List<NodeId> voters) {
    return 2 * voters.stream().filter(some::contains).count() > voters.size();
  }
}
