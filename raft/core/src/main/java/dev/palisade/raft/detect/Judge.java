package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Finding.Urgency;
import dev.palisade.raft.detect.Report.Clock;
import dev.palisade.raft.detect.Report.Link;
import dev.palisade.raft.detect.Verdict.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Draws conclusions from the reports of all nodes at one moment. Every node that has the same
 * reports comes to the same findings.
 */
final class Judge {
  private static final long LEAST_DRIFT_PPM = 200;

  private final NodeId self;
  private final DetectorSettings settings;
  private final List<NodeId> members;
  private final TreeMap<NodeId, Report> reports;

  /** Busy processors explain a shorter silence. */
  private final long pauseMillis;

  private final List<Finding> findings = new ArrayList<>();

  private Judge(
      NodeId self,
      DetectorSettings settings,
      List<NodeId> members,
      TreeMap<NodeId, Report> reports) {
    this.self = self;
    this.settings = settings;
    this.members = members;
    this.reports = reports;
    pauseMillis = Allowance.micros(reports.values(), Allowance.WAITS_OF_A_PAUSE) / 1_000;
  }

  /**
   * The findings of one moment.
   *
   * @param self the node that judges
   * @param members ascending
   * @param reports the fresh ones of members, by observer; includes that of {@code self}
   */
  static List<Finding> findings(
      NodeId self,
      DetectorSettings settings,
      List<NodeId> members,
      TreeMap<NodeId, Report> reports) {
    Judge judge = new Judge(self, settings, members, new TreeMap<>(reports));
    judge.judge();
    return judge.findings.stream().map(each -> withCause(each, reports)).toList();
  }

  private void judge() {
    if (2 * reports.size() < members.size()) {
      findIsolated();
      return;
    }
    if (isAlone()) {
      findIsolated(); // The last reports that it got are still fresh, but not all equally long.
      return;
    }
    findDown();
    Outliers.find(reports, findings);
    new Links(this::isSilent, reports, findings).find();
    new RequestEvidence(members.size(), reports, findings).find();
    findClocks();
  }

  private boolean isSilent(Link link) {
    return link.phi() >= settings.phiThreshold() && link.silentMillis() >= pauseMillis;
  }

  /** Whether this node hears none of at least two others. */
  private boolean isAlone() {
    Report own = reports.get(self);
    return own != null
        && own.links().size() >= 2
        && own.links().stream().allMatch(link -> isSilent(link));
  }

  /** Those who hear most of the others decide who is down. A node that starts accuses nobody. */
  private void findIsolated() {
    Report own = reports.get(self);
    long silent = own == null ? 0 : own.links().stream().filter(link -> isSilent(link)).count();
    if (2 * silent >= members.size()) {
      long others = members.stream().filter(member -> !member.equals(self)).count();
      long heard = others - silent;
      add(
          Kind.NETWORK,
          self,
          "it hears only %d of %d nodes, unless the silent ones are down and still members"
              .formatted(heard, others),
          List.of(self));
    }
  }

  /** A node is down if nobody hears it. Its last report says nothing then. */
  private void findDown() {
    for (NodeId node : members) {
      List<NodeId> observers = new ArrayList<>();
      long silentMillis = Long.MAX_VALUE;
      boolean isHeard = false;
      boolean isLong = false;
      for (Report report : reports.values()) {
        Link link = linkFrom(node, report);
        if (link != null && link.phi() >= settings.phiThreshold()) {
          isLong |= isSilent(link); // The reports of the others may be a moment older.
          observers.add(report.observer());
          silentMillis = Math.min(silentMillis, link.silentMillis());
        } else {
          isHeard |= link != null;
        }
      }
      if (!isHeard && isLong) {
        String evidence =
            String.format(
                Locale.ROOT, "for %.1f s to %s", silentMillis / 1e3, Names.list(observers));
        findings.add(new Finding(Kind.DOWN, node, null, evidence, observers, Urgency.AT_ONCE));
      }
    }
    findings.forEach(finding -> reports.remove(finding.node()));
  }

  /** Adds why connections fail, if a node knows more than that they break. */
  private static Finding withCause(Finding finding, TreeMap<NodeId, Report> reports) {
    if (!List.of(Kind.DOWN, Kind.NETWORK, Kind.LINK).contains(finding.kind())) {
      return finding;
    }
    Finding best = finding;
    LinkErrors.Cause known = LinkErrors.Cause.OTHER;
    for (Report report : reports.values()) {
      for (Link link : report.links()) {
        List<NodeId> ends = List.of(report.observer(), link.peer());
        boolean isConcerned =
            ends.contains(finding.node()) && (finding.to() == null || ends.contains(finding.to()));
        LinkErrors.Cause cause = link.requests().errors().cause();
        if (isConcerned && cause.compareTo(known) > 0) {
          known = cause;
          best =
              finding.and(
                  "from %s to %s, %s".formatted(report.observer(), link.peer(), cause.says()));
        }
      }
    }
    return best;
  }

  /**
   * A clock is wrong if a majority of all members measures that, even after subtracting the
   * possible error of the measurement.
   */
  private void findClocks() {
    long limitMillis = Math.max(1, settings.maxClockOffsetMillis() / 2);
    for (NodeId node : members) {
      List<NodeId> offset = new ArrayList<>();
      List<NodeId> drifting = new ArrayList<>();
      long aheadMillis = 0;
      long driftPpm = 0;
      for (Report report : reports.values()) {
        Link link = linkFrom(node, report);
        Clock clock = link == null ? Clock.UNKNOWN : link.clock();
        if (Math.abs(clock.offsetMillis()) - clock.errorMillis() > limitMillis) {
          offset.add(report.observer());
          aheadMillis = clock.offsetMillis();
        }
        if (Math.abs(clock.driftPpm()) >= LEAST_DRIFT_PPM) {
          drifting.add(report.observer());
          driftPpm = clock.driftPpm();
        }
      }
      if (2 * offset.size() > members.size()) {
        String evidence =
            "%,d ms %s the clocks of %s"
                .formatted(
                    Math.abs(aheadMillis),
                    aheadMillis > 0 ? "ahead of" : "behind",
                    Names.list(offset));
        add(Kind.CLOCK, node, evidence, offset);
      } else if (2 * drifting.size() > members.size()) {
        String evidence =
            "at least %d ppm too %s for %s"
                .formatted(
                    Math.abs(driftPpm), driftPpm > 0 ? "fast" : "slow", Names.list(drifting));
        add(Kind.CLOCK, node, evidence, drifting);
      }
    }
  }

  private void add(Kind kind, NodeId node, String evidence, List<NodeId> observers) {
    findings.add(new Finding(kind, node, null, evidence, observers, Urgency.USUAL));
  }

  /** What the report says about the messages of the node; null if nothing. */
  private static @Nullable Link linkFrom(NodeId node, Report report) {
    for (Link link : report.links()) {
      if (link.peer().equals(node)) {
        return link;
      }
    }
    return null;
  }
}
