package dev.palisade.client.internal.engine;

/**
 * The sequences of one session: the next one, and the one below which all were answered.
 *
 * <p>A1: {@code acknowledgedBelow ≤ nextSequence ≤ acknowledgedBelow + SIZE}. A2: all sequences
 * below {@code acknowledgedBelow} are settled, and {@code acknowledgedBelow} itself is not.
 */
final class AckWindow {
  /** The store keeps this many unacknowledged answers of a session. */
  static final int SIZE = 4_096;

  /** Bit {@code sequence mod SIZE} is set if the sequence is settled and an earlier one is not. */
  private final long[] settled = new long[SIZE / Long.SIZE];

  private long next = 1;
  private long acknowledgedBelow = 1;

  /** Whether the window has room for another sequence. */
  boolean hasRoom() {
    return next - acknowledgedBelow < SIZE;
  }

  /** Takes the next sequence; call it only if there is room. */
  long take() {
    // Keeps A1.
    Invariant.check(hasRoom(), "no more than 4,096 sequences are open", acknowledgedBelow, next);
    return next++;
  }

  /** Settles a sequence: the client will not send it again. */
  void settle(long sequence) {
    Invariant.check(
        sequence >= acknowledgedBelow, "a sequence is settled once", sequence, acknowledgedBelow);
    Invariant.check(sequence < next, "only what was handed out is settled", sequence, next);
    set(sequence, true);
    // Keeps A2.
    while (acknowledgedBelow < next && isSet(acknowledgedBelow)) {
      set(acknowledgedBelow, false);
      acknowledgedBelow++;
    }
  }

  /** Every sequence below this one is settled. */
  long acknowledgedBelow() {
    return acknowledgedBelow;
  }

  private boolean isSet(long sequence) {
    int bit = (int) (sequence % SIZE);
    return (settled[bit >>> 6] & (1L << bit)) != 0;
  }

  private void set(long sequence, boolean on) {
    int bit = (int) (sequence % SIZE);
    if (on) {
      settled[bit >>> 6] |= 1L << bit;
    } else {
      settled[bit >>> 6] &= ~(1L << bit);
    }
  }
}
