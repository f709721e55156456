package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader that is slow itself hands over, and to whom. It only asks for a transfer,
 * as an operator may: the algorithm decides whether and how that happens.
 *
 * <p>A leader hands over only after it has led for a minute. So two evacuations are at least a
 * minute apart, whatever the nodes know of each other, and leadership never circles. Not
 * thread-safe.
 */
final class Evacuation {
  /** The least time between two evacuations, and how long a new leader stays. */
  static final long PAUSE_NANOS = 60_000_000_000L;

  /** After a transfer that failed. */
  private static final long TRY_AGAIN_NANOS = 5_000_000_000L;

  /** A link that worked well is cut if it is silent for this long. */
  private static final long CUT_MILLIS = 2_000;

  /** A link with this many late beats probably loses packets. */
  private static final int LOSSY_PERMILLE = 100;

  /** TCP stalls for 6.2 s if it loses a packet five times. */
  private static final long CUT_IF_LOSSY_MILLIS = 7_000;

  /**
   * A report counts only a few beats, so equal links differ by chance, but rarely by this factor.
   */
  private static final int SPREAD_OF_BAD_LINKS = 4;

  private static final int ALL_PERMILLE = 1_000;

  /**
   * A leader should hand over.
   *
   * @param to the best healthy voter
   * @param why the verdict on the leader
   */
  record Advice(NodeId to, Verdict why) {}

  /** Their verdict also ends when they have nothing to write, which proves nothing. */
  private final TreeSet<NodeId> slowDisks = new TreeSet<>();

  private boolean leads;
  private long earliestNanos;

  /**
   * The advice to hand over now; null if this node should not.
   *
   * @param health as this node sees it
   * @param isLeader whether this node leads
   */
  @Nullable Advice next(Health health, List<NodeId> voters, boolean isLeader, long nowNanos) {
    rememberSlowDisks(health, voters);
    if (isLeader != leads) {
      leads = isLeader;
      earliestNanos = nowNanos + PAUSE_NANOS;
    }
    if (!isLeader || nowNanos - earliestNanos < 0) {
      return null;
    }
    Verdict why = reason(health, voters);
    NodeId best =
        why == null
            ? null
            : best(
                health,
                voters.stream()
                    .filter(
                        each -> !slowDisks.contains(each) && doesBetter(health, voters, each, why))
                    .toList());
    if (why == null || best == null) {
      return null;
    }
    earliestNanos = nowNanos + TRY_AGAIN_NANOS;
    return new Advice(best, why);
  }

  private void rememberSlowDisks(Health health, List<NodeId> voters) {
    for (Report report : health.reports()) {
      Report.Duration disk = report.vitals().disk();
      if (disk.micros() > 0 && disk.micros() <= 3 * disk.usualMicros()) {
        slowDisks.remove(report.observer());
      }
    }
    health.verdicts().stream()
        .filter(verdict -> verdict.kind() == Verdict.Kind.DISK)
        .forEach(verdict -> slowDisks.add(verdict.node()));
    slowDisks.retainAll(voters);
  }

  /** The failure of this node because of which it should not lead; null if there is none. */
  private static @Nullable Verdict reason(Health health, List<NodeId> voters) {
    for (Verdict verdict : health.verdicts()) {
      boolean isReason =
          switch (verdict.kind()) {
            case NETWORK -> voters.stream().anyMatch(each -> hasBetterLinks(health, voters, each));
            case DISK, PROCESS, APPLY, WORK, CANARY -> true;
            case LINK -> cutsVoters(verdict, health, voters);
            case DOWN, REPLICATION -> false;
            case CLOCK -> false; // A leader decides nothing by its clock.
          };
      if (isReason && verdict.concerns(health.self())) {
        return verdict;
      }
    }
    return null;
  }

  /** A voter that is cut off from its leader serves no client, but would under another leader. */
  private static boolean cutsVoters(Verdict link, Health health, List<NodeId> voters) {
    return voters.contains(link.node())
        && voters.stream().anyMatch(to -> to.equals(link.to()) && isCut(health, link.node(), to));
  }

