package dev.palisade.raft.transport;

import dev.palisade.proto.raft.BeatEcho;
import dev.palisade.proto.raft.HealthReport;
import dev.palisade.proto.raft.KnownReport;
import dev.palisade.proto.raft.LinkReport;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.WorkDuration;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.LinkErrors;
import dev.palisade.raft.detect.PhiAccrual;
import dev.palisade.raft.detect.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Converts the beats of failure detectors to frames and back. */
final class BeatCodec {
  private static final int MOST_KNOWN = Membership.MOST_MEMBERS;

  private BeatCodec() {}

  static PeerFrame encode(Beat beat) {
    dev.palisade.proto.raft.Beat.Builder wire =
        dev.palisade.proto.raft.Beat.newBuilder()
            .setRun(beat.run())
            .setNumber(beat.number())
            .setSentNanos(beat.sentNanos())
            .setSentWallMillis(beat.sentWallMillis());
    Beat.Echo echo = beat.echo();
    if (echo != null) {
      wire.setEcho(
          BeatEcho.newBuilder()
              .setRun(echo.run())
              .setSentNanos(echo.sentNanos())
              .setSentWallMillis(echo.sentWallMillis())
              .setReceivedNanos(echo.receivedNanos())
              .setReceivedWallMillis(echo.receivedWallMillis()));
    }
    beat.known()
        .forEach(
            (observer, version) ->
                wire.addKnown(
                    KnownReport.newBuilder().setObserver(observer.value()).setVersion(version)));
    beat.reports().forEach(report -> wire.addReports(encode(report)));
    beat.probes().forEach(probe -> wire.addProbes(SwimCodec.encode(probe)));
    return PeerFrame.newBuilder().setBeat(wire).build();
  }

  /**
   * The beat of a frame.
   *
   * @throws IllegalArgumentException if it is too long or names an impossible node
   */
  static Beat decode(dev.palisade.proto.raft.Beat wire) {
    limit(wire.getKnownCount(), MOST_KNOWN, "known reports");
    limit(wire.getReportsCount(), Beat.MOST_REPORTS, "reports");
    limit(wire.getProbesCount(), Beat.MOST_PROBES, "probes");
    TreeMap<NodeId, Long> known = new TreeMap<>();
    wire.getKnownList()
        .forEach(each -> known.put(new NodeId(each.getObserver()), each.getVersion()));
    List<Report> reports = new ArrayList<>();
    wire.getReportsList().forEach(report -> reports.add(decode(report)));
    BeatEcho echo = wire.getEcho();
    return new Beat(
        wire.getRun(),
        wire.getNumber(),
        wire.getSentNanos(),
        wire.getSentWallMillis(),
        wire.hasEcho()
            ? new Beat.Echo(
                echo.getRun(),
                echo.getSentNanos(),
                echo.getSentWallMillis(),
                echo.getReceivedNanos(),
                echo.getReceivedWallMillis())
            : null,
        known,
        reports,
        wire.getProbesList().stream().flatMap(probe -> SwimCodec.decode(probe).stream()).toList());
  }

  private static HealthReport encode(Report report) {
    Report.Vitals vitals = report.vitals();
    HealthReport.Builder wire =
        HealthReport.newBuilder()
            .setObserver(report.observer().value())
            .setVersion(report.version())
            .setLeads(vitals.leads())
            .setDisk(encode(vitals.disk()))
            .setApply(encode(vitals.apply()))
            .setCommit(encode(vitals.commit()))
            .setLatePermille(vitals.latePermille())
            .setQueueEntries(vitals.queue().entries())
            .setQueueRisingWindows(vitals.queue().risingWindows())
            .setFailedCanaries(vitals.failedCanaries())
            .setWaitMicros(vitals.waitMicros())
            .setStanding(vitals.standing().ordinal());
    for (Report.Link link : report.links()) {
      wire.addLinks(
          LinkReport.newBuilder()
              .setPeer(link.peer().value())
              .setPhi(link.phi())
              .setSilentMillis(link.silentMillis())
              .setLostPermille(link.lostPermille())
              .setLatePermille(link.latePermille())
              .setRoundTripMicros(link.roundTripMicros())
              .setClockOffsetMillis(link.clock().offsetMillis())
              .setClockErrorMillis(link.clock().errorMillis())
              .setClockDriftPpm(link.clock().driftPpm())
              .setUnacknowledgedMillis(link.requests().unacknowledgedMillis())
              .setReplication(encode(link.requests().replication()))
              .setErrors(link.requests().errors().count())
              .setErrorCause(link.requests().errors().cause().ordinal()));
    }
    return wire.build();
  }

  private static Report decode(HealthReport wire) {
    limit(wire.getLinksCount(), Report.MOST_LINKS, "links");
    List<Report.Link> links = new ArrayList<>();
    for (LinkReport link : wire.getLinksList()) {
      double phi = link.getPhi();
      links.add(
          new Report.Link(
              new NodeId(link.getPeer()),
              phi >= 0 && phi <= PhiAccrual.MOST ? phi : 0,
              link.getSilentMillis(),
              link.getLostPermille(),
              link.getLatePermille(),
              link.getRoundTripMicros(),
              new Report.Clock(
                  link.getClockOffsetMillis(), link.getClockErrorMillis(), link.getClockDriftPpm()),
              requests(link)));
    }
    return new Report(
        new NodeId(wire.getObserver()),
        wire.getVersion(),
        new Report.Vitals(
            wire.getLeads(),
            decode(wire.getDisk()),
            decode(wire.getApply()),
            decode(wire.getCommit()),
            wire.getLatePermille(),
            new Report.Queue(wire.getQueueEntries(), wire.getQueueRisingWindows()),
            wire.getFailedCanaries(),
            wire.getWaitMicros(),
            standing(wire.getStanding())),
        links);
  }

  /** Nobody should rely on a node whose standing only a later release knows. */
  private static Report.Standing standing(int code) {
    Report.Standing[] all = Report.Standing.values();
    return code >= 0 && code < all.length ? all[code] : Report.Standing.NOT_READY;
  }

  private static Report.Requests requests(LinkReport link) {
    LinkErrors.Cause[] causes = LinkErrors.Cause.values();
    int cause = link.getErrorCause();
    return new Report.Requests(
        decode(link.getReplication()),
        link.getUnacknowledgedMillis(),
        new LinkErrors(link.getErrors(), causes[cause > 0 && cause < causes.length ? cause : 0]));
  }

  private static WorkDuration encode(Report.Duration duration) {
    return WorkDuration.newBuilder()
        .setMicros(duration.micros())
        .setUsualMicros(duration.usualMicros())
        .build();
  }

  private static Report.Duration decode(WorkDuration wire) {
    return new Report.Duration(wire.getMicros(), wire.getUsualMicros());
  }

  private static void limit(int count, int most, String what) {
    if (count > most) {
      throw new IllegalArgumentException("a beat with %d %s".formatted(count, what));
    }
  }
}
