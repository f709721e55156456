package dev.palisade.kv.state.store;

import dev.palisade.raft.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * Where the newest terms of this history began, also those before a restore. A copy of a cluster
 * elects its own leader, so this table shows where the two diverged, even when the log is gone. Not
 * thread-safe.
 */
public final class TermStarts {
  /** How many terms the table keeps. Another number needs a new feature level. */
  public static final int KEPT = 1_024;

  private static final int ROW_BYTES = 2 * Long.BYTES;

  private final StateHash hash;
  private volatile List<TermStart> starts = List.of();

  public TermStarts(StateHash hash) {
    this.hash = hash;
  }

  /** Reads the table. */
  public void load(Store store) {
    List<TermStart> found = new ArrayList<>();
    byte[] from = {Layout.TERMS};
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.TERMS), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        byte[] row = rows.value();
        RowDamage.requireLength("the key of a term", rows.key(), 1 + Long.BYTES);
        RowDamage.requireLength("the start of a term", row, ROW_BYTES);
        found.add(
            new TermStart(
                BigEndian.getLong(row, 0),
                BigEndian.getLong(rows.key(), 1),
                BigEndian.getLong(row, Long.BYTES)));
      }
    }
    starts = List.copyOf(found);
  }

  /** The oldest first; immutable. Any thread. */
  public List<TermStart> all() {
    return starts;
  }

  /** Records the entry, unless the table has its term. */
  public void note(Entry entry, Batch batch) {
    if (!starts.isEmpty() && starts.getLast().term() == entry.id().term()) {
      return;
    }
    List<TermStart> next = new ArrayList<>(starts);
    TermStart start = new TermStart(entry.id().term(), entry.id().index(), entry.hlc());
    next.add(start);
    batch.put(keyOf(start), rowOf(start));
    hash.add(Layout.TERMS, keyOf(start), rowOf(start));
    if (next.size() > KEPT) {
      TermStart oldest = next.removeFirst();
      batch.delete(keyOf(oldest));
      hash.subtract(Layout.TERMS, keyOf(oldest), rowOf(oldest));
    }
    starts = List.copyOf(next);
  }

  private static byte[] keyOf(TermStart start) {
    return Layout.key(Layout.TERMS, start.index());
  }

  private static byte[] rowOf(TermStart start) {
    byte[] row = new byte[ROW_BYTES];
    BigEndian.putLong(row, 0, start.term());
    BigEndian.putLong(row, Long.BYTES, start.hlc());
    return row;
  }
}
