package dev.palisade.kv.admin;

import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.detect.Verdict;
import java.util.Locale;

/** The metrics of the failure detectors. */
final class DetectorMetrics {
  private DetectorMetrics() {}

  static void add(NodeReadings node, Exposition into) {
    Health health = node.node().health();
    for (Verdict.Kind kind : Verdict.Kind.values()) {
      into.gauge(
          "palisade_failures",
          "Failures that the nodes observe together, by kind.",
          health.verdicts().stream().filter(verdict -> verdict.kind() == kind).count(),
          "kind",
          kind.name().toLowerCase(Locale.ROOT));
    }
    into.gauge(
        "palisade_suspected",
        "1 while the nodes observe a failure of this node or of one of its links, otherwise 0.",
        health.isSuspected(health.self()));
    into.gauge(
        "palisade_election_timeout_seconds",
        "The election timeout in force; it grows on busy or distant machines.",
        health.electionNanos() / 1e9);
    into.gauge(
        "palisade_processor_wait_seconds",
        "How long a thread that wakes must often wait for a processor.",
        health.waitMicros() / 1e6);
    into.histogram(
        "palisade_canary_duration_seconds",
        "How long the write and the read of a deep health check took on this leader.",
        node.events().canaries());
    health.reports().stream()
        .filter(report -> report.observer().equals(health.self()))
        .flatMap(report -> report.links().stream())
        .forEach(link -> link(link, into));
  }

  private static void link(Report.Link link, Exposition into) {
    String peer = link.peer().toString();
    into.gauge(
        "palisade_peer_phi",
        "How suspicious the silence of a peer is; 8 is a failure by default.",
        link.phi(),
        "peer",
        peer);
    into.gauge(
        "palisade_peer_lost_ratio",
        "Share of the last 50 beats of a peer that did not arrive.",
        link.lostPermille() / 1e3,
        "peer",
        peer);
    into.gauge(
        "palisade_peer_recent_errors",
        "Connections to a peer that failed in the last five seconds.",
        link.requests().errors().count(),
        "peer",
        peer);
    into.gauge(
        "palisade_peer_clock_offset_seconds",
        "How far the clock of a peer is ahead of this node's.",
        link.clock().offsetMillis() / 1e3,
        "peer",
        peer);
  }
}
