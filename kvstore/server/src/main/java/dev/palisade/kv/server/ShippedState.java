package dev.palisade.kv.server;

import dev.palisade.kv.backup.ship.ArchivedState;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.raft.Entry;
import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The key-value state, as the archive sees it. */
record ShippedState(StateStorage storage) implements ArchivedState {
  @Override
  public Optional<ArchivedState.Held> hold(Snapshot snapshot) {
    Optional<ByteBuffer> bytes = storage.manifest(snapshot.reference());
    if (bytes.isEmpty()) {
      return Optional.empty();
    }
    try {
      SnapshotManifest manifest = SnapshotManifest.decode(bytes.get());
      StateStorage.Pin pin = storage.pin(snapshot.reference());
      return Optional.of(
          new ArchivedState.Held(
              snapshot, manifest.state().hlc(), bytes.get(), manifest.parts(), pin::close));
    } catch (IOException e) {
      throw new UncheckedIOException(e); // This process has just encoded it.
    }
  }

  /** The canary of an idle cluster would otherwise cost an object each second. */
  @Override
  public boolean changesNothing(Entry command) {
    try {
      return RequestCodec.decode(command.payload().duplicate()).command() instanceof Command.Txn txn
          && txn.root().failure().isEmpty()
          && txn.guards().isEmpty()
          && txn.root().allTokens().isEmpty()
          && txn.root().conditions().stream().anyMatch(ShippedState::neverHolds);
    } catch (MalformedPayloadException e) {
      return true;
    }
  }

  private static boolean neverHolds(Condition compare) {
    return compare instanceof Condition.Number number
        && number.operator() == Condition.Operator.GREATER
        && number.number() == Long.MAX_VALUE;
  }
}
