package dev.palisade.raft.detect;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.List;

/**
 * What one node observes: about itself, and about the messages that it gets from each other node.
 * Reports spread to all nodes; a higher version replaces a lower one.
 *
 * @param links one for each other member, ascending by peer; at most {@link #MOST_LINKS}
 */
public record Report(NodeId observer, long version, Vitals vitals, List<Link> links) {
  /** The limit for links in a report. */
  public static final int MOST_LINKS = Membership.MOST_MEMBERS;

  /**
   * How a node itself is doing.
   *
   * @param leads whether it leads
   * @param disk for a write and its sync
   * @param apply for entries in the state machine
   * @param commit on a leader, from the proposal of an entry until a majority has it
   * @param latePermille for which share of the last ten seconds its threads ran too late
   * @param queue on a leader, the entries that it has proposed and not applied yet
   * @param failedCanaries how many of its last canaries in a row got no answer
   * @param waitMicros how long a thread that wakes must often wait for a processor; 0 on a machine
   *     that has one free
   * @param standing whether another voter may rely on it, and stop
   */
  public record Vitals(
      boolean leads,
      Duration disk,
      Duration apply,
      Duration commit,
      int latePermille,
      Queue queue,
      int failedCanaries,
      long waitMicros,
      Standing standing) {
    /** Those of a node that is ready. */
    public Vitals(
        boolean leads,
        Duration disk,
        Duration apply,
        Duration commit,
        int latePermille,
        Queue queue,
        int failedCanaries,
        long waitMicros) {
      this(
          leads,
          disk,
          apply,
          commit,
          latePermille,
          queue,
          failedCanaries,
          waitMicros,
          Standing.READY);
    }

    /** Those of a node that waits for no processor. */
    public Vitals(
        boolean leads,
        Duration disk,
        Duration apply,
        Duration commit,
        int latePermille,
        Queue queue,
        int failedCanaries) {
      this(leads, disk, apply, commit, latePermille, queue, failedCanaries, 0);
    }

    /** A follower that had nothing to do. */
    public static final Vitals IDLE =
        new Vitals(false, Duration.NONE, Duration.NONE, Duration.NONE, 0, Queue.EMPTY, 0);
  }

  /** Whether a node serves, and will go on. Frames contain the codes: never reorder. */
  public enum Standing {
    /** Also a node whose release reports no standing. */
    READY,
    NOT_READY,
    /** It was asked to stop. */
    LEAVING
  }

  /**
   * The length of a queue and its trend.
   *
   * @param risingWindows for how many windows of half a second in a row it has grown
   */
  public record Queue(long entries, int risingWindows) {
    /** Nothing waits. */
    public static final Queue EMPTY = new Queue(0, 0);

    /** Whether it has grown for a second or longer. */
    public boolean isGrowing() {
      return risingWindows >= 2;
    }
  }

  /**
   * How long something takes now, and how long it usually takes on this node.
   *
   * @param micros the mean, or the age of the oldest unfinished one if that is more; 0 if there was
   *     nothing to do
   * @param usualMicros 0 if unknown
   */
  public record Duration(long micros, long usualMicros) {
    /** There was nothing to do. */
    public static final Duration NONE = new Duration(0, 0);
  }

  /**
   * The messages from one peer.
   *
   * @param phi how suspicious its silence is; see {@link PhiAccrual}
   * @param silentMillis since its last beat, without the time for which the observer stood still
   * @param lostPermille the share of its last 50 beats that never arrived
   * @param latePermille the share of them that arrived much later than usual
   * @param roundTripMicros from a beat to its echo, smoothed; 0 if unknown
   * @param clock of the peer, compared with that of the observer
   * @param requests of the observer to the peer
   */
  public record Link(
      NodeId peer,
      double phi,
      long silentMillis,
      int lostPermille,
      int latePermille,
      long roundTripMicros,
      Clock clock,
      Requests requests) {}

  /**
   * The real requests to one peer.
   *
   * @param replication if the observer leads: from an entry until the peer's disk acknowledges it
   * @param unacknowledgedMillis if the observer leads: for how long the peer has acknowledged none
   *     of the entries that it lacks
   * @param errors of the last five seconds
   */
  public record Requests(Duration replication, long unacknowledgedMillis, LinkErrors errors) {
    /** There were none. */
    public static final Requests NONE = new Requests(Duration.NONE, 0, LinkErrors.NONE);
  }

  /**
   * A peer's wall clock, compared with the observer's.
   *
   * @param offsetMillis how far it is ahead
   * @param errorMillis how wrong that may be at most
   * @param driftPpm how much too fast it runs at least, in millionths; negative if too slow
   */
  public record Clock(long offsetMillis, long errorMillis, long driftPpm) {
    /** Not measured yet. */
    public static final Clock UNKNOWN = new Clock(0, Long.MAX_VALUE / 4, 0);
  }
}
