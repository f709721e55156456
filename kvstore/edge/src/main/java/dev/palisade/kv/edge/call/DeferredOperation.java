package dev.palisade.kv.edge.call;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.replica.PendingProposal;
import java.util.List;

/**
 * An operation that found no room, and whose caller waits. It stands in the queue of its connection
 * until it begins again, and holds nothing but its request. If the wait ends first, its caller gets
 * the refusal after all.
 *
 * <p>A mutation waits in the same way for its turn in a {@link BatchOrder}, and any operation for
 * the first leader of a new cluster.
 */
final class DeferredOperation extends InFlight {
  private final Error refusal;
  private final Runnable release;
  private final boolean waitsForRoom;

  /**
   * @param release gives back the room for its request
   */
  DeferredOperation(
      Operation operation, Error refusal, Arrival arrival, Calls calls, Runnable release) {
    super(operation, 0, arrival, calls);
    this.refusal = refusal;
    this.release = release;
    waitsForRoom = arrival.reply().patience().waits();
  }

  @Override
  protected void start(List<PendingProposal<Outcome>> proposals) {
    throw new IllegalStateException("a deferred operation must be admitted before it starts");
  }

  @Override
  boolean isLate(long nowNanos) {
    return isInBatch() || !waitsForRoom
        ? super.isLate(nowNanos) || isAbandoned()
        : !waitsForRoom(nowNanos);
  }

  @Override
  protected Error late() {
    return refusal;
  }

  @Override
  protected Error withoutQuorum(Error noQuorum) {
    return noQuorum;
  }

  @Override
  protected void releaseRoom() {
    release.run();
  }
}
