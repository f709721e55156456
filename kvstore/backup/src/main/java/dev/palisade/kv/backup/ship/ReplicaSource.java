package dev.palisade.kv.backup.ship;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.store.ClockFault;
import dev.palisade.kv.state.store.TermStart;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.spi.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A replica as the source of an archive.
 *
 * @param state the current state machine, which a snapshot may replace
 * @param hold keeps a snapshot that was just taken; it runs on the snapshotter's turn
 */
public record ReplicaSource(
    Replica<?> replica,
    SnapshotStore snapshots,
    Supplier<KvStateMachine> state,
    Function<Snapshot, Optional<Source.Held>> hold)
    implements Source {
  @Override
  public long leadingTerm() {
    Status status = replica.status();
    return status.role() == RoleName.LEADER ? status.term() : 0;
  }

  @Override
  public boolean knowsLeader() {
    return replica.status().leader() != null;
  }

  @Override
  public long appliedIndex() {
    return replica.readableIndex();
  }

  @Override
  public Optional<EntryBatch> read(long from, int maxBytes) throws IOException {
    return replica.readApplied(from, maxBytes);
  }

  @Override
  public List<TermStart> termStarts() {
    return state.get().termStarts();
  }

  @Override
  public List<ClockFault> clockFaults() {
    return state.get().clockFaults().all();
  }

  @Override
  public void takeSnapshot(Consumer<Optional<Source.Held>> taken) {
    replica.snapshotter().takeNow(snapshot -> taken.accept(hold.apply(snapshot)));
  }

  @Override
  public Optional<ByteBuffer> readFile(Source.Held held, String file, long offset, int maxBytes)
      throws IOException {
    return snapshots.read(held.snapshot().reference(), file, offset, maxBytes);
  }
}
