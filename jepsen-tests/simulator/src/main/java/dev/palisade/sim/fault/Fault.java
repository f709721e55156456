package dev.palisade.sim.fault;

import java.util.Locale;

/**
 * One fault.
 *
 * @param number identifies the fault within its plan
 * @param atNanos the simulated time of its start
 * @param durationNanos how long it lasts, or when a process that it ended starts again
 * @param target any number; chooses one or more of the existing nodes
 * @param amount any number; how severe it is, depending on the kind
 */
public record Fault(
    int number, long atNanos, Kind kind, long durationNanos, int target, long amount) {
  /** The families of faults. */
  public enum Family {
    NETWORK,
    PROCESS,
    DISK,
    CLOCK,
    OPERATION,
    MEMBERSHIP
  }

  /** The kinds of faults. */
  public enum Kind {
    /** A node is cut off. */
    ISOLATE(Family.NETWORK),
    /** The leader is cut off. */
    ISOLATE_LEADER(Family.NETWORK),
    /** The next leader is cut off shortly after its election. */
    ISOLATE_NEXT_LEADER(Family.NETWORK),
    /** The leader is paused and cut off, and continues before any message reaches it. */
    MAKE_ZOMBIE(Family.NETWORK),
    /** The nodes are split into two halves. */
    SPLIT(Family.NETWORK),
    /** All nodes are isolated, so there is no quorum. */
    SHATTER(Family.NETWORK),
    /** One direction between two nodes is cut. */
    CUT_ONE_WAY(Family.NETWORK),
    /** Both directions between two nodes are cut. */
    CUT_PAIR(Family.NETWORK),
    /** A node receives no messages. */
    DEAFEN(Family.NETWORK),
    /** No message from a node arrives. */
    MUTE(Family.NETWORK),
    /** Each node reaches only its neighbours. */
    CHAIN(Family.NETWORK),
    /** Only one node connects two halves. */
    BRIDGE(Family.NETWORK),
    /** Messages between two nodes are held back and then arrive all at once. */
    CLOG(Family.NETWORK),
    /** Messages are lost, duplicated and delayed. */
    STORM(Family.NETWORK),
    /** A process is killed. */
    KILL(Family.PROCESS),
    /** The leader's process is killed. */
    KILL_LEADER(Family.PROCESS),
    /** The next leader is killed shortly after its election. */
    KILL_NEXT_LEADER(Family.PROCESS),
    /** For a while, every new leader is cut off at once or killed shortly after its election. */
    CHURN_LEADERS(Family.PROCESS),
    /** A process is paused. */
    PAUSE(Family.PROCESS),
    /** The leader's process is paused. */
    PAUSE_LEADER(Family.PROCESS),
    /** A machine loses power. */
    LOSE_POWER(Family.DISK),
    /** All machines lose power. */
    LOSE_POWER_ALL(Family.DISK),
    /** A machine loses power during one of its next disk operations. */
    LOSE_POWER_WRITING(Family.DISK),
    /** All machines lose power, each during one of its next disk operations. */
    LOSE_POWER_WRITING_ALL(Family.DISK),
    /** The next sync fails and drops the writes that it should make durable. */
    FAIL_SYNC(Family.DISK),
    /** The same on the leader, whose machine then loses power. */
    FAIL_SYNC_LEADER(Family.DISK),
    /** The disk stalls: for a while, nothing becomes durable. */
    STALL_DISK(Family.DISK),
    /** Each sync takes a long time. */
    SLOW_DISK(Family.DISK),
    /** The disk has no room for a new segment. */
    FILL_DISK(Family.DISK),
    /** A bit of the durable log flips, and the process restarts. */
    ROT(Family.DISK),
    /** A bit of the leader's durable log flips, and its process continues. */
    ROT_UNDER_LEADER(Family.DISK),
    /** The hash of a replica's state differs from that of the others. */
    DIVERGE(Family.DISK),
    /** A row of a replica's state becomes unreadable. */
    ROT_STATE(Family.DISK),
    /** The disk is replaced by an empty one. */
    WIPE(Family.DISK),
    /** A wall clock jumps forwards or backwards. */
    STEP_CLOCK(Family.CLOCK),
    /** The leader's wall clock jumps, and its process restarts. */
    STEP_CLOCK_RESTART(Family.CLOCK),
    /** An operator transfers leadership. */
    TRANSFER(Family.OPERATION),
    /** Sessions expire. */
    EXPIRE_SESSIONS(Family.OPERATION),
    /** A replica takes a snapshot, even if none is due. */
    TAKE_SNAPSHOT(Family.OPERATION),
    /** A bit of a snapshot flips, or one of its files loses its end. */
    ROT_SNAPSHOT(Family.DISK),
    /** A process ends, and restarts with the newest program. */
    UPGRADE(Family.OPERATION),
    /** A node is added as a learner. */
    ADD_LEARNER(Family.MEMBERSHIP),
    /** A learner is promoted to a voter. */
    PROMOTE(Family.MEMBERSHIP),
    /** A voter becomes a learner. */
    DEMOTE(Family.MEMBERSHIP),
    /** A member is removed. */
    REMOVE(Family.MEMBERSHIP),
    /** A learner replaces a voter, which is removed. */
    REPLACE(Family.MEMBERSHIP),
    /** In one change, all learners become voters and some voters become learners. */
    SHUFFLE(Family.MEMBERSHIP),
    /** The same, and the nodes that form the new majority are cut off from the old majority. */
    SHUFFLE_AND_SPLIT(Family.MEMBERSHIP),
    /**
     * The same, and the old majority elects a leader while the previous one still believes that it
     * leads.
     */
    STANDOFF(Family.MEMBERSHIP),
    /** A bit of the durable log flips while the process runs. */
    ROT_RUNNING(Family.DISK),
    /** The row with the newest version of a key disappears from a replica's state. */
    LOSE_ROW(Family.DISK),
    /** The list of the state's files is damaged, and the process restarts. */
    ROT_POINTER(Family.DISK),
    /** The manifest of the newest snapshot is damaged, and the process restarts. */
    ROT_MANIFEST(Family.DISK);

    private final Family family;

    Kind(Family family) {
      this.family = family;
    }

    public Family family() {
      return family;
    }
  }

  /** A fault of another kind at the same time. */
  Fault as(Kind other) {
    return new Fault(number, atNanos, other, durationNanos, target, amount);
  }

  /** The same fault with another duration. */
  Fault lasting(long nanos) {
    return new Fault(number, atNanos, kind, nanos, target, amount);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "#%d %.3f s: %s for %.3f s (%d, %d)",
        number,
        atNanos / 1e9,
        kind.name().toLowerCase(Locale.ROOT).replace('_', ' '),
        durationNanos / 1e9,
        target,
        amount);
  }
}
