package dev.palisade.sim.fault;

/**
 * One fault in an otherwise healthy cluster, and what must be true during it. During many faults, a
 * cluster that reacts too slowly is not noticeable; here it is.
 */
public enum Drill {
  NONE,
  /** The leader's disk stalls: another leader must take over, and writes must complete. */
  STALLED_LEADER,
  /** The leader receives no messages: it must step down, and writes must complete. */
  DEAF_LEADER,
  /** The leader is killed: writes must complete soon. */
  DEAD_LEADER,
  /** A follower receives no messages: the leader must stay. */
  DEAF_FOLLOWER,
  /** A follower is cut off and returns: the leader must stay. */
  RETURNING_FOLLOWER,
  /** The link between a follower and the leader is cut, all others work: the leader must stay. */
  PARTED_FROM_LEADER,
  /**
   * One follower after another gets a false hint that the leader's process has ended: the leader
   * must stay.
   */
  FALSE_HINTS,
  /**
   * The leader's machine is suspended until another leader has written. When it resumes, the old
   * leader must not answer reads, although its monotonic clock did not advance.
   */
  SUSPENDED_LEADER,
  /**
   * The same, and when the old leader resumes, a client renews a lease there that the new leader
   * will end.
   */
  SUSPENDED_LESSOR,
  /** A follower is paused. When it continues, its detectors must not accuse the others. */
  PAUSED_OBSERVER,
  /**
   * A bit of the leader's log flips while a follower is down. If the leader finds that when it
   * serves the follower, it must stop and repair itself.
   */
  DAMAGED_LEADER
}
