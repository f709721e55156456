package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import java.util.SortedMap;

/**
 * What a replica has measured of its own work.
 *
 * @param leads whether it leads
 * @param disk writes to the log, with their sync
 * @param apply entries that are committed and durable, until the state machine has them
 * @param commit on a leader, entries from their proposal until a majority has them
 * @param queued on a leader, the entries that it has proposed and not applied yet
 * @param peers the requests to each other member
 */
public record Sample(
    boolean leads, Work disk, Work apply, Work commit, long queued, SortedMap<NodeId, Peer> peers) {
  /**
   * One kind of work, measured one piece at a time.
   *
   * @param count pieces since the start
   * @param entries in these pieces
   * @param totalNanos the sum of their durations
   * @param pendingNanos for how long the current piece has made no progress; 0 if there is none
   */
  public record Work(long count, long entries, long totalNanos, long pendingNanos) {
    /** Nothing was measured. */
    public static final Work NONE = new Work(0, 0, 0, 0);
  }

  /**
   * The requests to one peer.
   *
   * @param replication on a leader, entries from their proposal until the peer acknowledges them; a
   *     piece is pending until it is complete
   * @param unacknowledgedNanos on a leader, for how long the peer has acknowledged none of the
   *     entries that it lacks
   * @param errors since the start
   */
  public record Peer(Work replication, long unacknowledgedNanos, LinkErrors errors) {
    /** Nothing was measured. */
    public static final Peer NONE = new Peer(Work.NONE, 0, LinkErrors.NONE);
  }
}
