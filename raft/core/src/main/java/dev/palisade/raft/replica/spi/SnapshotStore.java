package dev.palisade.raft.replica.spi;

import dev.palisade.raft.Membership;
import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stores the snapshots of a replica: those of its own state, and those that it fetches from its
 * leader. This is a port. A snapshot consists of a few named parts whose bytes never change. A
 * {@link Snapshot#reference} is valid only on its own replica; on another one, the same name may
 * refer to other bytes of the same state. Any thread may call {@link #read}; only one thread at a
 * time may call the other methods.
 */
public interface SnapshotStore {
  /**
   * A file of a snapshot.
   *
   * @param bytes its length, at least 0
   * @param crc32c of all its bytes
   */
  record Part(String name, long bytes, int crc32c) {}

  /** The newest complete and durable snapshot; null if there is none. */
  @Nullable Snapshot newest();

  /**
   * Takes a snapshot of the state machine. Entries are applied in the meantime, and the snapshot
   * may contain some of them. When this returns, the snapshot is durable, and so is the state
   * machine itself up to the same entry.
   *
   * @param initial the configuration in force if the state has none yet
   * @throws IOException if the disk fails; then there is no snapshot
   */
  Snapshot take(Membership initial) throws IOException;

  /**
   * The parts of a snapshot; empty if this replica does not have it, or no longer has it. This
   * reads all of their bytes, and deletes the snapshot if it is damaged.
   */
  Optional<List<Part>> parts(String reference) throws IOException;

  /**
   * Up to the requested number of bytes of a part; empty if this replica does not have the
   * snapshot, or no longer has it.
   *
   * @param offset from 0 to the part's length
   */
  Optional<ByteBuffer> read(String reference, String part, long offset, int maxBytes)
      throws IOException;

  /**
   * Prepares to store a snapshot that is being fetched. Keeps what it already has of these parts,
   * and drops other unfinished ones.
   *
   * @throws UnfitPartsException if parts with such names or lengths cannot be stored
   * @throws IOException if the disk fails
   */
  Incoming receive(Snapshot snapshot, List<Part> parts) throws IOException;

  /**
   * Deletes all snapshots except the newest and those that others may be reading.
   *
   * @param lent the references of the latter; some may no longer exist
   */
  void deleteOld(Set<String> lent) throws IOException;

  /**
   * Deletes an unusable snapshot; does nothing if it does not exist.
   *
   * @throws IOException if the disk fails
   */
  void drop(String reference) throws IOException;

  /**
   * The configuration of the newest snapshot that existed when the damaged state was dropped; null
   * if the state was not dropped since the last snapshot, or if it is unknown.
   */
  default @Nullable Membership remembered() {
    return null;
  }

  /** A snapshot that is being fetched. */
  interface Incoming {
    /** The bytes that are needed next; null if it has all. */
    @Nullable Want next();

    /** Writes bytes from the position that {@link #next} gave, all that it asked for or fewer. */
    void write(ByteBuffer bytes) throws IOException;

    /**
     * Checks the complete snapshot and makes it durable; it is then the newest one.
     *
     * @return false if its bytes are damaged; then it is deleted
     */
    boolean finish() throws IOException;
  }

  /**
   * This replica cannot store the parts that a peer named. The fault is the peer's, not this
   * disk's.
   */
  final class UnfitPartsException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Says which part, and why. */
    public UnfitPartsException(String message) {
      super(message);
    }
  }

  /** The position of the next bytes to fetch. */
  record Want(String part, long offset, long bytes) {}
}
