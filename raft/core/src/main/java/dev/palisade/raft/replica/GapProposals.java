package dev.palisade.raft.replica;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.HybridClock;
import dev.palisade.raft.core.GapNeed;
import dev.palisade.raft.core.RaftCore;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The driver's part in the gaps that the core asks for: it notices restarts of peers and leaps of
 * the clock, and delays a gap until the time in it can be trusted. Only the replica's turn calls
 * it.
 */
final class GapProposals {
  /**
   * Three comparisons of clocks. After that, no majority agrees on the time, and the leader's own
   * clock must do.
   */
  private static final long MAX_CLOCK_WAIT_NANOS = 600_000_000;

  private final RaftCore core;
  private final HybridClock clock;
  private final boolean isWanted;
  private final TreeMap<NodeId, Long> runs = new TreeMap<>();

  /** Until then, a gap waits for the majority's time. */
  private long clockWaitUntilNanos;

  /** What the clock showed at the monotonic time 0, as of this leader's last gap. */
  private OptionalLong gapOriginMillis = OptionalLong.empty();

  /**
   * @param isWanted see {@link dev.palisade.raft.StateMachine#needsGaps}
   */
  GapProposals(RaftCore core, HybridClock clock, boolean isWanted) {
    this.core = core;
    this.clock = clock;
    this.isWanted = isWanted;
    // A state without entries has nothing to skip.
    clockWaitUntilNanos = core.status().lastIndex() == 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
  }

  /** A peer has connected. Returns whether the core must hear that it may have restarted. */
  boolean isNewRun(NodeId peer, long run) {
    runs.keySet().removeIf(each -> !core.membership().isMember(each));
    Long before = runs.put(peer, run);
    return applies() && (before == null || before != run);
  }

  /** A majority can talk, so its clocks are compared from now on. */
  void leaderKnown(long nowNanos) {
    clockWaitUntilNanos = Math.min(clockWaitUntilNanos, nowNanos + MAX_CLOCK_WAIT_NANOS);
  }

  GapNeed need(long nowNanos) {
    GapNeed need = applies() ? core.gapNeed(nowNanos) : GapNeed.NONE;
    if (need == GapNeed.NONE && hasClockLeapt(nowNanos)) {
      return GapNeed.DUE;
    }
    return need == GapNeed.DUE && awaitsClocks(nowNanos) ? GapNeed.WAIT : need;
  }

  void proposed(long nowNanos) {
    gapOriginMillis = OptionalLong.of(originMillis(nowNanos));
  }

  void leadershipLost() {
    gapOriginMillis = OptionalLong.empty();
  }

  /**
   * Then the last gap had too early a time, or the machine was suspended with its monotonic clock.
   * A node alone has nobody to confirm the leap.
   */
  private boolean hasClockLeapt(long nowNanos) {
    return gapOriginMillis.isPresent()
        && core.membership().voters().size() > 1
        && originMillis(nowNanos) - gapOriginMillis.getAsLong() > HybridClock.TOLERANCE_MILLIS;
  }

  private long originMillis(long nowNanos) {
    return clock.wallMillis() - nowNanos / 1_000_000;
  }

  /** A clock that is far ahead would spend revisions for good. */
  private boolean awaitsClocks(long nowNanos) {
    Membership membership = core.membership();
    return !clock.knowsMajorityTime()
        && membership.voters().size() > 1
        && nowNanos < clockWaitUntilNanos;
  }

  private boolean applies() {
    return isWanted && FeatureLevels.leavesGaps(core.membership());
  }
}
