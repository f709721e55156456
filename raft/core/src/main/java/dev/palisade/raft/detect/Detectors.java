package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Evacuation.Advice;
import dev.palisade.raft.detect.Report.Vitals;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The failure detectors of one node. Its caller passes the beats of peers, and calls {@link #tick}
 * ten times a second with what the replica measured. A tick returns beats to send, verdicts that
 * began or ended, and sometimes the advice to hand leadership over.
 *
 * <pre>
 *   detectors.received(peer, beat, moment);
 *   Tick tick = detectors.tick(moment, sample, members, voters);
 *   tick.beats().forEach(…send…);
 * </pre>
 *
 * <p>Memory: about 10 KiB for each other member. Not thread-safe.
 */
public final class Detectors {
  /** The time between two ticks. */
  public static final long TICK_NANOS = 100_000_000;

  private static final long BEAT_NANOS = 2 * TICK_NANOS;
  private static final int TICKS_OF_A_WINDOW = 5;

  /** How long a new peer may take until its first beat. */
  private static final long GRACE_NANOS = 5_000_000_000L;

  /** After a standstill, messages that waited for this process still arrive for this long. */
  private static final long AFTERMATH_NANOS = 2_000_000_000;

  /** Clocks cannot be compared more exactly than this on a busy network. */
  private static final long LEAST_TOLERANCE_MILLIS = 25;

  /** A beat for a peer. */
  public record Outgoing(NodeId to, Beat beat) {}

  /**
   * A verdict that began or ended.
   *
   * @param holds whether it began
   */
  public record Change(Verdict verdict, boolean holds) {}

  /**
   * What to do after a tick.
   *
   * @param handOverTo the voter that should lead instead of this node; null if this node should not
   *     hand over
   * @param why the reason; null without a hand-over
   */
  public record Tick(
      List<Outgoing> beats,
      List<Change> changes,
      @Nullable NodeId handOverTo,
      @Nullable Verdict why) {}

  private final NodeId self;
  private final DetectorSettings settings;
  private final long run;
  private final TreeMap<NodeId, LinkWatch> links = new TreeMap<>();
  private final TreeMap<NodeId, Long> numbers = new TreeMap<>();
  private final ReportBook reports = new ReportBook();
  private final VerdictBook verdicts = new VerdictBook();
  private final Evacuation evacuation = new Evacuation();
  private final WorkWatch disk = new WorkWatch();
  private final WorkWatch apply = new WorkWatch();
  private final WorkWatch commit = new WorkWatch();
  private final QueueTrend queue = new QueueTrend();

  private final Lateness lateness = new Lateness();
  private final Absences absences = new Absences();
  private final Probes probes;
  private long extraTimeoutNanos;

  private long ticks;
  private long dueNanos;
  private long version;
  private int failedCanaries;
  private Report.Standing standing = Report.Standing.NOT_READY;

  /** Until then, late messages are the fault of this process. */
  private long ownFaultUntilNanos;

  private Health health;

  /**
   * @param run identifies this process; another number after each start
   */
  public Detectors(NodeId self, DetectorSettings settings, long run) {
    this.self = self;
    this.settings = settings;
    this.run = run;
    probes = new Probes(self, run);
    health = Health.unknown(self);
  }

  /** What this node knows about the cluster. */
  public Health health() {
    return health;
  }

  /**
   * The next tick begins. Call this before passing on the beats that arrived since the last one: if
   * this process stood still, the silence of its peers was its own fault.
   */
  public void wakeUp(long nowNanos) {
    long late = ticks == 0 ? 0 : Math.max(0, nowNanos - dueNanos);
    lateness.add(late);
    if (ticks == 0 || late > Lateness.STANDSTILL_NANOS) {
      ownFaultUntilNanos = nowNanos + AFTERMATH_NANOS;
      links.values().forEach(link -> link.discount(late));
      reports.discount(late);
    }
    if (late > 2 * BEAT_NANOS) {
      absences.add(self, nowNanos);
    }
    dueNanos = nowNanos + TICK_NANOS;
    ticks++;
  }

  /** How much longer than configured the replica should wait for its peers and its disk. */
  public long extraTimeoutNanos() {
    return extraTimeoutNanos;
  }

  /** When the next tick is due, by the monotonic clock. */
  public long dueNanos() {
    return dueNanos;
  }

  /** A beat of a peer arrived. Beats of nodes that are not members are ignored. */
  public void received(NodeId from, Beat beat, Moment at) {
    probes.received(from, beat.probes(), at.nanos());
    LinkWatch link = links.get(from);
    if (link == null || beat.number() == 0) {
      return;
    }
    link.arrived(beat, at, run, at.nanos() - ownFaultUntilNanos < 0);
    reports.knows(from, beat.known());
    beat.reports().stream()
        .filter(report -> !report.observer().equals(self))
        .forEach(report -> reports.add(from, report, at.nanos()));
    Long known = beat.known().get(self);
    if (known != null && ReportBook.isNewer(known, version)) {
      version = known; // Others may still have reports of the process before a restart.
      absences.add(self, at.nanos());
    }
  }

  /** This many of this node's last canaries in a row got no answer. */
  public void canariesFailed(int inARow) {
    failedCanaries = inARow;
  }

  /** Sets the standing that the next reports have. */
  public void stands(Report.Standing now) {
    standing = now;
  }

  /**
   * What the wall clocks of a majority of the members showed when this node's monotonic clock
   * showed 0, in milliseconds since 1970. Empty if no majority agrees now.
   */
  public OptionalLong agreedOriginMillis(Moment now) {
    long tolerance = Math.max(LEAST_TOLERANCE_MILLIS, settings.maxClockOffsetMillis() / 2);
    LongStream.Builder origins = LongStream.builder();
    origins.add(ClockSamples.originMillis(now.wallMillis(), now.nanos()));
    links.values().forEach(link -> link.clockOriginMillis(tolerance, now).ifPresent(origins));
    return MajorityTime.of(origins.build().toArray(), links.size() + 1, tolerance);
  }

  /**
   * Runs a tick, after {@link #wakeUp} and the beats.
   *
   * @param members all members, this node included, ascending
   * @param voters those that may lead
   */
  public Tick tick(Moment now, Sample sample, List<NodeId> members, List<NodeId> voters) {
    List<NodeId> group = Groups.of(self, members, voters);
    follow(group, now.nanos());
    probes.tick(members, now.nanos());
    List<Change> changes = new ArrayList<>();
    Advice advice = null;
    if (ticks % TICKS_OF_A_WINDOW == 0) {
      Report own = report(sample, now.nanos());
      reports.add(self, own, now.nanos());
      TreeMap<NodeId, Report> fresh = reports.fresh(now.nanos());
      allowDelays(own, fresh, voters);
      List<Finding> findings = new ArrayList<>(Judge.findings(self, settings, group, fresh));
      if (2 * fresh.size() > group.size()) {
        findings.addAll(probes.deadOutside(group));
      }
      absences.explain(findings, now.nanos());
      verdicts
          .next(findings, now.nanos())
          .forEach(change -> changes.add(new Change(change.verdict(), change.holds())));
      health =
          new Health(self, List.copyOf(fresh.values()), verdicts.verdicts(), probes.reach(), 0);
      if (settings.evacuates()) {
        advice = evacuation.next(health, voters, sample.leads(), now.nanos());
      }
    }
    List<Outgoing> beats = ticks % 2 == 0 ? beats(now) : List.of();
    return advice == null
        ? new Tick(beats, changes, null, null)
        : new Tick(beats, changes, advice.to(), advice.why());
  }

  private void allowDelays(Report own, TreeMap<NodeId, Report> fresh, List<NodeId> voters) {
    List<Report> concerned = new ArrayList<>(List.of(own));
    long distanceNanos = 0;
    int gaps = 0;
    for (var link : links.entrySet()) {
      Report other = fresh.getOrDefault(link.getKey(), own);
      link.getValue()
          .allow(1_000 * Allowance.micros(List.of(own, other), Allowance.WAITS_OF_A_STEP));
      if (voters.contains(link.getKey())) {
        concerned.add(other);
        // The last beats of a dead voter stay as they were.
        gaps = Math.max(gaps, fresh.containsKey(link.getKey()) ? link.getValue().gaps() : 0);
        distanceNanos = Math.max(distanceNanos, link.getValue().distanceNanos());
      }
    }
    extraTimeoutNanos = Allowance.extraTimeoutNanos(concerned, distanceNanos / 1_000, gaps);
  }

  private void follow(List<NodeId> members, long nowNanos) {
    links.keySet().removeIf(node -> !members.contains(node));
    reports.keep(members::contains);
    for (NodeId member : members) {
      if (!member.equals(self)) {
        links.computeIfAbsent(
            member,
            _ ->
                new LinkWatch(member, settings.phiThreshold(), BEAT_NANOS, nowNanos + GRACE_NANOS));
      }
    }
  }

  private List<Outgoing> beats(Moment now) {
    List<Outgoing> beats = new ArrayList<>();
    TreeMap<NodeId, List<SwimMessage>> due = probes.take();
    links.forEach(
        (peer, link) -> {
          long number = numbers.merge(peer, 1L, Long::sum);
          beats.add(
              new Outgoing(
                  peer,
                  new Beat(
                      run,
                      number,
                      now.nanos(),
                      now.wallMillis(),
                      link.echo(),
                      reports.versions(),
                      reports.takeLackedBy(peer, self, now.nanos()),
                      due.getOrDefault(peer, List.of()))));
          due.remove(peer);
        });
    due.forEach((member, messages) -> beats.add(new Outgoing(member, Beat.of(messages))));
    return beats;
  }

  private Report report(Sample sample, long nowNanos) {
    List<Report.Link> seen = new ArrayList<>();
    links.forEach(
        (peer, link) ->
            seen.add(link.report(nowNanos, sample.peers().getOrDefault(peer, Sample.Peer.NONE))));
    Vitals vitals =
        new Vitals(
            sample.leads(),
            lateness.discount(disk.nextOfDisk(sample.disk())),
            lateness.discount(apply.nextBySize(sample.apply())),
            commit.next(sample.commit()),
            lateness.permille(),
            queue.next(sample.queued()),
            failedCanaries,
            lateness.waitMicros(),
            standing);
    return new Report(self, ++version, vitals, seen);
  }
}
