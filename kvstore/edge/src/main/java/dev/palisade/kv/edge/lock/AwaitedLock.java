package dev.palisade.kv.edge.lock;

import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.wire.WireValues;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.lock.Place;
import dev.palisade.proto.kv.AwaitRequest;
import dev.palisade.proto.kv.AwaitResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;

/** Waits until a place in the queue holds its lock, or has ended. */
public final class AwaitedLock extends LockWaiter {
  private final AwaitRequest request;
  private final GrantReads values;

  public AwaitedLock(Operation operation, Arrival arrival, Reads reads, LockWaiters waiters) {
    super(operation, operation.getAwait().getAtMostMillis(), arrival, reads, waiters);
    request = operation.getAwait();
    GrantReads.check(request.getReadKeysList());
    values = waiters.reads();
  }

  @Override
  String lock() {
    return request.getLock();
  }

  @Override
  long ticket() {
    return request.getTicket();
  }

  @Override
  protected boolean triesOwnState() {
    return request.getFollowsAcquire();
  }

  /** A state without the place may be older than the caller's request for it. */
  @Override
  protected boolean suffices() {
    return state().ownership().place(lock(), ticket()) != null;
  }

  @Override
  boolean hasNews(Ownership state) {
    Place place = state.place(lock(), ticket());
    return place == null || place.isHeld();
  }

  @Override
  void write(Ownership state, Result.Builder result) {
    AwaitResponse.Builder response = AwaitResponse.newBuilder();
    Place place = state.place(lock(), ticket());
    if (place != null) {
      response.setToken(place.token()).setPosition(state.positionOf(lock(), ticket()));
    }
    if (request.getReadKeysCount() > 0 && hasRoom(false)) {
      response.addAllReads(values.read(lock(), ticket(), request.getReadKeysList(), proof()));
    }
    FenceState fence = state.obstacleOf(lock());
    if (fence != null) {
      response.setState(WireValues.fence(fence));
    }
    result.setAwait(response);
  }
}
