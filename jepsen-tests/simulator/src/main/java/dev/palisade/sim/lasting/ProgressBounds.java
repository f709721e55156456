package dev.palisade.sim.lasting;

import dev.palisade.raft.core.CoreConfig;
import dev.palisade.sim.fault.Hardship;
import dev.palisade.sim.world.World;

/**
 * How long things may take under the conditions of a run. All follow from the slowest node, since
 * it may lead, or be needed for a majority.
 *
 * @param syncNanos of the slowest disk that works
 * @param tripNanos a round trip with the turns at both ends
 * @param waitsNanos what an exchange may wait for beside them: timers, pauses and lost messages
 * @param timeoutNanos the longest base of the election timeout
 * @param isAlone whether the leader has no follower
 */
record ProgressBounds(
    long syncNanos,
    long tripNanos,
    long waitsNanos,
    long timeoutNanos,
    boolean isAlone,
    HeavyLoad load) {

  /** A tick of the edge, a heartbeat, and a full link in each direction. */
  private static final long TIMERS_NANOS = 500 * Conditions.MILLI;

  /** With a tenth of the messages lost, so many round trips in a row fail once in ten million. */
  private static final int REPEATS = 10;

  /** Timeouts are random, so ballots can fail by chance. */
  private static final int BALLOTS = 10;

  /**
   * For a leader whose disk hangs or is full. If it reaches no majority that does better, it waits
   * for five disk deadlines.
   */
  private static final long GIVING_WAY_NANOS = 5 * CoreConfig.Timeouts.DEFAULT.diskNanos();

  static ProgressBounds of(World world, Conditions conditions, CoreConfig.Timeouts timeouts) {
    long turn =
        Conditions.MILLI
            + conditions.processors().nanos()
            + (conditions.isStarved() ? Hardship.WAIT_NANOS : 0);
    long sync =
        world.nodes().stream().mapToLong(node -> node.hardware().syncNanos()).max().orElseThrow();
    long trip = conditions.roundTripNanos() + 4 * turn;
    long timeout = Math.max(timeouts.electionNanos(), timeouts.ceilingNanos());
    long pauses = conditions.isStarved() ? conditions.nodes() * Hardship.COLLECTION_NANOS : 0;
    long repeats = conditions.loss() > 0 ? REPEATS * (trip + TIMERS_NANOS) : 0;
    return new ProgressBounds(
        sync + turn,
        trip,
        TIMERS_NANOS + pauses + repeats,
        timeout,
        conditions.nodes() == 1,
        conditions.load());
  }

  /** A ballot takes a timeout, a pre-vote and a vote, which the candidate and the voter sync. */
  long electionNanos(long uselessDisks) {
    return uselessDisks * GIVING_WAY_NANOS
        + BALLOTS * (2 * timeoutNanos + 2 * tripNanos + 2 * syncNanos);
  }

  /** By then a new leader has committed, and all timeouts from before its election have passed. */
  long settlingNanos() {
    return 2 * timeoutNanos + callNanos();
  }

  /**
   * A call goes to the leader and to a majority, and its node learns of the commit. On the leader
   * and on a follower, it waits for a sync and for one entry of each heavy client, and is synced.
   */
  long callNanos() {
    return 4 * tripNanos + 4 * syncNanos + 2 * load.entriesNanos() + waitsNanos;
  }

  /** A deletion is one entry, however wide. Without a follower, it has only the leader's syncs. */
  long deletionNanos() {
    return callNanos() - (isAlone ? 2 * syncNanos : 0);
  }

  /** A renewal waits for steps of work, but neither for whole entries nor for a sync. */
  long renewalNanos() {
    return 4 * tripNanos + 2 * load.stepsNanos() + waitsNanos;
  }

  /** The shortest lease that can be renewed in time, after each third of it. */
  long leaseSeconds() {
    return Math.ceilDiv(3 * renewalNanos(), Conditions.SECOND);
  }

  /**
   * The last renewal arrives and runs out; a checkpoint, the expiry and the waiter's read follow.
   */
  long handoverNanos(long leaseSeconds) {
    return renewalNanos() + leaseSeconds * Conditions.SECOND + 3 * callNanos();
  }

  /** A client may try every node in vain, before it opens a session and writes. */
  long entranceNanos(int nodes, long attemptNanos) {
    return nodes * (attemptNanos + tripNanos) + 2 * callNanos();
  }

  /** For work on all changes of the heavy clients, with a call for each step. */
  long longWorkNanos() {
    return (2 + load.steps()) * callNanos();
  }
}
