package dev.palisade.kv.edge.forward;

import dev.palisade.proto.forward.Attempt;
import java.util.Arrays;
import java.util.BitSet;

/**
 * What a leader remembers of the attempts of one follower's process in its term, so that it runs
 * each at most once. The follower uses a slot for one attempt at a time, with rising numbers, as
 * NFSv4.1 does (RFC 8881, §2.10.6). So the newest number of each slot is enough, and nothing has to
 * be acknowledged. A term has one leader process, so memory is enough too. Not thread-safe.
 */
final class Slots {
  static final int MOST = 65_536;

  private long[] newest = new long[0];

  /** The slots whose newest attempt has ended, and may safely be followed by another. */
  private final BitSet repeatable = new BitSet();

  /** Whether this attempt is new. If so, it never is again. */
  boolean begin(Attempt attempt) {
    int slot = attempt.getSlot();
    if (slot < 0 || slot >= MOST) {
      return false;
    }
    if (slot >= newest.length) {
      newest = Arrays.copyOf(newest, Math.min(MOST, 2 * slot + 1));
    }
    if (attempt.getNumber() <= newest[slot]) {
      return false;
    }
    newest[slot] = attempt.getNumber();
    repeatable.clear(slot);
    return true;
  }

  /** The attempt has ended, and the follower may make another if it does not get the answer. */
  void mayBeRepeated(Attempt attempt) {
    if (isNewest(attempt)) {
      repeatable.set(attempt.getSlot());
    }
  }

  /**
   * Answers a probe: whether the follower should make another attempt. One that has not arrived by
   * now is never run.
   */
  boolean shouldRepeat(Attempt attempt) {
    if (begin(attempt)) {
      mayBeRepeated(attempt);
    }
    return isNewest(attempt) && repeatable.get(attempt.getSlot());
  }

  private boolean isNewest(Attempt attempt) {
    int slot = attempt.getSlot();
    return slot >= 0 && slot < newest.length && newest[slot] == attempt.getNumber();
  }
}
