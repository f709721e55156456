package dev.palisade.sim.life;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A store that counts its rows, and notes which of them a write changes. Not thread-safe. */
final class CountedRows implements Store {
  /** A row that is no longer what it was. */
  record Changed(Table table, boolean isDeleted) {}

  private static final byte[] HIGHEST = {(byte) 0xFF};

  private final MemoryStore rows;
  private final EnumMap<Table, Long> counts = new EnumMap<>(Table.class);
  private final List<Changed> changed = new ArrayList<>();
  private long bytes;

  CountedRows(MemoryStore rows) {
    this.rows = rows;
    try (Cursor all = rows.scan(new byte[0], HIGHEST, Direction.ASCENDING)) {
      for (; all.valid(); all.next()) {
        count(all.key(), all.value(), 1);
      }
    }
  }

  long count(Table table) {
    return counts.getOrDefault(table, 0L);
  }

  /** Of all keys and values. */
  long bytes() {
    return bytes;
  }

  /** What has changed since the last call. */
  List<Changed> takeChanged() {
    List<Changed> taken = List.copyOf(changed);
    changed.clear();
    return taken;
  }

  @Override
  public void write(Batch batch) {
    for (Batch.Change change : batch.changes()) {
      switch (change) {
        case Batch.Change.Put(var key, var value) -> replace(key, value);
        case Batch.Change.Delete(var key) -> replace(key, null);
      }
    }
  }

  private void replace(byte[] key, byte @Nullable [] value) {
    byte[] before = rows.get(key);
    if (Arrays.equals(before, value)) {
      return;
    }
    count(key, before, -1);
    count(key, value, 1);
    changed.add(new Changed(Table.of(key), value == null));
    Batch one = new Batch();
    if (value == null) {
      one.delete(key);
    } else {
      one.put(key, value);
    }
    rows.write(one);
  }

  private void count(byte[] key, byte @Nullable [] value, long sign) {
    if (value != null) {
      counts.merge(Table.of(key), sign, Long::sum);
      bytes += sign * (key.length + value.length);
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return rows.get(key);
  }

  @Override
  public Cursor scan(byte[] from, byte[] toExclusive, Direction direction) {
    return rows.scan(from, toExclusive, direction);
  }

  @Override
  public Store snapshot() {
    return rows.snapshot();
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
