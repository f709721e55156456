package dev.palisade.sim.oracle;

import dev.palisade.raft.Entry;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.Hlc;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no entry has a timestamp from the future, in a run whose nodes compare their clocks.
 * That holds while the right clocks are a majority that can be heard, so the check ends for good
 * when two clocks are wrong at about the same time, or a process starts with a wrong one. Not
 * thread-safe.
 */
public final class TrueTime {
  /** What the drift of the clocks adds within a run. */
  private static final long DRIFT_MILLIS = 100;

  /** The nodes may still use a reading of a clock that was corrected this long ago. */
  private static final long REMEMBERED_NANOS = 5_000_000_000L;

  private @Nullable NodeId wrong;
  private long wrongUntilNanos;
  private int faults;
  private boolean applies;

  /** From now on the check applies; all clocks are right. */
  public void begin() {
    applies = true;
  }

  /** A node's wall clock jumps ahead. */
  public void clockFails(NodeId node, long nowNanos) {
    applies &= node.equals(wrong) || faults == 0 && nowNanos >= wrongUntilNanos;
    wrong = node;
    faults++;
  }

  /** The jump is undone. */
  public void clockWorks(long nowNanos) {
    faults--;
    wrongUntilNanos = nowNanos + REMEMBERED_NANOS;
  }

  /** A new process knows no other clock yet. */
  public void starts(NodeId node) {
    applies &= faults == 0 || !node.equals(wrong);
  }

  /** An entry is applied at this true time. */
  public void applied(Entry entry, long trueMillis, long maxOffsetMillis) {
    long aheadMillis = Hlc.millis(entry.hlc()) - trueMillis;
    if (applies && aheadMillis > maxOffsetMillis + DRIFT_MILLIS) {
      throw new Violation(
          Oracle.CLOCK_BOUND,
          "entry %s is stamped %,d ms ahead of the true time, although only the clock of %s was wrong"
              .formatted(entry.id(), aheadMillis, wrong));
    }
  }
}
