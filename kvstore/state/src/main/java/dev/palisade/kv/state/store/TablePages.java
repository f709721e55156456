package dev.palisade.kv.state.store;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** Reads a table with no cursor open between two rows, so its reader may wait. Not thread-safe. */
public final class TablePages {
  private static final int PAGE_BYTES = 64 << 10;

  public record Row(byte[] key, byte[] value) {}

  private final Store store;
  private final byte table;
  private final ArrayDeque<Row> page = new ArrayDeque<>();
  private byte @Nullable [] from;

  public TablePages(Store store, byte table) {
    this.store = store;
    this.table = table;
    from = new byte[] {table};
  }

  /** Null after the last row. */
  public @Nullable Row next() {
    if (page.isEmpty() && from != null) {
      try (Store.Cursor rows = store.scan(from, Layout.endOf(table), Store.Direction.ASCENDING)) {
        for (long bytes = 0; rows.valid() && bytes < PAGE_BYTES; rows.next()) {
          Row row = new Row(rows.key(), rows.value());
          page.add(row);
          bytes += row.key().length + row.value().length;
        }
        from = rows.valid() ? rows.key() : null;
      }
    }
    return page.poll();
  }
}
