package dev.palisade.kv.edge.lease;

import dev.palisade.kv.access.Verb;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireQueries;
import dev.palisade.kv.edge.wire.WireValues;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Outcome.Denied;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.proto.kv.LeaseState;
import dev.palisade.proto.kv.LeaseTimeToLiveRequest;
import dev.palisade.proto.kv.LeaseTimeToLiveResponse;
import dev.palisade.proto.kv.ListLeasesResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/** Reads leases, whose remaining time only the leader knows. */
final class LeaseLookup extends Reading {

  private static final int PAGE_BYTES = 2 << 20;

  private final LeaseClock clock;
  private final Operation operation;

  LeaseLookup(Operation operation, Arrival arrival, Reads reads, LeaseClock clock) {
    super(operation, arrival, reads);
    this.clock = clock;
    this.operation = operation;
  }

  @Override
  protected List<Need> needs() {
    return operation.hasListLeases()
        ? List.of(new Need.OfCluster(Verb.ADMIN)) // It shows the leases of everybody.
        : Needs.ofTimeToLive(operation.getLeaseTimeToLive().getLease());
  }

  @Override
  protected void read() {
    if (!hasRoom(false)) {
      end(WireErrors.answersWait());
      return;
    }
    Ownership state = state().ownership();
    LeaseTimeToLiveRequest asked = operation.getLeaseTimeToLive();
    Iterator<byte[]> rest =
        asked.getWithKeys()
            ? state.keysOf(asked.getLease(), asked.getAfterKey().toByteArray())
            : Collections.emptyIterator();
    List<byte[]> keys = LeasedKeys.page(rest, PAGE_BYTES);
    if (!mayRead(keys)) {
      // The authorizer's own text would name one of them.
      String why =
          "your roles do not let you read every key of lease %d; ask without its keys"
              .formatted(asked.getLease());
      end(WireErrors.of(new Denied(Denied.Reason.NOT_ALLOWED, why)));
    } else if (claim()) {
      Result.Builder result = Result.newBuilder();
      if (operation.hasListLeases()) {
        result.setListLeases(leases(state));
      } else {
        result.setLeaseTimeToLive(
            timeToLive(state)
                .setMore(rest.hasNext())
                .addAllKeys(keys.stream().map(WireValues::bytes).toList()));
      }
      acknowledge(result);
    }
  }

  private boolean mayRead(List<byte[]> keys) {

    return state().denialOf(state().policy().callerOf(proof()), Needs.toRead(keys)) == null;
  }

  private LeaseTimeToLiveResponse.Builder timeToLive(Ownership state) {
    LeaseView lease = state.lease(operation.getLeaseTimeToLive().getLease());
    LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder();
    return lease == null ? response : response.setState(wire(lease));
  }

  private ListLeasesResponse.Builder leases(Ownership state) {
    int limit = WireQueries.limitOfList(operation.getListLeases().getLimit());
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
        .setRemainingMillis(clock.remainingMillis(lease, nowNanos()))
        .setKeys(lease.keys())
        .setPlaces(lease.places());
  }
}
