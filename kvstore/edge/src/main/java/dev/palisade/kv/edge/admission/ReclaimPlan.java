package dev.palisade.kv.edge.admission;

/**
 * Decides when a node makes a pass through its files to free dead data. Nobody knows beforehand how
 * much that frees. So a pass is due whenever half of a tight room has gone, and before a put is
 * refused, but only if something has changed since the last one. Only for the thread that measures.
 */
public final class ReclaimPlan {
  /** Unless puts wait for them, passes for the same reason take a twentieth of the time. */
  private static final int RESTS_PER_PASS = 20;

  private enum Phase {
    RESTING,
    UNDER_WAY,
    /** The next measurement shows what it has freed. */
    ENDED
  }

  private Phase phase = Phase.RESTING;
  private Space.Measurement last = Space.Measurement.NONE;
  private long nowNanos;
  private boolean isAwaited;

  // Of the last pass.
  private long beganNanos;
  private long endedNanos;
  private long dropsAtBegin;
  private long mostRoomSinceBegin = SpaceBudget.UNLIMITED;
  private long roomAtEnd;
  private boolean isForLargePut;

  /** Returns whether this is the first measurement after a pass. */
  boolean observe(Space.Measurement measured, boolean largePutWaits, long atNanos) {
    last = measured;
    nowNanos = atNanos;
    isAwaited = largePutWaits || room() <= 0;
    mostRoomSinceBegin = Math.max(mostRoomSinceBegin, room());
    if (phase != Phase.ENDED) {
      return false;
    }
    phase = Phase.RESTING;
    endedNanos = atNanos;
    roomAtEnd = room();
    return true;
  }

  /** Whether a pass should begin now. If so, {@link #ended} must follow. */
  public boolean begins() {
    if (phase != Phase.RESTING || !last.files().canReclaim() || !isDue()) {
      return false;
    }
    phase = Phase.UNDER_WAY;
    beganNanos = nowNanos;
    dropsAtBegin = last.files().drops();
    mostRoomSinceBegin = room();
    isForLargePut = isAwaited && !last.isTight();
    return true;
  }

  public void ended() {
    phase = Phase.ENDED;
  }

  /** Whether the pass that is under way has freed enough, and may end early. */
  public boolean hasFreedEnough() {
    return phase == Phase.UNDER_WAY && !isForLargePut && !last.isTight();
  }

  /** Whether a put that does not fit should wait for a pass. */
  boolean mayFindRoom() {
    // The last pass may have lacked the room for its own files.
    boolean hasRoomToTryAgain = room() <= 0 && room() - roomAtEnd > step();
    return last.files().canReclaim()
        && (phase != Phase.RESTING || hasDropped() || hasShrunk() || hasRoomToTryAgain);
  }

  /** Whether there has been no room since before the last pass. */
  boolean wasInVain() {
    return phase == Phase.RESTING && mostRoomSinceBegin <= 0;
  }

  private boolean isDue() {
    if (isAwaited && mayFindRoom()) {
      return !wasInVain() || hasRested(1);
    }
    boolean isHalved = hasShrunk() && room() <= mostRoomSinceBegin / 2;
    boolean hasDeadData = hasDropped() || last.files().deadBytes() > step();
    return last.isTight() && (isHalved || (hasDeadData && hasRested(RESTS_PER_PASS)));
  }

  private boolean hasDropped() {
    return last.files().drops() != dropsAtBegin;
  }

  private boolean hasShrunk() {
    return mostRoomSinceBegin - room() > step();
  }

  private boolean hasRested(int passes) {
    return nowNanos - endedNanos >= passes * (endedNanos - beganNanos);
  }

  private long room() {
    return last.tightest().roomBytes();
  }

  private long step() {
    return last.tightest().stepBytes();
  }
}