  private static boolean isCut(Health health, NodeId from, NodeId to) {
    return health.reports().stream()
        .filter(report -> report.observer().equals(to))
        .flatMap(report -> report.links().stream())
        .anyMatch(link -> link.peer().equals(from) && isCut(link));
  }

  private static boolean isCut(Report.Link link) {
    return link.silentMillis()
        >= (link.latePermille() < LOSSY_PERMILLE ? CUT_MILLIS : CUT_IF_LOSSY_MILLIS);
  }

  /**
   * A verdict does not prove this: it outlasts its cause, and others may be just below its limit.
   */
  private static boolean doesBetter(Health health, List<NodeId> voters, NodeId voter, Verdict why) {
    return switch (why.kind()) {
      case NETWORK -> hasBetterLinks(health, voters, voter);
      case DISK -> hasFasterDisk(health, voter) && acknowledgesSooner(health, voter);
      case LINK -> cutFrom(health, voters, voter) < cutFrom(health, voters, health.self());
      default -> true;
    };
  }

  /** How many voters would be cut off under this leader. */
  private static long cutFrom(Health health, List<NodeId> voters, NodeId leader) {
    return voters.stream()
        .filter(each -> isCut(health, leader, each) || isCut(health, each, leader))
        .count();
  }

  private static boolean hasBetterLinks(Health health, List<NodeId> voters, NodeId voter) {
    return SPREAD_OF_BAD_LINKS * missedToMajority(health, voters, voter)
        < missedToMajority(health, voters, health.self());
  }

  /** The lost or late beats, in permille, on the worst link that a node needs for a majority. */
  private static int missedToMajority(Health health, List<NodeId> voters, NodeId node) {
    return voters.stream()
        .mapToInt(
            peer ->
                peer.equals(node)
                    ? 0
                    : Math.max(missed(health, node, peer), missed(health, peer, node)))
        .sorted()
        .skip(voters.size() / 2)
        .findFirst()
        .orElse(ALL_PERMILLE);
  }

  private static int missed(Health health, NodeId from, NodeId to) {
    return health.reports().stream()
        .filter(report -> report.observer().equals(to))
        .flatMap(report -> report.links().stream())
        .filter(link -> link.peer().equals(from) && !isCut(link))
        .mapToInt(link -> link.lostPermille() + link.latePermille())
        .findFirst()
        .orElse(ALL_PERMILLE);
  }

  private static boolean hasFasterDisk(Health health, NodeId voter) {
    long ownMicros = health.own().disk().micros();
    return health.reports().stream()
        .filter(report -> report.observer().equals(voter))
        .mapToLong(report -> report.vitals().disk().micros())
        .anyMatch(micros -> ownMicros > Math.max(2 * micros, micros + Outliers.DISK_FLOOR_MICROS));
  }

  /** When all disks become slow, a voter's report may not say so yet; its acknowledgements do. */
  private static boolean acknowledgesSooner(Health health, NodeId voter) {
    long ownMicros = health.own().disk().micros();
    long mostMicros =
        Math.max(Outliers.SLOW_DISK_MICROS, ownMicros / Outliers.SPREAD_OF_SLOW_DISKS);
    return health.linkFrom(voter).stream()
        .allMatch(
            link -> link.requests().replication().micros() - link.roundTripMicros() <= mostMicros);
  }

  /** The voter with the fastest disk among those that nobody suspects and that keep up. */
  private static @Nullable NodeId best(Health health, List<NodeId> voters) {
    NodeId best = null;
    long fastest = Long.MAX_VALUE;
    for (Report report : health.reports()) {
      NodeId voter = report.observer();
      boolean isFit =
          !voter.equals(health.self())
              && voters.contains(voter)
              && !health.isSuspected(voter)
              && health.keepsUp(voter);
      long micros = report.vitals().disk().micros();
      if (isFit && micros < fastest) {
        best = voter;
        fastest = micros;
      }
    }
    return best;
  }
}
