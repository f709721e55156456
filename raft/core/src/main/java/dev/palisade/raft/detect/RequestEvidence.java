package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Finding.Urgency;
import dev.palisade.raft.detect.Report.Duration;
import dev.palisade.raft.detect.Report.Link;
import dev.palisade.raft.detect.Verdict.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * Finds the failures that beats do not show, from the real requests between the nodes and from
 * their canaries. It runs last, and accuses nobody whose trouble another finding explains.
 */
final class RequestEvidence {
  /** A follower that acknowledges nothing for this long does no work. */
  private static final long IDLE_MILLIS = 1_500;

  /** TCP hides losses: a link with this many late beats may stall its other connections. */
  private static final int SHAKY_PERMILLE = 40;

  /** So a follower behind such a link gets longer. */
  private static final long IDLE_IF_SHAKY_MILLIS = 7_000;

  private static final long REPLICATION_FLOOR_MICROS = 100_000;

  /** In five seconds. A single failure ends both connections of a link. */
  private static final long ERRORS_FLOOR = 2;

  private static final long OVERDUE_MILLIS = 300;

  private static final int LEAST_FAILED_CANARIES = 2;

  /** A canary fails on any node if commits take this long. */
  private static final long SLOW_COMMIT_MICROS = 500_000;

  private final int members;
  private final TreeMap<NodeId, Report> reports;
  private final List<Finding> findings;

  /** Busy processors explain this much delay. */
  private final long pauseMicros;

  RequestEvidence(int members, TreeMap<NodeId, Report> reports, List<Finding> findings) {
    this.members = members;
    this.reports = reports;
    this.findings = findings;
    pauseMicros = Allowance.micros(reports.values(), Allowance.WAITS_OF_A_PAUSE);
  }

  void find() {
    for (Report report : reports.values()) {
      if (report.vitals().leads() && isUnexplained(report.observer())) {
        findStalledFollowers(report);
        findIdle(report);
        findSlowFollowers(report);
      }
    }
    findFailingConnections();
    findFailingCanaries();
  }

  /**
   * If most disks stall, none stands out; but a leader that has written the entries knows better.
   */
  private void findStalledFollowers(Report leader) {
    for (Link link : unexplainedLinks(leader)) {
      long micros = 1_000 * link.requests().unacknowledgedMillis() - pauseMicros;
      if (micros >= 1_000 * IDLE_MILLIS
          && waitsForDisk(link.peer())
          && !waitsForDisk(leader.observer())) {
        add(Kind.WORK, link.peer(), "it has waited for its disk for " + waited(link), leader);
      }
    }
  }

  /** Heartbeats pass, but the entries that the leader sends are not acknowledged. */
  private void findIdle(Report leader) {
    List<Link> idle =
        unexplainedLinks(leader).stream()
            .filter(link -> !waitsForDisk(link.peer()))
            .filter(
                link ->
                    link.requests().unacknowledgedMillis() - pauseMicros / 1_000
                        >= (isShaky(leader.observer(), link.peer())
                            ? IDLE_IF_SHAKY_MILLIS
                            : IDLE_MILLIS))
            .toList();
    if (idle.size() > 1 && 2 * idle.size() >= members - 1) {
      String evidence = "no follower has acknowledged its entries for " + waited(idle.getFirst());
      add(Kind.WORK, leader.observer(), evidence, leader);
      return;
    }
    for (Link link : idle) {
      add(Kind.WORK, link.peer(), "it has acknowledged no entries for " + waited(link), leader);
    }
  }

  /** Its disk explains late acknowledgements, even if it is no slower than those of the others. */
  private boolean waitsForDisk(NodeId node) {
    Report report = reports.get(node);
    return report != null && report.vitals().disk().micros() > Outliers.SLOW_DISK_MICROS;
  }

  private static String waited(Link link) {
    return String.format(Locale.ROOT, "%.1f s", link.requests().unacknowledgedMillis() / 1e3);
  }

