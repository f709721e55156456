package dev.palisade.kv.server;

import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A store without snapshots, which is never replaced. */
public record StoreWithoutSnapshots(Store store, boolean isCheckDue) implements StateStorage {
  public StoreWithoutSnapshots(Store store) {
    this(store, false);
  }

  @Override
  public Store restore(Snapshot snapshot) throws IOException {
    throw new IOException("this store keeps no snapshots; none exists at " + snapshot.index());
  }

  @Override
  public Pin pin(String reference) {
    return () -> {};
  }

  @Override
  public Optional<ByteBuffer> manifest(String reference) {
    return Optional.empty();
  }

  @Override
  public void close() {}
}
