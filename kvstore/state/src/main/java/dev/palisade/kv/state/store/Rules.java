package dev.palisade.kv.state.store;

import dev.palisade.raft.FeatureLevel;

/**
 * What the state machine does differently at each feature level. A stored entry keeps its outcome
 * for ever, so it is applied by the rules of its level. A node serves only from {@link
 * FeatureLevel#BASELINE} on, so the rules below that serve only the replay.
 *
 * <p>Each difference has a method, in the order of the levels. Other code compares no levels.
 */
public record Rules(int level) {
  /** The rules before the first membership entry. */
  static final Rules FIRST = new Rules(FeatureLevel.OLDEST);

  /** The rules of a new entry. */
  public static final Rules NEWEST = new Rules(FeatureLevel.newest());

  /** Those of a state from etcd. Members convert their copies one by one: never change. */
  public static final Rules IMPORTED = new Rules(FeatureLevel.IN_PLACE);

  /** The first ones under which a restore makes a small jump. */
  public static final Rules OF_SMALL_JUMP = new Rules(FeatureLevel.ONE_HISTORY);

  /**
   * The rules of a restored state. 0.2.0 may have recovered it from a newer log, without the rules
   * of that log; its format tells.
   */
  static Rules inherited(int level, int format) {
    boolean isRight = format >= StateFormat.ONE_HISTORY || level < FeatureLevel.ONE_HISTORY;
    return new Rules(isRight ? level : FeatureLevel.ANY_NODE);
  }

  /**
   * Whether a leader may propose a command of this level. Its state may lag, but its log has the
   * baseline.
   */
  public boolean admits(int commandLevel) {
    return commandLevel <= Math.max(level, FeatureLevel.BASELINE);
  }

  /** Whether an entry of this level is read. The first commands were read at every level. */
  public boolean reads(int commandLevel) {
    return commandLevel <= level || commandLevel < FeatureLevel.ANY_NODE;
  }

  /** Whether these are at least as new as those. */
  boolean include(Rules other) {
    return level >= other.level;
  }

  /** The format that keeps a program without these rules from opening the state; 0 for any. */
  int format() {
    if (sweepsInSteps()) {
      return StateFormat.NEWEST;
    }
    return recordsTermsAndClocks() ? StateFormat.ONE_HISTORY : 0;
  }

  /** A membership entry gives a new cluster its identity. */
  public boolean identifiesCluster() {
    return level >= FeatureLevel.DRAINING;
  }

  /** At the limit of fences, free ones are forgotten. */
  public boolean forgetsFreeFences() {
    return level >= FeatureLevel.DRAINING;
  }

  /** At the limit of sessions, a new one replaces an old one. */
  public boolean replacesOldSessions() {
    return level >= FeatureLevel.DRAINING;
  }

  /** A principal gets only a share of each limit. */
  public boolean sharesLimits() {
    return level >= FeatureLevel.DRAINING;
  }

  /** A full limit is answered with "no room", which a client may repeat. */
  public boolean answersNoRoom() {
    return level >= FeatureLevel.DRAINING;
  }

  /** A right to watch covers only the revisions since it was given. */
  public boolean datesWatchRights() {
    return level >= FeatureLevel.DRAINING;
  }

  /** The sessions of a principal end with it. */
  public boolean endsSessionsOfDroppedPrincipals() {
    return level >= FeatureLevel.DRAINING;
  }

  /** All transactions run as steps, and prove a lock in the same way. */
  public boolean hasOneTransaction() {
    return level >= FeatureLevel.ONE_TRANSACTION;
  }

  /** To revoke the lease of another owner takes the rights to its keys and locks. */
  public boolean guardsRevokes() {
    return level >= FeatureLevel.ONE_TRANSACTION;
  }

  /** Lease ids come from the clock, so they never repeat. */
  public boolean leaseIdsFollowClock() {
    return level >= FeatureLevel.ONE_TRANSACTION;
  }

  /** The state records where each term began, and when a clock was wrong. */
  public boolean recordsTermsAndClocks() {
    return level >= FeatureLevel.ONE_HISTORY;
  }

  /** A restore makes a small jump by default. */
  public boolean jumpsLittle() {
    return level >= FeatureLevel.ONE_HISTORY;
  }

  /** Deletions and leases have any size, and requests may be larger. */
  public boolean takesAnySize() {
    return level >= FeatureLevel.ANY_SIZE;
  }

  /** Long values may have files of their own. */
  public boolean allowsBlobFiles() {
    return level >= FeatureLevel.BLOB_FILES;
  }

  /** A mutex whose name ends with a slash proves the lock key without it. */
  public boolean ranksKeysAfterSlashes() {
    return level >= FeatureLevel.TRAILING_SLASH;
  }

  /** An entry drops only some of the compacted versions. */
  public boolean sweepsInSteps() {
    return level >= FeatureLevel.SWEEP_IN_STEPS;
  }

  /** The leases that came from etcd keep etcd's rule of rights. */
  public boolean keepsRightsOfEtcdLeases() {
    return level >= FeatureLevel.ETCD_LEASES;
  }

  /** A revoke bars a spare id that has no lease yet. */
  public boolean barsSpareIds() {
    return level >= FeatureLevel.SPARE_LEASES;
  }

  /** Gaps in the revisions keep tokens from repeating. */
  public boolean leavesGaps() {
    return level >= FeatureLevel.SAFE_DEFAULTS;
  }

  /** A native lock and the etcd lock of its name exclude each other. */
  public boolean joinsLocksOfOneName() {
    return level >= FeatureLevel.SAFE_DEFAULTS;
  }

  /** Only a holder's revision or token passes a protection. */
  public boolean provesStrictly() {
    return level >= FeatureLevel.SAFE_DEFAULTS;
  }

  /** Only a forced grant takes a lock from its holder. */
  public boolean protectsHeldLocks() {
    return level >= FeatureLevel.SAFE_DEFAULTS;
  }

  /** One command can replace a protection. */
  public boolean replacesProtections() {
    return level >= FeatureLevel.SAFE_DEFAULTS;
  }
}
