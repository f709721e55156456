package dev.palisade.kv.server.service;

import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.raft.replica.spi.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The stores of a node's state.
 *
 * @param snapshots of the same store as the storage's
 */
public record NodeStorage(StateStorage storage, SnapshotStore snapshots) {
  /** The size of all parts of a snapshot; 0 if it no longer exists. */
  long snapshotBytes(String reference) {
    try {
      return snapshots.parts(reference).orElse(List.of()).stream()
          .mapToLong(SnapshotStore.Part::bytes)
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e); // The disk fails, so the node will stop.
    }
  }
}
