package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Observes the beats that arrive from one peer. Only the receiver can tell in which direction a
 * link fails: it sees gaps in the numbers, and beats that took longer than usual. The two clocks
 * need not agree, because only changes count: while round trips are as short as ever, the current
 * difference between the sender's and the receiver's time is the usual one. Not thread-safe.
 */
final class LinkWatch {
  /** The beats that count for losses and delays: ten seconds. */
  static final int BEATS = 50;

  /** The newest may still be overtaken by later ones. */
  private static final int NEWEST = 1;

  private static final long LATE_NANOS = 20_000_000;

  /** A beat that is this late has probably waited for a lost packet. */
  private static final long HELD_NANOS = 150_000_000;

  private static final long SANE_NANOS = 60_000_000_000L;

  private final NodeId peer;
  private final PhiAccrual phi;
  private final ClockWatch clock = new ClockWatch();
  private final ClockSamples samples = new ClockSamples();
  private final RequestWatch requests = new RequestWatch();

  private long run;
  private long highest;

  /**
   * Which of the last 64 beats arrived, and which of them late; the lowest bit is the newest beat.
   */
  private long arrived;

  private long late;
  private long held;

  /** How many beats were sent in this run, at most 64. */
  private int expected;

  /** When its first beat came, or is due. A new member cannot acknowledge before it runs. */
  private long beganNanos;

  private long usualTransitNanos;
  private long usualRoundTripNanos;
  private long roundTripNanos;
  private long allowedNanos;
  private Beat.@Nullable Echo echo;

  /**
   * @param firstNanos when the first beat is expected at the latest
   */
  LinkWatch(NodeId peer, double phiThreshold, long beatNanos, long firstNanos) {
    this.peer = peer;
    beganNanos = firstNanos;
    phi = new PhiAccrual(phiThreshold, beatNanos);
    phi.expect(firstNanos);
  }

  /**
   * A beat arrived.
   *
   * @param ownRun identifies this process
   * @param isOwnFault whether this process stood still just before, so that the times mean nothing
   */
  void arrived(Beat beat, Moment at, long ownRun, boolean isOwnFault) {
    if (expected == 0) {
      beganNanos = at.nanos();
    }
    boolean isFirst = expected == 0 || beat.run() != run;
    if (isFirst) {
      run = beat.run();
      highest = beat.number() - 1;
      arrived = 0;
      late = 0;
      held = 0;
      expected = 0;
      usualRoundTripNanos = 0;
      clock.forget();
      requests.restarted();
    }
    phi.heard(at.nanos());
    long ahead = beat.number() - highest;
    if (ahead > 0) {
      arrived = ahead >= Long.SIZE ? 0 : arrived << ahead;
      late = ahead >= Long.SIZE ? 0 : late << ahead;
      held = ahead >= Long.SIZE ? 0 : held << ahead;
      expected = (int) Math.min(Long.SIZE, expected + ahead);
      if (isOwnFault) {
        // What was sent while this process stood still may be lost: its connections ended.
        arrived |= ahead >= Long.SIZE ? -1 : (1L << ahead) - 1;
      }
      highest = beat.number();
      echo =
          new Beat.Echo(run, beat.sentNanos(), beat.sentWallMillis(), at.nanos(), at.wallMillis());
    }
    long bit = ahead > 0 ? 1 : -ahead < Long.SIZE ? 1L << -ahead : 0;
    arrived |= bit;
    long roundTrip = roundTrip(beat, at, ownRun);
    if (roundTrip >= 0) {
      samples.add(beat.sentWallMillis(), roundTrip, at.nanos());
    }
    if (!isOwnFault && isLate(beat, at, roundTrip, isFirst)) {
      late |= bit;
      held |= at.nanos() - beat.sentNanos() - usualTransitNanos > HELD_NANOS ? bit : 0;
    }
  }

