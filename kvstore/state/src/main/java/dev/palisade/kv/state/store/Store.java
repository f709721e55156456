package dev.palisade.kv.state.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An ordered map of bytes to bytes with atomic batches: everything that the state machine needs of
 * a storage engine, as a port. Keys are ordered as unsigned bytes. One thread writes; any thread
 * may read. A read sees only complete batches.
 */
public interface Store extends AutoCloseable {
  int SKIMMED_BYTES = 33;

  /** The value, or null. The caller owns the array. */
  byte @Nullable [] get(byte[] key);

  /** The values of several keys, null for those that have none, in the order of the keys. */
  default List<byte @Nullable []> getAll(List<byte[]> keys) {
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    keys.forEach(key -> values.add(get(key)));
    return values;
  }

  /** The current pairs of [from, toExclusive), ascending or descending. */
  Cursor scan(byte[] from, byte[] toExclusive, Direction direction);

  /**
   * The same, but a value of more than {@link #SKIMMED_BYTES} may come as an empty one, if it would
   * cost a read of its own.
   */
  default Cursor skim(byte[] from, byte[] toExclusive, Direction direction) {
    return scan(from, toExclusive, direction);
  }

  /**
   * Reads something for each item, and returns the results in their order. A snapshot may split the
   * items, and read the parts on several threads at once. All have ended when this returns or
   * throws.
   *
   * @param read returns one result for each item of a part; it only reads this store
   */
  default <T, R> List<R> inParts(List<T> items, Function<List<T>, List<R>> read) {
    return read.apply(items);
  }

  /** Every member of the cluster can read blob files, so this store may write them from now on. */
  default void allowBlobFiles() {}

  /**
   * A view of the current pairs, which any one thread can read while this store continues to
   * change. The caller must close it. Closing this store waits for that, and reads of the view fail
   * in the meantime.
   *
   * @throws StoreException if this store is being closed
   */
  Store snapshot();

  /**
   * This snapshot has no open cursor. Until its next read, closing the store does not wait for it.
   */
  default void idle() {}

  /** Opens room for a read of this snapshot. The caller must close it. */
  default Scratch scratch() {
    return Scratch.inHeap();
  }

  /** Applies the batch atomically, in order. */
  void write(Batch batch);

  /** Sets what the writing thread runs at short intervals while a batch waits for the disk. */
  default void whileWaiting(Runnable work) {}

  /** Begins a batch of any size; one at a time. */
  default LargeBatch largeBatch() {
    return LargeBatch.inHeap(this);
  }

  /** Makes everything written so far durable. */
  void flush();

  @Override
  void close();

  /** Which way a scan goes. */
  enum Direction {
    ASCENDING,
    DESCENDING
  }

  /** A position among pairs; starts on the first pair. Not thread-safe. */
  interface Cursor extends AutoCloseable {
    /** Whether the cursor is on a pair. */
    boolean valid();

    byte[] key();

    byte[] value();

    void next();

    /**
     * Moves to the pair with this key, or if there is none, to the next one in the direction of the
     * cursor. The key must be within the bounds of the scan.
     */
    void seek(byte[] key);

    @Override
    void close();
  }
}
