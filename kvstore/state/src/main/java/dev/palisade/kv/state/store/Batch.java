package dev.palisade.kv.state.store;

import java.util.ArrayList;
import java.util.List;

/** Puts and deletes to be applied atomically, in order. Not thread-safe. */
public final class Batch {
  /** One change. */
  public sealed interface Change {
    record Put(byte[] key, byte[] value) implements Change {}

    record Delete(byte[] key) implements Change {}
  }

  private final List<Change> changes = new ArrayList<>();
  private long bytes;

  /** The caller must not change the arrays afterwards. */
  public void put(byte[] key, byte[] value) {
    changes.add(new Change.Put(key, value));
    bytes += (long) key.length + value.length;
  }

  public void delete(byte[] key) {
    changes.add(new Change.Delete(key));
    bytes += key.length;
  }

  void addAll(Batch later) {
    changes.addAll(later.changes);
    bytes += later.bytes;
  }

  /** The size of all keys and values in the batch. */
  public long bytes() {
    return bytes;
  }

  public List<Change> changes() {
    return changes;
  }
}
