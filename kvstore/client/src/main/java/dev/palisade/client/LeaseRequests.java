package dev.palisade.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.LeaseWindow;
import dev.palisade.client.internal.engine.Platform;
import dev.palisade.proto.kv.FencedRevokeRequest;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.LeaseTimeToLiveRequest;
import dev.palisade.proto.kv.ListLeasesRequest;
import dev.palisade.proto.kv.ListLeasesResponse;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.RevokeLeaseRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The requests about leases. */
final class LeaseRequests {
  private static final Duration LONGEST_TTL = Duration.ofDays(3_650);

  private LeaseRequests() {}

  /** A granted lease, and the time for which its holder can be sure of it. */
  record Granted(long lease, long cluster, LeaseWindow window) {}

  static Duration requireTtl(Duration ttl) {
    if (ttl.compareTo(Duration.ofMillis(1)) < 0 || ttl.compareTo(LONGEST_TTL) > 0) {
      throw new IllegalArgumentException(
          "the time to live of a lease must be 1 ms to 3,650 days, was " + ttl);
    }
    return ttl;
  }

  static Request<Granted> grant(Platform platform, Duration ttl) {
    return grant(platform, 0, ttl, Optional.empty(), Call.Kind.MUTATION);
  }

  static Request<Granted> grantAs(Platform platform, long lease, Duration ttl) {
    if (lease == 0) {
      throw new IllegalArgumentException("the id of a lease must not be 0");
    }
    return grant(platform, lease, ttl, Optional.empty(), Call.Kind.MUTATION);
  }

  /**
   * The lease of an attempt to get a lock.
   *
   * @param atMost the call ends after this long
   * @param isFirst the client's first one does not wait for the session. If it is sent twice, the
   *     other lease has nothing attached, and ends by itself.
   */
  static Request<Granted> grantForLock(
      Platform platform, Duration ttl, Duration atMost, boolean isFirst) {
    Call.Kind kind = isFirst ? Call.Kind.REPEATABLE : Call.Kind.MUTATION;
    return grant(platform, 0, ttl, Optional.of(atMost), kind).beforeMutation();
  }

  private static Request<Granted> grant(
      Platform platform, long lease, Duration ttl, Optional<Duration> timeout, Call.Kind kind) {
    GrantLeaseRequest grant =
        GrantLeaseRequest.newBuilder()
            .setLease(lease)
            .setTtlMillis(requireTtl(ttl).toMillis())
            .build();
    FirstSend sent = new FirstSend(platform);
    return new Request<>(
        Result.OutcomeCase.GRANT_LEASE,
        kind,
        timeout,
        grant,
        operation -> {
          sent.note();
          operation.setGrantLease(grant);
        },
        result ->
            new Granted(
                result.getGrantLease().getLease(),
                result.getCluster(),
                sent.windowOf(result.getGrantLease().getTtlMillis())));
  }

  /** Whether the lease exists and has its full time again. */
  static Request<Boolean> renew(long lease) {
    RenewLeasesRequest renew = RenewLeasesRequest.newBuilder().addLeases(lease).build();
    return Request.repeatable(
        Result.OutcomeCase.RENEW_LEASES,
        renew,
        operation -> operation.setRenewLeases(renew),
        result -> result.getRenewLeases().getEndedCount() == 0);
  }

  static Request<Optional<LeaseState>> state(long lease) {
    LeaseTimeToLiveRequest ask = LeaseTimeToLiveRequest.newBuilder().setLease(lease).build();
    return Request.repeatable(
        Result.OutcomeCase.LEASE_TIME_TO_LIVE,
        ask,
        operation -> operation.setLeaseTimeToLive(ask),
        result ->
            result.getLeaseTimeToLive().hasState()
                ? Optional.of(stateOf(result.getLeaseTimeToLive().getState()))
                : Optional.empty());
  }

  private static LeaseState stateOf(dev.palisade.proto.kv.LeaseState state) {
    return new LeaseState(
        state.getLease(),
        Duration.ofMillis(state.getTtlMillis()),
        Duration.ofMillis(state.getRemainingMillis()),
        state.getKeys(),
        state.getPlaces());
  }

  /**
   * Whether it existed. Ids are never used again, so it is safe to repeat the request.
   *
   * @param kind MUTATION for an exact answer; REPEATABLE if it does not matter that an earlier
   *     attempt may have ended the lease
   */
  static Request<Boolean> revoke(long lease, Call.Kind kind) {
    RevokeLeaseRequest revoke = RevokeLeaseRequest.newBuilder().setLease(lease).build();
    return new Request<>(
        Result.OutcomeCase.REVOKE_LEASE,
        kind,
        Optional.empty(),
        revoke,
        operation -> operation.setRevokeLease(revoke),
        result -> result.getRevokeLease().getExisted());
  }

  /** How many of the leases, counted from the first, do not exist any more. */
  static Request<Integer> revokeAll(List<Long> leases) {
    RevokeLeaseRequest revoke = RevokeLeaseRequest.newBuilder().addAllLeases(leases).build();
    return Request.repeatable(
        Result.OutcomeCase.REVOKE_LEASE,
        revoke,
        operation -> operation.setRevokeLease(revoke),
        result -> result.getRevokeLease().getEnded());
  }

  static Request<Boolean> revokeFenced(long lease, List<FenceToken> tokens) {
    if (tokens.isEmpty()) {
      return revoke(lease, Call.Kind.MUTATION);
    }
    FencedRevokeRequest revoke =
        FencedRevokeRequest.newBuilder()
            .setLease(lease)
            .addAllGuards(KvRequests.guards(tokens))
            .build();
    return Request.mutation(
        Result.OutcomeCase.REVOKE_LEASE,
        revoke,
        operation -> operation.setFencedRevoke(revoke),
        result -> result.getRevokeLease().getExisted());
  }

  static Request<LeaseList> page(long afterLease) {
    ListLeasesRequest list = ListLeasesRequest.newBuilder().setAfterLease(afterLease).build();
    return Request.repeatable(
        Result.OutcomeCase.LIST_LEASES,
        list,
        operation -> operation.setListLeases(list),
        result -> {
          ListLeasesResponse page = result.getListLeases();
          return new LeaseList(
              page.getLeasesList().stream().map(LeaseRequests::stateOf).toList(), page.getMore());
        });
  }
}
