package dev.palisade.kv.server.disk;

import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingRead;
import dev.palisade.raft.replica.Replica;
import java.util.concurrent.Executor;

/**
 * Frees the space of dead data, in rounds. Each round is a snapshot, which rewrites some files,
 * lets go of those that the snapshot before it kept, and shortens the log. Passes that run at the
 * same time share their rounds.
 */
final class ReclaimPass {
  /** Without a leader, a round goes on after this time. */
  private static final long ENTRY_NANOS = 5_000_000_000L;

  private final Replica<?> replica;
  private final StateStorage storage;
  private final Runnable ended;

  /**
   * @param ended runs on any thread, and must not block
   */
  ReclaimPass(Replica<?> replica, StateStorage storage, Runnable ended) {
    this.replica = replica;
    this.storage = storage;
    this.ended = ended;
  }

  /**
   * @param whenReady may delay the first round, once every acknowledged compaction is applied
   */
  void begin(Executor whenReady) {
    afterNewEntry(() -> whenReady.execute(this::firstRound));
  }

  private void firstRound() {
    storage.reclaimSpace();
    round();
  }

  private void round() {
    if (replica.applier().appliedIndex() == 0 || !storage.hasRoomForSnapshot()) {
      ended.run();
    } else {
      replica.snapshotter().takeNow(_ -> goOn());
    }
  }

  private void goOn() {
    if (storage.isReclaiming()) {
      afterNewEntry(this::round);
    } else {
      ended.run();
    }
  }

  /**
   * A snapshot replaces only one of an earlier entry, and a full cluster may get no entries. A read
   * as of a later time makes the leader append one. It also waits for every acknowledged
   * compaction.
   */
  private void afterNewEntry(Runnable then) {
    long later = replica.applier().lastHlc() + 1;
    replica.read(new NewEntry(System.nanoTime() + ENTRY_NANOS, later, then));
  }

  private record NewEntry(long deadlineNanos, long asOfHlc, Runnable then) implements PendingRead {
    @Override
    public boolean acceptsFollower() {
      return true;
    }

    @Override
    public void ready() {
      then.run();
    }

    @Override
    public void refused(Refusal reason) {
      then.run();
    }

    @Override
    public void expired() {
      then.run();
    }

    @Override
    public void aheadOfClock(long aheadMillis) {
      then.run();
    }
  }
}