  private void findSlowFollowers(Report leader) {
    TreeMap<NodeId, Duration> cohort = new TreeMap<>();
    leader.links().forEach(link -> cohort.put(link.peer(), link.requests().replication()));
    Outliers outliers =
        new Outliers(Kind.REPLICATION, cohort, REPLICATION_FLOOR_MICROS + pauseMicros);
    for (Link link : unexplainedLinks(leader)) {
      if (outliers.includes(link.peer())
          && !isShaky(leader.observer(), link.peer())
          && !waitsForDisk(link.peer())) {
        add(Kind.REPLICATION, link.peer(), outliers.describe(link.peer()), leader);
      }
    }
  }

  /** Beats arrive in both directions, but another connection of the link keeps failing. */
  private void findFailingConnections() {
    long[] cohort =
        reports.values().stream()
            .flatMap(report -> report.links().stream())
            .mapToLong(link -> link.requests().errors().count())
            .toArray();
    long median = Outliers.median(cohort);
    long deviation = Outliers.deviation(cohort, median);
    List<Finding> found = new ArrayList<>();
    for (Report report : reports.values()) {
      for (Link link : unexplainedLinks(report)) {
        long errors = link.requests().errors().count();
        // A peer that starts, or has just ended, refuses connections for a reason.
        boolean isHeard = link.roundTripMicros() > 0 && isHeardNow(link.peer());
        if (isHeard && errors > ERRORS_FLOOR && Outliers.isFar(errors, median, deviation)) {
          NodeId from = report.observer();
          String evidence =
              "%d connections failed in 5 s, and %d on most links".formatted(errors, median);
          found.add(
              new Finding(Kind.LINK, from, link.peer(), evidence, List.of(from), Urgency.USUAL));
        }
      }
    }
    findings.addAll(found);
  }

  /** Whether no report misses a beat of this node. */
  private boolean isHeardNow(NodeId node) {
    return reports.values().stream()
        .flatMap(report -> report.links().stream())
        .noneMatch(link -> link.peer().equals(node) && link.silentMillis() > OVERDUE_MILLIS);
  }

  /** Raft works and nothing else is wrong, but one node does not answer its own canary. */
  private void findFailingCanaries() {
    // A starved node misses a few, and a restart would not help it.
    long least = LEAST_FAILED_CANARIES + pauseMicros / SLOW_COMMIT_MICROS;
    List<Report> failing =
        reports.values().stream()
            .filter(report -> report.vitals().failedCanaries() >= least)
            .toList();
    if (!findings.isEmpty() || 2 * failing.size() >= reports.size()) {
      return;
    }
    for (Report report : failing) {
      Report.Vitals vitals = report.vitals();
      if (Math.max(vitals.commit().micros(), vitals.apply().micros()) < SLOW_COMMIT_MICROS) {
        String evidence = "its last %d canaries got no answer".formatted(vitals.failedCanaries());
        add(Kind.CANARY, report.observer(), evidence, report);
      }
    }
  }

  /** The links of an observer at whose ends nothing was found so far. */
  private List<Link> unexplainedLinks(Report report) {
    return report.links().stream()
        .filter(link -> reports.containsKey(link.peer()))
        .filter(link -> isUnexplained(link.peer()) && isUnexplained(report.observer()))
        .toList();
  }

  /** Whether some beats between the two are late, in either direction. */
  private boolean isShaky(NodeId one, NodeId other) {
    return reports.values().stream()
        .filter(report -> report.observer().equals(one) || report.observer().equals(other))
        .flatMap(report -> report.links().stream())
        .filter(link -> link.peer().equals(one) || link.peer().equals(other))
        .anyMatch(link -> link.latePermille() >= SHAKY_PERMILLE);
  }

  private boolean isUnexplained(NodeId node) {
    return findings.stream().noneMatch(each -> each.node().equals(node) || node.equals(each.to()));
  }

  private void add(Kind kind, NodeId node, String evidence, Report by) {
    findings.add(new Finding(kind, node, null, evidence, List.of(by.observer()), Urgency.USUAL));
  }
}
