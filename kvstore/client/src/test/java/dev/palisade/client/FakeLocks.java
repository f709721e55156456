package dev.palisade.client;

import dev.palisade.proto.kv.AcquireResponse;
import dev.palisade.proto.kv.AwaitRequest;
import dev.palisade.proto.kv.AwaitResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.proto.kv.GrantLeaseResponse;
import dev.palisade.proto.kv.LeaseEndedDetail;
import dev.palisade.proto.kv.ObserveRequest;
import dev.palisade.proto.kv.ObserveResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RenewLeasesResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.RevokeLeaseResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Leases and one exclusive lock as a node serves them, in memory. Leases end only when a test or
 * the client says so. Everything else goes to a {@link FakeStore}.
 */
final class FakeLocks {
  /** How long a question is held back: briefly, since it blocks its stream. */
  private static final long HELD_BACK_MILLIS = 20;

  private record Place(long ticket, long lease, String holder) {}

  private final FakeStore store;
  private final Map<Long, Long> ttlByLease = new LinkedHashMap<>();

  /** The first one holds. */
  private final List<Place> places = new ArrayList<>();

  private String lastHolder = "";
  private long token;
  private long next = 10;
  private long barred;

  FakeLocks(FakeStore store) {
    this.store = store;
  }

  synchronized Result apply(Operation operation) {
    Result.Builder result =
        switch (operation.getRequestCase()) {
          case GRANT_LEASE -> {
            ttlByLease.put(++next, operation.getGrantLease().getTtlMillis());
            yield Result.newBuilder()
                .setGrantLease(
                    GrantLeaseResponse.newBuilder()
                        .setLease(next)
                        .setTtlMillis(operation.getGrantLease().getTtlMillis()));
          }
          case RENEW_LEASES -> {
            RenewLeasesResponse.Builder renewed = RenewLeasesResponse.newBuilder();
            operation.getRenewLeases().getLeasesList().stream()
                .filter(lease -> !ttlByLease.containsKey(lease))
                .forEach(renewed::addEnded);
            yield Result.newBuilder().setRenewLeases(renewed);
          }
          case REVOKE_LEASE -> {
            operation.getRevokeLease().getLeasesList().forEach(this::end);
            yield Result.newBuilder()
                .setRevokeLease(
                    RevokeLeaseResponse.newBuilder()
                        .setExisted(end(operation.getRevokeLease().getLease()))
                        .setEnded(operation.getRevokeLease().getLeasesCount()));
          }
          case ACQUIRE -> acquire(operation);
          case AWAIT -> Result.newBuilder().setAwait(await(operation.getAwait()));
          case OBSERVE -> Result.newBuilder().setObserve(observe(operation.getObserve()));
          case PUT -> store.apply(withoutLiveTokens(operation)).toBuilder();
          default -> store.apply(operation).toBuilder();
        };
    return result.setId(operation.getId()).build();
  }

  /** The token of the lock is live; all others are for the store to judge. */
  private Operation withoutLiveTokens(Operation operation) {
    PutRequest.Builder put = operation.getPut().toBuilder().clearGuards();
    operation.getPut().getGuardsList().stream()
        .filter(guard -> guard.getToken() != token || places.isEmpty())
        .forEach(put::addGuards);
    return operation.toBuilder().setPut(put).build();
  }

  private Result.Builder acquire(Operation operation) {
    long lease = operation.getAcquire().getLease();
    long ttlMillis = operation.getAcquire().getGrantTtlMillis();
    if (ttlMillis == 0 ? !ttlByLease.containsKey(lease) : lease <= barred) {
      return Result.newBuilder()
          .setError(
              Error.newBuilder()
                  .setCode(ErrorCode.LEASE_ENDED)
                  .setMessage("lease " + lease + " has ended")
                  .setLeaseEnded(LeaseEndedDetail.newBuilder().setLease(lease)));
    }
    if (operation.getAcquire().getOnlyIfFree() && !places.isEmpty()) {
      return Result.newBuilder()
          .setError(
              Error.newBuilder()
                  .setCode(ErrorCode.FENCED)
                  .setFenced(
                      FencedDetail.newBuilder()
                          .setReason(FencedDetail.Reason.HELD)
                          .setState(state())));
    }
    Place place = new Place(++next, lease, operation.getAcquire().getHolder());
    places.add(place);
    AcquireResponse.Builder answer = AcquireResponse.newBuilder().setTicket(place.ticket());
    answer.setSpareLease(++next);
    if (ttlMillis != 0) {
      ttlByLease.put(lease, ttlMillis);
      answer.getGrantedBuilder().setLease(lease).setTtlMillis(ttlMillis);
    }
    if (places.size() == 1) {
      handOver();
      answer.setToken(token);
    }
    return Result.newBuilder().setAcquire(answer.setPosition(places.size() - 1).setState(state()));
  }

  private void handOver() {
    if (!places.isEmpty()) {
      token = ++next;
      lastHolder = places.get(0).holder();
    }
    notifyAll();
  }

  private FenceState state() {
    return FenceState.newBuilder()
        .setFence("job")
        .setCurrentToken(token)
        .setHolder(lastHolder)
        .setReleased(places.isEmpty())
        .build();
  }

  private AwaitResponse await(AwaitRequest request) {
    if (request.getAtMostMillis() > 0 && positionOf(request.getTicket()) > 0) {
      holdBack();
    }
    int position = positionOf(request.getTicket());
    return AwaitResponse.newBuilder()
        .setToken(position == 0 ? token : 0)
        .setPosition(Math.max(0, position))
        .setState(state())
        .build();
  }

  private ObserveResponse observe(ObserveRequest request) {
    if (request.getAtMostMillis() > 0
        && request.getSeenToken() == token
        && request.getSeenHeld() != places.isEmpty()) {
      holdBack();
    }
    return ObserveResponse.newBuilder()
        .setToken(token)
        .setHeld(!places.isEmpty())
        .setState(state())
        .build();
  }

  private void holdBack() {
    try {
      wait(HELD_BACK_MILLIS);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
    }
  }

  /** -1 if there is no such place. */
  private int positionOf(long ticket) {
    for (int i = 0; i < places.size(); i++) {
      if (places.get(i).ticket() == ticket) {
        return i;
      }
    }
    return -1;
  }

  /** Ends a lease as the store does: what hangs on it goes with it. */
  synchronized boolean end(long lease) {
    @Nullable Place holder = places.isEmpty() ? null : places.get(0);
    places.removeIf(place -> place.lease() == lease);
    if (holder != null && holder.lease() == lease) {
      handOver();
    }
    boolean existed = ttlByLease.remove(lease) != null;
    barred = existed ? barred : Math.max(barred, lease);
    return existed;
  }

  /** Ends all leases, as if their time had passed. */
  synchronized void endAll() {
    List.copyOf(ttlByLease.keySet()).forEach(this::end);
  }

  synchronized int leases() {
    return ttlByLease.size();
  }

  /** How many hold the lock or wait for it. */
  synchronized int places() {
    return places.size();
  }
}
