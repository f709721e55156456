package dev.palisade.kv.state.store;

import dev.palisade.raft.clock.Hlc;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * How a restore or a gap picks its first revision. Each rule reads it from a clock that runs faster
 * than a cluster makes revisions, so a later restore starts higher.
 * docs/internals/decisions/revisions-jump-by-the-clock.md has the assumptions. Logs depend on every
 * number here: never change one.
 *
 * <p>Example: at 2027-01-01T00:00Z, a small jump goes to 4,253,111,627,776, and a large one to
 * 1,798,761,600,000,000.
 */
public enum RevisionJump {
  /** Below feature level 6: the microseconds since 1970 in the timestamp of the entry. */
  BY_TIMESTAMP(1),
  /** 100,000 revisions for each second since 2026; below {@link #SMALL_BELOW} until 2057. */
  SMALL(2),
  /** The microseconds since 1970 on the leader's wall clock. */
  LARGE(3);

  /** Lua's cjson prints 14 digits, and rounds longer numbers. */
  public static final long SMALL_BELOW = 100_000_000_000_000L;

  /** JavaScript holds numbers exactly up to here. */
  private static final long LARGE_BELOW = 1L << 53;

  /** A restore's timestamp and its wall clock are read apart; this much is no leap. */
  private static final long STAMPING_SLACK = 1L << 26;

  /** More revisions than a cluster makes in months at full speed. */
  private static final long LEAP = 1L << 40;

  /** 2026-01-01T00:00Z. */
  private static final long SMALL_SINCE_MILLIS = 1_767_225_600_000L;

  private static final long SMALL_PER_MILLI = 100;
  private static final long LARGE_PER_MILLI = 1_000;

  /** On disk: never renumber. */
  private final byte code;

  RevisionJump(int code) {
    this.code = (byte) code;
  }

  /** The jump that the next entry of this state makes; null for none. */
  public static @Nullable RevisionJump pendingIn(Store store) {
    byte[] row = store.get(Layout.RESTORED_KEY);
    if (row == null) {
      return null;
    }
    return Arrays.stream(values())
        .filter(jump -> Arrays.equals(jump.row(), row))
        .findFirst()
        .orElseThrow(() -> RowDamage.contradiction("the mark of a restore names an unknown jump"));
  }

  /** The row of {@link Layout#RESTORED_KEY}. */
  public byte[] row() {
    return new byte[] {code};
  }

  /**
   * The revision with which the state continues.
   *
   * @param hlc the timestamp of the first entry
   * @param wallMillis the clock of its leader
   */
  public long firstRevision(AppliedPosition backup, long hlc, long wallMillis) {
    return switch (this) {
      case BY_TIMESTAMP -> {
        long micros = Hlc.millis(hlc) * LARGE_PER_MILLI;
        yield micros > backup.revision + 1 ? micros : backup.revision + LEAP;
      }
      case SMALL -> above(backup, byClock(true, wallMillis), wallMillis, SMALL_PER_MILLI);
      case LARGE -> above(backup, byClock(false, wallMillis), wallMillis, LARGE_PER_MILLI);
    };
  }

  /**
   * The revision at which a gap lands at this time: on the line of the jump that has the state's
   * number of digits, with the leaps that the last restore has added.
   *
   * @return 0 if the time is so late that revisions would outgrow their digits
   */
  public static long lineOf(long revision, Epochs.@Nullable Epoch lastRestore, long wallMillis) {
    boolean isSmall = revision < SMALL_BELOW;
    long line = byClock(isSmall, wallMillis);
    if (lastRestore != null) {
      long ahead = lastRestore.firstRevision() - byClock(isSmall, Hlc.millis(lastRestore.hlc()));
      line += Math.max(0, Math.ceilDiv(ahead - STAMPING_SLACK, LEAP)) * LEAP;
    }
    return line < (isSmall ? SMALL_BELOW : LARGE_BELOW) - LEAP ? line : 0;
  }

  private static long byClock(boolean isSmall, long wallMillis) {
    return isSmall
        ? LEAP + (wallMillis - SMALL_SINCE_MILLIS) * SMALL_PER_MILLI
        : wallMillis * LARGE_PER_MILLI;
  }

  /** Passes what the old cluster can have reached. Whole leaps keep two restores apart. */
  private static long above(AppliedPosition backup, long byClock, long wallMillis, long perMilli) {
    // An earlier timestamp comes from a clock that was never set.
    long elapsedMillis = wallMillis - Math.max(Hlc.millis(backup.lastHlc), SMALL_SINCE_MILLIS);
    long reached = backup.revision + (elapsedMillis > 0 ? elapsedMillis * perMilli : LEAP);
    return byClock + Math.max(0, Math.ceilDiv(reached - byClock, LEAP)) * LEAP;
  }
}
