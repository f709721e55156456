package dev.palisade.kv.server.service;

import dev.palisade.proto.kv.Failure;
import dev.palisade.proto.kv.ObservedHealth;
import dev.palisade.proto.kv.ObservedLink;
import dev.palisade.proto.kv.ObservedNode;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Reach;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.detect.Verdict;
import java.util.Locale;

/** Shows clients what the failure detectors know. */
final class ObservedHealthWire {
  private ObservedHealthWire() {}

  /**
   * @param nowNanos by the monotonic clock of the detectors
   */
  static ObservedHealth of(Health health, long nowNanos) {
    ObservedHealth.Builder wire = ObservedHealth.newBuilder();
    for (Report report : health.reports()) {
      wire.addNodes(node(report));
      report.links().forEach(link -> wire.addLinks(link(report.observer(), link)));
    }
    health.verdicts().forEach(verdict -> wire.addFailures(failure(verdict, nowNanos)));
    for (Reach each : health.reach()) {
      NodeId through = each.through();
      wire.addProbedBuilder()
          .setNode(each.node().value())
          .setState(each.state().name().toLowerCase(Locale.ROOT))
          .setThrough(through == null ? 0 : through.value());
    }
    return wire.setElectionTimeoutMillis(health.electionNanos() / 1_000_000)
        .setProcessorWaitMicros(health.waitMicros())
        .build();
  }

  private static ObservedNode node(Report report) {
    Report.Vitals vitals = report.vitals();
    return ObservedNode.newBuilder()
        .setNode(report.observer().value())
        .setDiskMicros(vitals.disk().micros())
        .setUsualDiskMicros(vitals.disk().usualMicros())
        .setApplyMicros(vitals.apply().micros())
        .setUsualApplyMicros(vitals.apply().usualMicros())
        .setCommitMicros(vitals.commit().micros())
        .setUsualCommitMicros(vitals.commit().usualMicros())
        .setLatePermille(vitals.latePermille())
        .setQueueEntries(vitals.queue().entries())
        .setQueueGrowing(vitals.queue().isGrowing())
        .build();
  }

  private static ObservedLink link(NodeId observer, Report.Link link) {
    return ObservedLink.newBuilder()
        .setFrom(link.peer().value())
        .setTo(observer.value())
        .setPhi(link.phi())
        .setSilentMillis(link.silentMillis())
        .setLostPermille(link.lostPermille())
        .setLatePermille(link.latePermille())
        .setRoundTripMicros(link.roundTripMicros())
        .setClockOffsetMillis(link.clock().offsetMillis())
        .setClockErrorMillis(link.clock().errorMillis())
        .setClockDriftPpm(link.clock().driftPpm())
        .setReplicationMicros(link.requests().replication().micros())
        .setErrors(link.requests().errors().count())
        .build();
  }

  private static Failure failure(Verdict verdict, long nowNanos) {
    NodeId to = verdict.to();
    return Failure.newBuilder()
        .setKind(verdict.kind().name().toLowerCase(Locale.ROOT))
        .setNode(verdict.node().value())
        .setTo(to == null ? 0 : to.value())
        .setSentence(verdict.advice())
        .addAllObservers(verdict.observers().stream().map(NodeId::value).toList())
        .setAgeMillis(Math.max(0, nowNanos - verdict.sinceNanos()) / 1_000_000)
        .build();
  }
}