  /** Whether the beat took much longer than usual; also learns what is usual. */
  private boolean isLate(Beat beat, Moment at, long roundTrip, boolean isFirst) {
    long transit = at.nanos() - beat.sentNanos();
    boolean isUsual = roundTrip >= 0 && roundTrip <= 3 * usualRoundTripNanos + LATE_NANOS / 2;
    if (roundTrip >= 0) {
      learn(beat, at, roundTrip);
    }
    long more = transit - usualTransitNanos;
    if (isFirst || isUsual && Math.abs(more) > LATE_NANOS) {
      usualTransitNanos = transit; // A clock stood still; the message was not late.
      return false;
    }
    if (more <= LATE_NANOS) {
      usualTransitNanos += more / 8;
      return false;
    }
    return more > LATE_NANOS + allowedNanos;
  }

  /** The processors at the two ends explain this much delay. */
  void allow(long nanos) {
    allowedNanos = nanos;
  }

  /** The time of both ways, without the time at the peer; negative if unknown. */
  private static long roundTrip(Beat beat, Moment at, long ownRun) {
    Beat.Echo back = beat.echo();
    if (back == null || back.run() != ownRun) {
      return -1;
    }
    long nanos = at.nanos() - back.sentNanos() - (beat.sentNanos() - back.receivedNanos());
    return nanos < SANE_NANOS ? nanos : -1;
  }

  private void learn(Beat beat, Moment at, long roundTrip) {
    boolean isFirst = usualRoundTripNanos == 0;
    roundTripNanos = isFirst ? roundTrip : roundTripNanos + (roundTrip - roundTripNanos) / 8;
    // Follows a shorter one at once, and a longer one within some minutes.
    long slightlyMore = usualRoundTripNanos + usualRoundTripNanos / 512 + 1;
    usualRoundTripNanos = isFirst ? roundTrip + 1 : Math.min(slightlyMore, roundTrip + 1);
    Beat.Echo back = beat.echo();
    if (back != null) {
      double there = back.receivedWallMillis() - back.sentWallMillis();
      double here = beat.sentWallMillis() - at.wallMillis();
      clock.compared((there + here) / 2, roundTrip / 1e6, at.nanos());
    }
  }

  /** This process stood still for this long. */
  void discount(long nanos) {
    phi.discount(nanos);
  }

  /** The last beat of the peer, to be sent back to it; null if there was none. */
  Beat.@Nullable Echo echo() {
    return echo;
  }

  /** See {@link ClockSamples#originMillis(long, Moment)}. */
  OptionalLong clockOriginMillis(long mostRoundTripMillis, Moment now) {
    return samples.originMillis(mostRoundTripMillis, now);
  }

  /** A round trip that no single pause has lengthened. */
  long distanceNanos() {
    return samples.leastRoundTripNanos();
  }

  /** How often the last 64 beats were interrupted, by one or more that were lost or held up. */
  int gaps() {
    long missed = expected == 0 ? 0 : (~arrived | held) & (-1L >>> (Long.SIZE - expected));
    return Long.bitCount(missed & ~(missed << 1));
  }

  /** Ends a window. */
  Report.Link report(long nowNanos, Sample.Peer requested) {
    int counted = Math.min(BEATS, Math.max(0, expected - NEWEST));
    long window = counted == 0 ? 0 : -1L >>> (Long.SIZE - counted);
    int lost = Long.bitCount(~(arrived >>> NEWEST) & window);
    return new Report.Link(
        peer,
        phi.phi(nowNanos),
        phi.silentNanos(nowNanos) / 1_000_000,
        1_000 * lost / BEATS,
        1_000 * Long.bitCount(late & -1L >>> (Long.SIZE - BEATS)) / BEATS,
        roundTripNanos / 1_000,
        clock.clock(),
        requests.next(
            new Sample.Peer(
                requested.replication(),
                Math.clamp(nowNanos - beganNanos, 0, Math.max(0, requested.unacknowledgedNanos())),
                requested.errors())));
  }
}
