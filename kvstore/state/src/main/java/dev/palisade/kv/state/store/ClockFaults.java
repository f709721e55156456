package dev.palisade.kv.state.store;

import dev.palisade.raft.Entry;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.clock.HybridClock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the periods in which timestamps did not tell the time. Not thread-safe.
 *
 * <p>Example: at 10:00 a node starts with its clock two hours ahead, so timestamps jump to 12:00.
 * At 10:30 the clock is corrected. Timestamps stand at 12:30, and the leader writes its clock into
 * an entry. The fault reaches back to the jump, and lasts until timestamps move again: from 10:00
 * to 12:30.
 *
 * <p>Another number in these rules needs a new feature level.
 */
public final class ClockFaults {
  private static final int MOST_JUMPS = 32;
  private static final int MOST_FAULTS = 64;
  private static final long DRIFT_MILLIS = 60_000;
  private static final int PAIR_BYTES = 2 * Long.BYTES;

  /** Two adjacent entries that are far apart: the cluster was down or idle, or a clock jumped. */
  private record Jump(long fromHlc, long toHlc) {
    long millis() {
      return Hlc.millis(toHlc) - Hlc.millis(fromHlc);
    }
  }

  private final StateHash hash;
  private final List<Jump> jumps = new ArrayList<>();
  private volatile List<ClockFault> faults = List.of();
  private boolean isOngoing;

  public ClockFaults(StateHash hash) {
    this.hash = hash;
  }

  public void load(Store store) {
    byte[] bytes = store.get(Layout.CLOCK_FAULTS_KEY);
    if (bytes == null) {
      return;
    }
    int pairs = bytes.length < 3 ? 0 : Byte.toUnsignedInt(bytes[1]) + Byte.toUnsignedInt(bytes[2]);
    RowDamage.requireLength("the faults of clocks", bytes, 3 + pairs * PAIR_BYTES);
    ByteBuffer row = ByteBuffer.wrap(bytes).position(3);
    while (jumps.size() < bytes[1]) {
      jumps.add(new Jump(row.getLong(), row.getLong()));
    }
    List<ClockFault> found = new ArrayList<>();
    while (row.hasRemaining()) {
      found.add(new ClockFault(row.getLong(), row.getLong()));
    }
    faults = List.copyOf(found);
    isOngoing = bytes[0] == 1 && !found.isEmpty();
  }

  /** The oldest first; the last one may still grow. Any thread. */
  public List<ClockFault> all() {
    return faults;
  }

  /** Whether timestamps are known to stand still. */
  public boolean isOngoing() {
    return isOngoing;
  }

  public Optional<ClockFault> covering(long hlc) {
    return isOngoing && hlc > faults.getLast().afterHlc()
        ? Optional.of(faults.getLast())
        : faults.stream().filter(fault -> fault.covers(hlc)).findFirst();
  }

  /** Takes the next entry, with its timestamp in the state and that of the entry before. */
  public void note(Entry entry, long previousHlc, long hlc, Batch batch) {
    long millis = Hlc.millis(hlc);
    long wallMillis = Math.clamp(entry.wallMillis().orElse(millis), 0, Hlc.MAX_MILLIS);
    boolean isAhead = millis - wallMillis > HybridClock.TOLERANCE_MILLIS;
    boolean isJump =
        previousHlc != 0 && millis - Hlc.millis(previousHlc) > HybridClock.TOLERANCE_MILLIS;
    // A timestamp that comes from a clock has the counter 0; one that stands still is counted up.
    boolean movesAgain = isOngoing && Hlc.counter(hlc) == 0 && hlc > previousHlc + 1;
    if (!isAhead && !isJump && !movesAgain) {
      return;
    }
    if (!jumps.isEmpty() || !faults.isEmpty()) {
      hash.subtract(Layout.META, Layout.CLOCK_FAULTS_KEY, row());
    }
    if (isJump) {
      add(new Jump(previousHlc, hlc));
    }
    if (isAhead || movesAgain) {
      add(
          isAhead ? beginOfFault(wallMillis, millis - wallMillis) : faults.getLast().afterHlc(),
          hlc);
      isOngoing = isAhead;
    }
    hash.add(Layout.META, Layout.CLOCK_FAULTS_KEY, row());
    batch.put(Layout.CLOCK_FAULTS_KEY, row());
  }

  /**
   * Goes back through the jumps until they explain the lead. If they do not, the clock has drifted,
   * was wrong from the start, or is behind now.
   */
  private long beginOfFault(long wallMillis, long aheadMillis) {
    long now = Hlc.of(wallMillis, 0);
    long begin = now;
    long unexplained = aheadMillis;
    for (Jump jump : jumps.reversed()) {
      unexplained -= jump.millis();
      if (aheadMillis <= DRIFT_MILLIS && unexplained < -DRIFT_MILLIS && jump.toHlc <= now) {
        return begin; // An outage of long ago is no reason for a small step.
      }
      if (jump.fromHlc <= now && unexplained <= HybridClock.TOLERANCE_MILLIS) {
        return jump.fromHlc;
      }
      if (jump.toHlc > now) {
        begin = Math.min(begin, jump.fromHlc);
      }
    }
    return begin;
  }

  /** Keeps the newest jumps, and the longest of the others. */
  private void add(Jump jump) {
    jumps.add(jump);
    if (jumps.size() > MOST_JUMPS) {
      jumps.remove(
          Collections.min(
              jumps.subList(0, MOST_JUMPS / 2), Comparator.comparingLong(Jump::millis)));
    }
  }

  /** Joins faults that overlap, and the two oldest if there are too many. */
  private void add(long afterHlc, long untilHlc) {
    List<ClockFault> next = new ArrayList<>(faults);
    long begin = afterHlc;
    while (!next.isEmpty() && next.getLast().untilHlc() > begin) {
      begin = Math.min(begin, next.removeLast().afterHlc());
    }
    next.add(new ClockFault(begin, untilHlc));
    if (next.size() > MOST_FAULTS) {
      ClockFault oldest = next.removeFirst();
      next.set(0, new ClockFault(oldest.afterHlc(), next.getFirst().untilHlc()));
    }
    faults = List.copyOf(next);
  }

  private byte[] row() {
    ByteBuffer row = ByteBuffer.allocate(3 + (jumps.size() + faults.size()) * PAIR_BYTES);
    row.put((byte) (isOngoing ? 1 : 0)).put((byte) jumps.size()).put((byte) faults.size());
    jumps.forEach(jump -> row.putLong(jump.fromHlc).putLong(jump.toHlc));
    faults.forEach(fault -> row.putLong(fault.afterHlc()).putLong(fault.untilHlc()));
    return row.array();
  }
}
