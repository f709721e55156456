package dev.palisade.kv.edge;

import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.lock.Place;
import dev.palisade.proto.kv.LeaseState;
import dev.palisade.proto.kv.LeaseTimeToLiveResponse;
import dev.palisade.proto.kv.ListLeasesResponse;
import dev.palisade.proto.kv.ListPlacesRequest;
import dev.palisade.proto.kv.ListPlacesResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.List;

/** Reads leases, whose remaining time only the leader knows, or the places of a lock. */
final class OwnershipLookup extends Reading {
  private static final int MOST = 1_000;

  private final Operation operation;

  OwnershipLookup(Operation operation, long deadlineNanos, Reply reply, EdgeParts parts) {
    super(operation, deadlineNanos, reply, parts);
    this.operation = operation;
  }

  @Override
  List<Need> needs() {
    if (operation.hasListPlaces()) {
      return Needs.ofLock(operation.getListPlaces().getLock());
    }
    return operation.hasListLeases()
        ? List.of(new Need.OfCluster(Verb.ADMIN)) // It shows the leases of everybody.
        : Needs.ofLeases(List.of(operation.getLeaseTimeToLive().getLease()));
  }

  @Override
  void read() {
    if (!hasRoom(false)) {
      end(WireErrors.answersWait());
      return;
    }
    if (claim()) {
      Ownership state = parts().ownership();
      Result.Builder result = Result.newBuilder();
      if (operation.hasListPlaces()) {
        result.setListPlaces(places(state, operation.getListPlaces()));
      } else if (operation.hasListLeases()) {
        result.setListLeases(leases(state));
      } else {
        result.setLeaseTimeToLive(timeToLive(state));
      }
      acknowledge(result);
    }
  }

  private LeaseTimeToLiveResponse.Builder timeToLive(Ownership state) {
    LeaseView lease = state.lease(operation.getLeaseTimeToLive().getLease());
    LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder();
    return lease == null ? response : response.setState(wire(lease));
  }

  private ListLeasesResponse.Builder leases(Ownership state) {
    int limit = limit(operation.getListLeases().getLimit());
    List<LeaseView> found = state.leasesAfter(operation.getListLeases().getAfterLease(), limit + 1);
    ListLeasesResponse.Builder response =
        ListLeasesResponse.newBuilder().setMore(found.size() > limit);
    found.stream().limit(limit).forEach(lease -> response.addLeases(wire(lease)));
    return response;
  }

  private LeaseState.Builder wire(LeaseView lease) {
    return LeaseState.newBuilder()
        .setLease(lease.id())
        .setTtlMillis(lease.ttlMillis())
        .setRemainingMillis(parts().leases().remainingMillis(lease, parts().nowNanos()))
        .setKeys(lease.keys())
        .setPlaces(lease.places());
  }

  private static ListPlacesResponse.Builder places(Ownership state, ListPlacesRequest request) {
    String lock = request.getLock();
    int limit = limit(request.getLimit());
    List<Place> found = state.placesAfter(lock, request.getAfterTicket(), limit + 1);
    ListPlacesResponse.Builder response =
        ListPlacesResponse.newBuilder()
            .setMore(found.size() > limit)
            .setWaiting(state.waiting(lock));
    for (Place place : found.subList(0, Math.min(limit, found.size()))) {
      response.addPlaces(
          WireOwnership.place(place).setPosition(state.positionOf(lock, place.ticket())));
    }
    FenceState fence = state.fence(lock);
    return fence == null ? response : response.setState(WireOutcomes.fence(fence));
  }

  private static int limit(int requested) {
    return requested == 0 ? MOST : (int) Math.min(Integer.toUnsignedLong(requested), MOST);
  }
}
