package dev.palisade.raft.core;

import dev.palisade.raft.NodeId;

/**
 * The settings of one replica, fixed at its start.
 *
 * @param self this replica
 * @param noOpStoredBytes size in the log of an empty entry
 * @param firstStoredBytes size in the log of a leader's first entry
 */
public record CoreConfig(
    NodeId self, Timeouts timeouts, Limits limits, int noOpStoredBytes, int firstStoredBytes) {

  /** For a replica whose first entry as a leader is empty. */
  public CoreConfig(NodeId self, Timeouts timeouts, Limits limits, int noOpStoredBytes) {
    this(self, timeouts, limits, noOpStoredBytes, noOpStoredBytes);
  }

  /** The same with another size of a leader's first entry. */
  public CoreConfig withFirstStoredBytes(int bytes) {
    return new CoreConfig(self, timeouts, limits, noOpStoredBytes, bytes);
  }

  /** Default values where they exist. */
  public static CoreConfig ofDefaults(NodeId self, int noOpStoredBytes) {
    return new CoreConfig(self, Timeouts.DEFAULT, Limits.DEFAULT, noOpStoredBytes);
  }

  /**
   * How long a replica waits.
   *
   * @param electionNanos base of the election timeout: a follower waits a random time of [base, 2 ·
   *     base) for a leader; a leader steps down after base without a quorum
   * @param heartbeatNanos between a leader's heartbeats; well below {@code electionNanos}
   * @param diskNanos how long a write may stay pending before a leader gives way to faster voters
   * @param paceNanos how long a replica collects work for which nobody waits; see {@link Pace}
   * @param ceilingNanos how far the election timeout may grow on busy or distant machines; unless
   *     it exceeds {@code electionNanos}, all timeouts are fixed
   */
  public record Timeouts(
      long electionNanos, long heartbeatNanos, long diskNanos, long paceNanos, long ceilingNanos) {
    /** The default of a server. A leader that is cut off still steps down within two seconds. */
    public static final long USUAL_CEILING_NANOS = 1_500_000_000L;

    private static final long DEFAULT_PACE_NANOS = 4_000_000;

    public static final Timeouts DEFAULT = new Timeouts(300_000_000L, 60_000_000L, 2_000_000_000L);

    /** With the default pace. */
    public Timeouts(long electionNanos, long heartbeatNanos, long diskNanos) {
      this(electionNanos, heartbeatNanos, diskNanos, DEFAULT_PACE_NANOS);
    }

    /** Fixed timeouts. */
    public Timeouts(long electionNanos, long heartbeatNanos, long diskNanos, long paceNanos) {
      this(electionNanos, heartbeatNanos, diskNanos, paceNanos, electionNanos);
    }

    /** The same with another ceiling. */
    public Timeouts upTo(long nanos) {
      return new Timeouts(electionNanos, heartbeatNanos, diskNanos, paceNanos, nanos);
    }

    /** Whether the timeouts follow the machines. */
    public boolean adapt() {
      return ceilingNanos > electionNanos;
    }

    /** As much of a wish for longer timeouts as the ceiling allows. */
    public long allowedExtraNanos(long wishedNanos) {
      return adapt() ? Math.clamp(wishedNanos, 0, ceilingNanos - electionNanos) : 0;
    }

    /** The same with another pace; with 0, nothing is held back. */
    public Timeouts paced(long nanos) {
      return new Timeouts(electionNanos, heartbeatNanos, diskNanos, nanos, ceilingNanos);
    }

    public Timeouts {
      if (heartbeatNanos <= 0 || heartbeatNanos >= electionNanos || diskNanos <= 0) {
        throw new IllegalArgumentException(
            "timeouts must satisfy 0 < heartbeat < election and 0 < disk, were heartbeat "
                + heartbeatNanos
                + " ns, election "
                + electionNanos
                + " ns, disk "
                + diskNanos
                + " ns");
      }
    }
  }

  /**
   * The limits of a replica. Sizes are those of the records in the log.
   *
   * @param appendBytes of one Append; a larger record is sent alone
   * @param appendEntries of one Append
   * @param inflightBytes sent to one follower and not yet acknowledged; beyond this, sending pauses
   * @param inflightEntries likewise
   * @param unappliedBytes in the log and not yet applied; beyond this, the leader refuses
   *     proposals. If the whole log is applied, it accepts a proposal of any size
   */
  public record Limits(
      long appendBytes,
      int appendEntries,
      long inflightBytes,
      int inflightEntries,
      long unappliedBytes) {
    public static final Limits DEFAULT = new Limits(1 << 20, 4096, 8 << 20, 32_768, 64 << 20);

    public Limits {
      if (appendBytes <= 0
          || appendEntries <= 0
          || inflightBytes <= 0
          || inflightEntries <= 0
          || unappliedBytes <= 0) {
        throw new IllegalArgumentException(
            "limits must be positive, were append %d bytes, %d entries; in flight %d bytes, %d entries; unapplied %d bytes"
                .formatted(
                    appendBytes, appendEntries, inflightBytes, inflightEntries, unappliedBytes));
      }
    }
  }
}
