package dev.palisade.kv.edge.node;

import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingRead;

/**
 * Reads the state between two batches.
 *
 * @param looked runs on the applying thread
 * @param missed runs if the read was not possible in time
 */
public record ObserverRead(
    long deadlineNanos, Runnable looked, Runnable missed, boolean mayOvertake)
    implements PendingRead {
  /** For a read that a caller waits for. A refusal would save a slow applier no work. */
  public static final long PATIENCE_NANOS = 30_000_000_000L;

  public ObserverRead(long deadlineNanos, Runnable looked, Runnable missed) {
    this(deadlineNanos, looked, missed, false);
  }

  @Override
  public void ready() {
    looked.run();
  }

  @Override
  public void refused(Refusal reason) {
    missed.run();
  }

  @Override
  public void expired() {
    missed.run();
  }
}
