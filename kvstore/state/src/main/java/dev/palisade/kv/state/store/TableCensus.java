package dev.palisade.kv.state.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The size of one table of the state, as far as it is readable.
 *
 * @param table its name in docs/internals/formats-state.md
 * @param rows read
 * @param bytes of their keys and values
 * @param problem why reading it failed; null if it was read completely
 */
public record TableCensus(String table, long rows, long bytes, @Nullable String problem) {
  private static final Map<String, Byte> TABLES = new LinkedHashMap<>();

  static {
    TABLES.put("meta", Layout.META);
    TABLES.put("latest", Layout.LATEST);
    TABLES.put("history", Layout.HISTORY);
    TABLES.put("fences", Layout.FENCES);
    TABLES.put("protections", Layout.PROTECTIONS);
    TABLES.put("sessions", Layout.SESSIONS);
    TABLES.put("epochs", Layout.EPOCHS);
    TABLES.put("changes", Layout.CHANGES);
    TABLES.put("leases", Layout.LEASES);
    TABLES.put("leased keys", Layout.LEASED_KEYS);
    TABLES.put("places in locks", Layout.PLACES);
    TABLES.put("history of fences", Layout.FENCE_HISTORY);
    TABLES.put("quotas", Layout.QUOTAS);
    TABLES.put("tokens", Layout.TOKENS);
    TABLES.put("roles and principals", Layout.ACCESS);
    TABLES.put("terms", Layout.TERMS);
    TABLES.put("parts of changes", Layout.CHANGE_PARTS);
  }

  /** Counts every table; continues after a damaged one. Slow. */
  public static List<TableCensus> of(Store store) {
    List<TableCensus> all = new ArrayList<>();
    TABLES.forEach((name, table) -> all.add(count(store, name, table)));
    return all;
  }

  private static TableCensus count(Store store, String name, byte table) {
    long rows = 0;
    long bytes = 0;
    try (Store.Cursor cursor =
        store.scan(new byte[] {table}, Layout.endOf(table), Store.Direction.ASCENDING)) {
      for (; cursor.valid(); cursor.next()) {
        rows++;
        bytes += cursor.key().length + cursor.value().length;
      }
      return new TableCensus(name, rows, bytes, null);
    } catch (StoreException damaged) {
      return new TableCensus(name, rows, bytes, damaged.getMessage());
    }
  }
}
