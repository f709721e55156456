package dev.palisade.kv.edge.lock;

import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.wire.WireValues;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.lock.Place;
import dev.palisade.proto.kv.ObserveRequest;
import dev.palisade.proto.kv.ObserveResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;

/** Waits until a lock has another holder, none, or one that proclaimed another value. */
public final class ObservedLock extends LockWaiter {
  private final ObserveRequest request;

  public ObservedLock(Operation operation, Arrival arrival, Reads reads, LockWaiters waiters) {
    super(operation, operation.getObserve().getAtMostMillis(), arrival, reads, waiters);
    request = operation.getObserve();
  }

  @Override
  String lock() {
    return request.getLock();
  }

  @Override
  long ticket() {
    return 0;
  }

  @Override
  boolean hasNews(Ownership state) {
    ObserveResponse.Builder now = observe(state);
    return now.getToken() != request.getSeenToken()
        || now.getHeld() != request.getSeenHeld()
        || now.getValueRevision() != request.getSeenValueRevision();
  }

  @Override
  void write(Ownership state, Result.Builder result) {
    result.setObserve(observe(state));
  }

  private ObserveResponse.Builder observe(Ownership state) {
    ObserveResponse.Builder response = ObserveResponse.newBuilder();
    FenceState fence = state.fence(lock());
    if (fence == null) {
      return response;
    }
    response
        .setToken(fence.currentToken())
        .setHeld(state.isHeld(lock()))
        .setState(WireValues.fence(fence));
    Place holder = state.currentHolder(lock());
    if (holder != null) {
      response.setValue(WireValues.bytes(holder.value())).setValueRevision(holder.valueRevision());
    }
    return response;
  }
}
