package dev.palisade.kv.state.store;

import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Manages the store of a replica's state, and can replace it with a snapshot; a port. Only the
 * applying thread may call the methods, unless they say otherwise.
 */
public interface StateStorage extends AutoCloseable {
  /** The current store. The storage closes it when it is replaced or the storage is closed. */
  Store store();

  /**
   * Replaces the store with the state of a snapshot that is complete on this node. Durable when
   * this returns; after a crash in between, the state is either the old or the new one.
   *
   * @return the new store; the old one is closed
   * @throws IOException if the disk fails, or the snapshot turns out to be damaged
   */
  Store restore(Snapshot snapshot) throws IOException;

  /**
   * Keeps the snapshot with this reference from being deleted until the pin is closed. Any thread.
   */
  Pin pin(String reference);

  /**
   * The manifest of the snapshot with this reference, as docs/internals/formats.md describes it;
   * empty if the snapshot does not exist, or no longer exists. Any thread.
   */
  Optional<ByteBuffer> manifest(String reference);

  /** The size of the state on disk; none once the storage is closed. Any thread. */
  default StateSize size() {
    return StateSize.NONE;
  }

  /** Whether it has files, and the disk has room for a snapshot of them. Any thread. */
  default boolean hasRoomForSnapshot() {
    return false;
  }

  /** Whether a snapshot should be taken because it would check all rows. Any thread. */
  default boolean isCheckDue() {
    return false;
  }

  /**
   * Asks to free the space that deleted rows take on disk. The next snapshots do the work; take
   * them while {@link #isReclaiming}. Any thread.
   */
  default void reclaimSpace() {}

  /** There is enough space again: the next snapshots need not free more. Any thread. */
  default void stopReclaiming() {}

  /** Whether the next snapshot would continue to free space. Any thread. */
  default boolean isReclaiming() {
    return false;
  }

  /**
   * Marks the state as wrong, so that it is never opened again, even after a restart. Durable when
   * this returns. Any thread. A storage in memory need not remember this.
   *
   * @throws StoreException if the disk fails
   */
  default void condemn(String reason) {}

  @Override
  void close();

  /** Keeps a snapshot. Closing it again does nothing. */
  interface Pin extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Merges files now if it is this node's turn, and otherwise puts that off. Call it every second.
   *
   * @throws StoreException if the disk fails, or the store is being replaced
   */
  default void mergeInTurn(boolean isInTurn) {}

  /**
   * Begins to write the changes in memory to a file, if they would fill it before the next call.
   * Any thread.
   */
  default void flushIfSoonFull() {}
}
