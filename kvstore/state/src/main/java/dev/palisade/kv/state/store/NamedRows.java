package dev.palisade.kv.state.store;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A table with one row for each name: the rows of the store, overridden by the changes of the
 * current batch. Only the recently used ones are in memory, so that a large table takes little. Not
 * thread-safe.
 */
public final class NamedRows<T> {
  /** How a value becomes a row, and back. */
  public interface Format<T> {
    byte[] rowOf(T value);

    /**
     * @throws StateDamagedException if the row is malformed
     */
    T ofRow(byte[] key, byte[] row);
  }

  private final byte table;
  private final Format<T> format;
  private final Store store;
  private final StateHash hash;
  private final TreeMap<String, T> changed = new TreeMap<>();
  private final TreeSet<String> removed = new TreeSet<>();
  private final Map<String, T> lastUsed;
  private long changedBytes;

  /** Keeps up to this many values in memory between batches. */
  public NamedRows(byte table, Format<T> format, int cached, Store store, StateHash hash) {
    this.table = table;
    this.format = format;
    this.store = store;
    this.hash = hash;
    lastUsed =
        new LinkedHashMap<>(16, 0.75f, true) {
          private static final long serialVersionUID = 1L;

          @Override
          protected boolean removeEldestEntry(Map.Entry<String, T> eldest) {
            return size() > cached;
          }
        };
  }

  public @Nullable T find(String name) {
    T value = changed.get(name);
    if (value == null) {
      value = lastUsed.get(name);
    }
    if (value == null && !removed.contains(name)) {
      value = read(store, name);
      if (value != null) {
        lastUsed.put(name, value);
      }
    }
    return value;
  }

  /** Reads a row of a store that contains everything applied so far. */
  private @Nullable T read(Store from, String name) {
    byte[] key = keyOf(name);
    byte[] row = from.get(key);
    return row == null ? null : format.ofRow(key, row);
  }

  public void set(String name, T value) {
    byte[] key = keyOf(name);
    T before = find(name);
    if (before != null) {
      hash.subtract(table, key, format.rowOf(before));
    }
    byte[] row = format.rowOf(value);
    hash.add(table, key, row);
    changedBytes += row.length;
    changed.put(name, value);
    removed.remove(name);
    lastUsed.remove(name);
  }

  /** Removes the row of this name, if there is one. */
  public void remove(String name) {
    T before = find(name);
    if (before != null) {
      byte[] key = keyOf(name);
      hash.subtract(table, key, format.rowOf(before));
      changedBytes += key.length;
      changed.remove(name);
      removed.add(name);
      lastUsed.remove(name);
    }
  }

  /**
   * Adds the changes since the last batch. The caller must write the batch before the next lookup.
   */
  public void write(Batch batch) {
    changed.forEach(
        (name, value) -> {
          batch.put(keyOf(name), format.rowOf(value));
          lastUsed.put(name, value);
        });
    removed.forEach(name -> batch.delete(keyOf(name)));
    changed.clear();
    removed.clear();
    changedBytes = 0;
  }

  /** About how much {@link #write} will add to the batch. */
  public long changedBytes() {
    return changedBytes;
  }

  private byte[] keyOf(String name) {
    return Layout.key(table, name.getBytes(StandardCharsets.UTF_8));
  }
}
