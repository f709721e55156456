package dev.palisade.kv.backup.ship;

import dev.palisade.kv.state.store.ClockFault;
import dev.palisade.kv.state.store.TermStart;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The node whose log and snapshots go into the archive; a port. Thread-safe. */
public interface Source {
  /**
   * A snapshot that is not deleted until it is released.
   *
   * @param hlc the timestamp of its last entry
   * @param description the manifest that a restore needs
   */
  record Held(
      Snapshot snapshot, long hlc, ByteBuffer description, List<Part> parts, Runnable release) {}

  /** The term that it leads; 0 if it does not lead. */
  long leadingTerm();

  boolean knowsLeader();

  long appliedIndex();

  /** Applied entries from this one on; empty if the log lacks it. */
  Optional<EntryBatch> read(long from, int maxBytes) throws IOException;

  /** Where the terms of its history began, the oldest first. */
  List<TermStart> termStarts();

  /** The periods in which its timestamps did not tell the time. */
  List<ClockFault> clockFaults();

  /** The answer comes on another thread, and is empty if the snapshot is gone already. */
  void takeSnapshot(Consumer<Optional<Held>> taken);

  /** Bytes of a file of a snapshot; empty if it is gone. */
  Optional<ByteBuffer> readFile(Held held, String file, long offset, int maxBytes)
      throws IOException;
}
