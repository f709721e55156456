package dev.palisade.raft;

/**
 * Which features replicas may use with each other, as one number; each new feature raises it. A
 * cluster runs at a level that all of its members support. The level is part of the {@link
 * Membership}. The leader raises it once it knows that every member supports more, and it never
 * falls. So an operator can upgrade the replicas one after the other, and no program receives an
 * entry that it does not know.
 *
 * <p>A node serves at {@link #BASELINE} or higher. The lower levels occur only in stored entries.
 *
 * <ul>
 *   <li>1: the features of the first version
 *   <li>2: {@link EntryKind#STATE_MARK} and {@link EntryKind#STATE_VERDICT}
 *   <li>3: {@link #DRAINING}
 *   <li>4: {@link #ANY_NODE}
 *   <li>5: {@link #ONE_TRANSACTION}
 *   <li>6: {@link #ONE_HISTORY}
 *   <li>7: {@link #ANY_SIZE}
 *   <li>8: {@link #IN_PLACE}
 *   <li>9: {@link #BLOB_FILES}
 *   <li>10: {@link #TRAILING_SLASH}
 *   <li>11: {@link #SWEEP_IN_STEPS}
 *   <li>12: {@link #ETCD_LEASES}
 *   <li>13: {@link #SUCCESSORS}
 *   <li>14: {@link #REVISION_PROOFS}
 *   <li>15: {@link #SPARE_LEASES}
 *   <li>16: {@link #SAFE_DEFAULTS}
 * </ul>
 */
public final class FeatureLevel {
  /** The level of the first configuration of every cluster. */
  public static final int OLDEST = 1;

  /** From this level on, replicas compare their states through the log. */
  public static final int STATE_COMPARISON = 2;

  /**
   * From this level on, the state machine frees what fills its limits, and shares them among
   * principals.
   */
  public static final int DRAINING = 3;

  /**
   * From this level on, followers forward calls and serve reads, and the state machine has what the
   * clients of etcd need.
   */
  public static final int ANY_NODE = 4;

  /**
   * From this level on, all APIs write one kind of transaction, whose steps include those on
   * fences, and the same rules of ownership hold for all of them.
   */
  public static final int ONE_TRANSACTION = 5;

  /**
   * From this level on, the state records where each term began, which tells two copies of a
   * cluster apart.
   */
  public static final int ONE_HISTORY = 6;

  /** From this level on, deletions and leases have any size, and requests may be larger. */
  public static final int ANY_SIZE = 7;

  /**
   * From this level on, a cluster can stand in the place of etcd: members have names and URLs, and
   * passwords may be hashed as etcd hashes them.
   */
  public static final int IN_PLACE = 8;

  /** From this level on, a state and its snapshots may keep long values in files of their own. */
  public static final int BLOB_FILES = 9;

  /**
   * From this level on, the mutex {@code job/} proves the lock key {@code job} if nothing else can.
   */
  public static final int TRAILING_SLASH = 10;

  /** From this level on, an entry drops a limited number of the versions that are compacted. */
  public static final int SWEEP_IN_STEPS = 11;

  /** From this level on, the leases that came from etcd keep etcd's rule of rights. */
  public static final int ETCD_LEASES = 12;

  /**
   * From this level on, a learner may have the name and the address of the voter that it replaces.
   */
  public static final int SUCCESSORS = 13;

  /** From this level on, a prefix can refuse a value as the proof of its lock. */
  public static final int REVISION_PROOFS = 14;

  /** From this level on, one entry can grant a lease and take a place in a lock with it. */
  public static final int SPARE_LEASES = 15;

  /**
   * From this level on, gaps in the revisions keep tokens from repeating, both kinds of lock
   * exclude each other, and only a holder's revision or token passes a protection.
   */
  public static final int SAFE_DEFAULTS = 16;

  /** The level of the last release. No node serves below it, and older peers are refused. */
  public static final int BASELINE = SPARE_LEASES;

  /** What to do about a peer that does not support the baseline. */
  public static final String UPGRADE_STEPS =
      "stop all nodes, upgrade each of them, and start them again";

  private static final int NEWEST = 16;

  private FeatureLevel() {}

  /** The highest level that this program supports. */
  public static int newest() {
    return NEWEST;
  }

  /** Whether a program that supports no higher level cannot share a cluster with this one. */
  public static boolean isBelowBaseline(int level) {
    return level < BASELINE;
  }

  /** Whether data of this level needs a newer program. */
  public static boolean isTooNew(int level) {
    return level > NEWEST;
  }

  /** The level in the payload of a membership entry, as {@code MembershipCodec} encodes it. */
  public static int ofMembership(byte[] payload) {
    return payload.length > 1 && payload[0] == 1 ? Math.max(payload[1], OLDEST) : OLDEST;
  }
}
