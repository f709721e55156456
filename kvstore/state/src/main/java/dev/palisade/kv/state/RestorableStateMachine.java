package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.StateMachine;
import java.io.IOException;
import java.util.List;

/**
 * The state machine over a store that a snapshot can replace; each replacement creates a new
 * machine. One thread at a time, like the machine itself.
 */
public final class RestorableStateMachine implements StateMachine<Outcome> {
  private final StateStorage storage;
  private final StateSizes sizes;
  private volatile KvStateMachine machine;
  private Runnable whileWaiting = () -> {};

  /**
   * Opens the state in the storage's store.
   *
   * @throws IllegalStateException if the state in the store has another format
   */
  public RestorableStateMachine(StateStorage storage) {
    this(storage, StateSizes.STANDARD);
  }

  /** The same with the sizes of a node's memory plan. */
  public RestorableStateMachine(StateStorage storage, StateSizes sizes) {
    this.storage = storage;
    this.sizes = sizes;
    machine = new KvStateMachine(storage.store(), Bounds.STANDARD, sizes);
  }

  /** The current machine, valid until the next {@link #restore}. */
  public KvStateMachine machine() {
    return machine;
  }

  @Override
  public EntryId applied() {
    return machine.applied();
  }

  @Override
  public long lastHlc() {
    return machine.lastHlc();
  }

  @Override
  public boolean needsWallClock() {
    return machine.needsWallClock();
  }

  @Override
  public boolean needsGaps() {
    return machine.needsGaps();
  }

  @Override
  public byte[] hash() {
    return machine.hash();
  }

  @Override
  public List<Outcome> apply(List<Entry> entries) {
    return machine.apply(entries);
  }

  @Override
  public List<Outcome> apply(List<Entry> entries, Runnable meanwhile) {
    return machine.apply(entries, meanwhile);
  }

  @Override
  public void whileWaiting(Runnable work) {
    whileWaiting = work;
    storage.store().whileWaiting(work);
  }

  @Override
  public void preview(List<Entry> entries) {
    machine.preview(entries);
  }

  @Override
  public void restore(Snapshot snapshot) throws IOException {
    KvStateMachine restored = new KvStateMachine(storage.restore(snapshot), Bounds.STANDARD, sizes);
    Invariant.check(
        restored.appliedIndex() == snapshot.index(),
        "a restored state ends where its snapshot does: %d, snapshot at %d",
        restored.appliedIndex(),
        snapshot.index());
    restored.beforeCompaction(machine.beforeCompaction());
    machine = restored;
    storage.store().whileWaiting(whileWaiting);
  }
}
