package dev.palisade.kv.edge.lock;

import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireQueries;
import dev.palisade.kv.edge.wire.WireValues;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.lock.Place;
import dev.palisade.proto.kv.ListPlacesRequest;
import dev.palisade.proto.kv.ListPlacesResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.List;

/** Reads the places of a lock: who holds it, and who waits. */
public final class LockLookup extends Reading {
  private final ListPlacesRequest request;

  public LockLookup(Operation operation, Arrival arrival, Reads reads) {
    super(operation, arrival, reads);
    request = operation.getListPlaces();
  }

  @Override
  protected List<Need> needs() {
    return Needs.ofLock(request.getLock());
  }

  @Override
  protected void read() {
    if (!hasRoom(false)) {
      end(WireErrors.answersWait());
    } else if (claim()) {
      acknowledge(Result.newBuilder().setListPlaces(places(state().ownership())));
    }
  }

  private ListPlacesResponse.Builder places(Ownership state) {
    String lock = request.getLock();
    int limit = WireQueries.limitOfList(request.getLimit());
    List<Place> found = state.placesAfter(lock, request.getAfterTicket(), limit + 1);
    ListPlacesResponse.Builder response =
        ListPlacesResponse.newBuilder()
            .setMore(found.size() > limit)
            .setWaiting(state.waiting(lock));
    for (Place place : found.subList(0, Math.min(limit, found.size()))) {
      response.addPlaces(
          WireValues.place(place).setPosition(state.positionOf(lock, place.ticket())));
    }
    FenceState fence = state.fence(lock);
    return fence == null ? response : response.setState(WireValues.fence(fence));
  }
}
