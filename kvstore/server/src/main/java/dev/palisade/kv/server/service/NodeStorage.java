package dev.palisade.kv.server.service;

import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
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
  private static final int TURNS = 8;

  /**
   * When snapshots are due. All nodes apply the same bytes at about the same time. So some take a
   * snapshot after fewer bytes than configured, down to half as many, and not all are busy with
   * snapshots at the same time.
   */
  public SnapshotOptions optionsOf(ServerConfig config) {
    SnapshotOptions asked = config.snapshots();
    long turn = asked.logBytes() / (2 * TURNS) * (config.self().value() % TURNS);
    return new SnapshotOptions(asked.logBytes() - turn, asked.keepLogBytes(), asked.chunkBytes());
  }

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
