package dev.palisade.kv.backup.rollback;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.store.Rules;
import dev.palisade.kv.state.store.TermStart;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.Replica;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The past of a replica.
 *
 * @param state the current state machine, which a snapshot may replace
 */
public record ReplicaPast(Replica<?> replica, Supplier<KvStateMachine> state, Found found)
    implements OwnPast {
  private static final int READ_BYTES = 64 << 10;

  /** What a start has found in the folder. */
  public record Found(Position position, boolean awaitsEpoch, boolean isRestored) {
    /** Call it before the replica's first turn. */
    public static Found in(KvStateMachine state, boolean hasRun) {
      return new Found(
          new Position(state.appliedIndex(), state.applied().term(), state.lastHlc()),
          state.awaitsEpoch(),
          !hasRun && state.appliedIndex() > 0);
    }
  }

  @Override
  public Position start() {
    return found.position;
  }

  @Override
  public boolean isRestored() {
    return found.isRestored;
  }

  /** A young state was never flushed, and gets its identity back only from a leader's commit. */
  @Override
  public long identity() throws IOException {
    long hlc = found.position.hlc();
    long next = found.position.index() + 1;
    while (state.get().lineage().identity() == 0
        && replica.readLogged(next, READ_BYTES).orElse(null) instanceof EntryBatch batch) {
      for (Entry entry : EntryCodec.decodeAll(batch)) {
        hlc = Math.max(entry.hlc(), hlc + 1);
        if (found.awaitsEpoch || identifies(entry)) {
          return hlc;
        }
        next++;
      }
    }
    return state.get().lineage().identity();
  }

  private static boolean identifies(Entry entry) {
    return entry.kind() == EntryKind.MEMBERSHIP
        && new Rules(MembershipCodec.decode(entry.payload()).featureLevel()).identifiesCluster();
  }

  @Override
  public Optional<ByteBuffer> logged(long index) throws IOException {
    return replica.readLogged(index, 1).map(one -> one.records().getFirst());
  }

  @Override
  public long appliedIndex() {
    return replica.applier().appliedIndex();
  }

  @Override
  public List<TermStart> termStarts() {
    return state.get().termStarts();
  }

  @Override
  public boolean knowsLeader() {
    return replica.status().leader() != null;
  }
}
