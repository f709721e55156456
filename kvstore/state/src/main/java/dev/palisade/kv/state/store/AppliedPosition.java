package dev.palisade.kv.state.store;

import dev.palisade.raft.Invariant;
import java.util.Locale;

/**
 * The position of the state in the log. It is the one row that every batch writes. Not thread-safe.
 *
 * <p>P1: {@code compactedRevision} is at most {@code revision}. P2: timestamps rise with revisions,
 * and only revisions of one entry share one. P3: {@code sweptRevision} is at most {@code
 * compactedRevision}.
 */
public final class AppliedPosition {
  private static final int ROW_BYTES = 9 * Long.BYTES;

  /** The index of the last entry in the state. */
  public long appliedIndex;

  /** The term of the last entry in the state. */
  public long appliedTerm;

  /** 1 for an empty store. */
  public long revision = 1;

  /** Reads below it are refused; 0 if nothing was compacted. */
  public long compactedRevision;

  /** The timestamp of {@code compactedRevision}, whose own row may be deleted. */
  public long compactedHlc;

  /** The highest timestamp of any entry in the state, compared unsigned. */
  public long lastHlc;

  /** Up to this revision, all versions that no read can see are dropped. */
  public long sweptRevision;

  /**
   * So many changes of the following revision are swept too. The row has it only if it is not 0.
   */
  public int sweptChanges;

  /** Whether a compaction was decided but has not dropped all versions yet. */
  public boolean isSweeping() {
    return sweptRevision < compactedRevision;
  }

  /**
   * Reads the position of the state in this store; initializes an empty store.
   *
   * @return the hash of its rows
   * @throws IllegalStateException if the state in the store has another format
   * @throws StateDamagedException if rows are missing
   */
  public StateHash open(Store store) {
    byte[] format = store.get(Layout.FORMAT_KEY);
    if (format == null) {
      Batch first = new Batch();
      first.put(Layout.FORMAT_KEY, Layout.formatRow());
      store.write(first);
    } else {
      Layout.requireFormat(format);
    }
    byte[] row = store.get(Layout.POSITION_KEY);
    if (row == null) {
      requireNothingBut(store, format == null ? "the format" : "the position");
      return new StateHash(0, 0);
    }
    if (format == null) {
      throw RowDamage.missing("the format", "the position exists");
    }
    readRow(row);
    return hashOfRow(row);
  }

  /** Before the first batch, the meta table is empty; later it has all of its rows. */
  private static void requireNothingBut(Store store, String missing) {
    byte[] from = Layout.MEMBERSHIP_KEY;
    byte[] toExclusive = Layout.endOf(Layout.ACCESS);
    try (Store.Cursor rows = store.scan(from, toExclusive, Store.Direction.ASCENDING)) {
      if (rows.valid()) {
        throw RowDamage.missing(missing, "the state is not empty");
      }
    }
  }

  public byte[] row(StateHash hash) {
    Invariant.check(
        compactedRevision <= revision,
        "P1: compacted revision %d ≤ newest %d",
        compactedRevision,
        revision);
    Invariant.check(
        sweptRevision <= compactedRevision,
        "P3: swept revision %d ≤ compacted %d",
        sweptRevision,
        compactedRevision);
    byte[] row = new byte[ROW_BYTES + (sweptChanges == 0 ? 0 : Integer.BYTES)];
    BigEndian.putLong(row, 0, appliedIndex);
    BigEndian.putLong(row, 8, revision);
    BigEndian.putLong(row, 16, compactedRevision);
    BigEndian.putLong(row, 24, compactedHlc);
    BigEndian.putLong(row, 32, lastHlc);
    BigEndian.putLong(row, 40, hash.sum1());
    BigEndian.putLong(row, 48, hash.sum2());
    BigEndian.putLong(row, 56, sweptRevision);
    BigEndian.putLong(row, 64, appliedTerm);
    if (sweptChanges != 0) {
      BigEndian.putInt(row, ROW_BYTES, sweptChanges);
    }
    return row;
  }

  /**
   * @throws StateDamagedException if it is malformed
   */
  public void readRow(byte[] row) {
    requireLength(row);
    sweptChanges = row.length == ROW_BYTES ? 0 : BigEndian.getInt(row, ROW_BYTES);
    appliedIndex = BigEndian.getLong(row, 0);
    revision = BigEndian.getLong(row, 8);
    compactedRevision = BigEndian.getLong(row, 16);
    compactedHlc = BigEndian.getLong(row, 24);
    lastHlc = BigEndian.getLong(row, 32);
    sweptRevision = BigEndian.getLong(row, 56);
    appliedTerm = BigEndian.getLong(row, 64);
    if (compactedRevision > revision
        || sweptRevision > compactedRevision
        || sweptChanges < 0
        || (sweptChanges > 0 && !isSweeping())) {
      throw RowDamage.contradiction(
          String.format(
              Locale.ROOT,
              "the position says revision %d, compacted %d, swept %d",
              revision,
              compactedRevision,
              sweptRevision));
    }
  }

  /**
   * The hash that {@link #row} stored.
   *
   * @throws StateDamagedException if it is malformed
   */
  public static StateHash hashOfRow(byte[] row) {
    requireLength(row);
    return new StateHash(BigEndian.getLong(row, 40), BigEndian.getLong(row, 48));
  }

  private static void requireLength(byte[] row) {
    if (row.length != ROW_BYTES + Integer.BYTES) {
      RowDamage.requireLength("the position", row, ROW_BYTES);
    }
  }

  /**
   * The hash of the whole state: the sum over its elements and the values that only this row has.
   */
  public byte[] seal(StateHash sum) {
    byte[] numbers = new byte[3 * Long.BYTES];
    BigEndian.putLong(numbers, 0, revision);
    BigEndian.putLong(numbers, 8, compactedRevision);
    BigEndian.putLong(numbers, 16, lastHlc);
    StateHash sealed = sum.copy();
    sealed.add(Layout.META, Layout.POSITION_KEY, numbers);
    return sealed.toBytes();
  }
}
