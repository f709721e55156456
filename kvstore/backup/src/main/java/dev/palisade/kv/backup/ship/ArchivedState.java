package dev.palisade.kv.backup.ship;

import dev.palisade.raft.Entry;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** What the {@link Shipper} needs to know about the state machine; a port. */
public interface ArchivedState {
  /**
   * A snapshot that is not deleted until it is released.
   *
   * @param hlc the timestamp of its last entry
   * @param description see {@link Base.Contents}
   */
  record Held(
      Snapshot snapshot, long hlc, ByteBuffer description, List<Part> parts, Runnable release) {}

  /**
   * Keeps a snapshot that was just taken; empty if it is gone. Called on the snapshotter's turn.
   */
  Optional<Held> hold(Snapshot snapshot);

  /** Whether no client would miss this command. */
  boolean changesNothing(Entry command);
}
