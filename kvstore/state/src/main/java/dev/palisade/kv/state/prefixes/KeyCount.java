package dev.palisade.kv.state.prefixes;

import dev.palisade.kv.state.keys.Quota;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the live keys of a prefix and of its largest children, exactly. It reads no value. The
 * keys of a child follow each other, so it can drop a small child as soon as the next one begins.
 * Not thread-safe.
 */
final class KeyCount {
  private static final int KEPT_CHILDREN = 256;
  private static final int ROWS_PER_STEP = 1_024;

  record Child(Name name, long keys, long bytes) {}

  private final byte[] prefix;
  private final PriorityQueue<Child> largest =
      new PriorityQueue<>(
          Comparator.comparingLong(Child::bytes)
              .thenComparing(Child::name, Comparator.reverseOrder()));

  /** Null after the last. */
  private byte @Nullable [] nextKey;

  private long keys;
  private long bytes;
  private Name child = Name.EMPTY;
  private long childKeys;
  private long childBytes;

  KeyCount(byte[] prefix) {
    this.prefix = prefix;
    nextKey = prefix;
  }

  /** The live keys of one child, in one go. */
  static Amount of(byte[] parent, Name child, PrefixReader reader) {
    if (!child.isPrefix()) {
      Version latest = reader.latest(child.after(parent));
      return latest == null ? Amount.NONE : Amount.exact(1, Quota.bytesOf(latest));
    }
    KeyCount count = new KeyCount(child.after(parent));
    count.advance(reader, () -> false);
    return count.total();
  }

  /** Continues on a view, which may be newer than the last one. */
  void advance(PrefixReader reader, BooleanSupplier isTimeUp) {
    if (nextKey == null) {
      return;
    }
    try (Store.Cursor rows = reader.latestRows(prefix, nextKey)) {
      for (long read = 1; rows.valid(); rows.next(), read++) {
        byte[] key = Layout.rest(rows.key());
        if (read % ROWS_PER_STEP == 0 && isTimeUp.getAsBoolean()) {
          nextKey = key;
          return;
        }
        add(key, Quota.bytesOf(Version.ofLatestRow(key, rows.value())));
      }
    }
    endChild();
    nextKey = null;
  }

  boolean isDone() {
    return nextKey == null;
  }

  Amount total() {
    return Amount.exact(keys, bytes);
  }

  List<Child> largest() {
    return List.copyOf(largest);
  }

  private void add(byte[] key, long size) {
    if (!child.isIn(key, prefix.length)) {
      endChild();
      child = Name.in(key, prefix.length);
    }
    keys++;
    bytes += size;
    childKeys++;
    childBytes += size;
  }

  private void endChild() {
    if (largest.size() == KEPT_CHILDREN && childBytes > largest.element().bytes()) {
      largest.remove();
    }
    if (largest.size() < KEPT_CHILDREN && childKeys > 0) {
      largest.add(new Child(child, childKeys, childBytes));
    }
    childKeys = 0;
    childBytes = 0;
  }
}
