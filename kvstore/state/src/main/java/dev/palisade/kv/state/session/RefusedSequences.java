package dev.palisade.kv.state.session;

import dev.palisade.kv.state.command.Limits;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The sequences in a session's window that were refused because there was no room, one bit each. A
 * refusal must be kept like any answer: otherwise a late retry could run a command that was
 * reported as not applied. But it must not need the room that is missing. Not thread-safe.
 */
final class RefusedSequences {
  /** The size of these bits in a row. */
  static final int ROW_BYTES = Limits.UNACKNOWLEDGED / Byte.SIZE;

  // Indexed by sequence modulo the window. Null if there is none, which is the normal case.
  private @Nullable BitSet bits;

  void add(long sequence) {
    BitSet current = bits;
    if (current == null) {
      current = new BitSet(Limits.UNACKNOWLEDGED);
      bits = current;
    }
    current.set(slot(sequence));
  }

  boolean contains(long sequence) {
    BitSet current = bits;
    return current != null && current.get(slot(sequence));
  }

  boolean isEmpty() {
    return bits == null;
  }

  /** Moves the window: its first sequence was {@code from} and is now {@code toExclusive}. */
  void forget(long from, long toExclusive) {
    BitSet current = bits;
    if (current == null) {
      return;
    }
    long most = Math.min(toExclusive - from, Limits.UNACKNOWLEDGED);
    for (long sequence = from; sequence < from + most; sequence++) {
      current.clear(slot(sequence));
    }
    bits = current.isEmpty() ? null : current;
  }

  /** Writes {@link #ROW_BYTES} bytes. */
  void write(byte[] row, int offset) {
    BitSet current = bits;
    if (current != null) {
      byte[] bytes = current.toByteArray();
      System.arraycopy(bytes, 0, row, offset, bytes.length);
    }
  }

  /** Reads the output of {@link #write}. */
  void read(byte[] row, int offset) {
    byte[] bytes = Arrays.copyOfRange(row, offset, offset + ROW_BYTES);
    BitSet read = new BitSet(Limits.UNACKNOWLEDGED);
    read.or(BitSet.valueOf(bytes));
    bits = read.isEmpty() ? null : read;
  }

  private static int slot(long sequence) {
    return (int) (sequence & (Limits.UNACKNOWLEDGED - 1));
  }
}
