package dev.palisade.kv.state.store;

import java.util.Iterator;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the batches of a state machine. Work that is too large for one puts its rows into pieces,
 * which leave the heap at once, and take effect together with the next batch, before its own rows.
 * Not thread-safe.
 */
public final class PieceWriter {
  private static final int BYTES_PER_KEY = 100;
  private static final int MOST_KEYS_OF_A_STEP = 256;

  private final Store store;
  private final int pieceKeys;
  private final BooleanSupplier isAllowed;
  private final Runnable counter = this::passedKey;
  private Runnable meanwhile = () -> {};
  private @Nullable LargeBatch large;
  private Batch piece = new Batch();
  private long passed;

  /**
   * @param isAllowed whether the feature level allows rows that older versions cannot read
   */
  public PieceWriter(Store store, int pieceKeys, BooleanSupplier isAllowed) {
    this.store = store;
    this.pieceKeys = pieceKeys;
    this.isAllowed = isAllowed;
  }

  /** Begins to count keys anew, and sets what long work calls at short intervals. */
  public void meanwhile(Runnable work) {
    meanwhile = work;
    passed = 0;
  }

  /** Whether the deletion of so many keys, which have so many bytes, needs pieces. */
  public boolean isWide(long keys, long keyBytes) {
    return (keys > pieceKeys || keyBytes > pieceBytes()) && isAllowed.getAsBoolean();
  }

  /** So many keys fit into a mebibyte, however long they are. */
  public int keysOfAStep() {
    return Math.min(pieceKeys, MOST_KEYS_OF_A_STEP);
  }

  /** Whether the work has passed more keys than fit into a piece. */
  public boolean isLong() {
    return passed > pieceKeys;
  }

  /** An entry has read, deleted or swept a key. */
  public void passedKey() {
    if (++passed % keysOfAStep() == 0 && isLong()) {
      meanwhile.run();
    }
  }

  /** Calls {@link #passedKey}; all commands share it. */
  public Runnable counter() {
    return counter;
  }

  /** The same keys, each of which counts as passed. */
  public Iterable<byte[]> passing(Iterable<byte[]> keys) {
    return () ->
        new Iterator<>() {
          private final Iterator<byte[]> rest = keys.iterator();

          @Override
          public boolean hasNext() {
            return rest.hasNext();
          }

          @Override
          public byte[] next() {
            passedKey();
            return rest.next();
          }
        };
  }

  /** The piece for the next few rows; it is valid until the next call. */
  public Batch piece() {
    large = large == null ? store.largeBatch() : large;
    if (piece.bytes() >= pieceBytes()) {
      large.add(piece);
      piece = new Batch();
    }
    return piece;
  }

  public boolean hasPieces() {
    return large != null;
  }

  /** Applies the pieces so far and this batch, atomically. */
  public void write(Batch batch) {
    LargeBatch all = large;
    if (all == null) {
      store.write(batch);
      return;
    }
    all.add(piece);
    all.add(batch);
    all.commit(meanwhile);
    large = null;
    piece = new Batch();
  }

  private long pieceBytes() {
    return (long) pieceKeys * BYTES_PER_KEY;
  }
}
