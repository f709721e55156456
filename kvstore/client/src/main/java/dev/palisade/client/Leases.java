package dev.palisade.client;

import dev.palisade.client.internal.engine.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Grants and ends leases. A lease ends unless the client renews it in time. Safe for many threads.
 * Calls end in the same ways as those of {@link PalisadeClient}.
 */
public final class Leases {
  private final Calls calls;
  private final KeptLeases kept;

  Leases(Calls calls, KeptLeases kept) {
    this.calls = calls;
    this.kept = kept;
  }

  /**
   * A new lease, which this client renews until it is closed.
   *
   * @param ttl how long it lives without a renewal, 1 ms to 10 years
   */
  public Lease grant(Duration ttl) {
    CompletableFuture<Lease> granted = grant(ttl, true);
    try {
      return calls.await(granted, "lease grant", Call.Kind.REPEATABLE);
    } catch (RuntimeException failure) {
      Handover.abandon(granted, Lease::closeAsync);
      throw failure;
    }
  }

  /** As {@link #grant}. If the future is cancelled, the lease ends. */
  public CompletableFuture<Lease> grantAsync(Duration ttl) {
    return grant(ttl, false);
  }

  private CompletableFuture<Lease> grant(Duration ttl, boolean isBlocking) {
    return Handover.of(
        kept.grant(LeaseRequests.grant(kept.platform(), ttl).blocking(isBlocking)),
        lease -> new Lease(lease, calls),
        Lease::closeAsync);
  }

  /**
   * A new lease that the client does not renew: it ends after its time to live unless you call
   * {@link #renew}. Returns its id.
   */
  public long grantUnrenewed(Duration ttl) {
    return calls.await(LeaseRequests.grant(kept.platform(), ttl)).lease();
  }

  /**
   * As {@link #grantUnrenewed(Duration)}, with an id that you choose: any but 0. Returns the id.
   *
   * @throws InvalidRequestException if a lease has this id
   */
  public long grantUnrenewed(long lease, Duration ttl) {
    return calls.await(LeaseRequests.grantAs(kept.platform(), lease, ttl)).lease();
  }

  public CompletableFuture<Long> grantUnrenewedAsync(Duration ttl) {
    return calls
        .start(LeaseRequests.grant(kept.platform(), ttl))
        .thenApply(LeaseRequests.Granted::lease);
  }

  /** Gives a lease its full time to live again. Returns false if it has ended. */
  public boolean renew(long lease) {
    return calls.await(LeaseRequests.renew(lease));
  }

  public CompletableFuture<Boolean> renewAsync(long lease) {
    return calls.start(LeaseRequests.renew(lease));
  }

  /** What the leader knows about a lease; empty if it has ended. */
  public Optional<LeaseState> state(long lease) {
    return calls.await(LeaseRequests.state(lease));
  }

  public CompletableFuture<Optional<LeaseState>> stateAsync(long lease) {
    return calls.start(LeaseRequests.state(lease));
  }

  /** Ends a lease, with everything that is attached to it. Returns false if it had ended before. */
  public boolean revoke(long lease) {
    return calls.awaitRelease(LeaseRequests.revoke(lease, Call.Kind.MUTATION));
  }

  public CompletableFuture<Boolean> revokeAsync(long lease) {
    return calls.start(LeaseRequests.revoke(lease, Call.Kind.MUTATION));
  }

  /**
   * As {@link #revoke}, but only if all tokens are live. So a holder that was replaced cannot
   * delete the keys that its successor has attached to the lease.
   *
   * @throws FencedException if a token is not live
   */
  public boolean revokeFenced(long lease, List<FenceToken> tokens) {
    return calls.awaitRelease(LeaseRequests.revokeFenced(lease, tokens));
  }

  public CompletableFuture<Boolean> revokeFencedAsync(long lease, List<FenceToken> tokens) {
    return calls.start(LeaseRequests.revokeFenced(lease, tokens));
  }

  /**
   * All leases, by id, the negative ones last. Reads them in pages, so it may miss changes that
   * happen meanwhile.
   */
  public List<LeaseState> list() {
    List<LeaseState> all = new ArrayList<>();
    LeaseList page = page(0);
    all.addAll(page.leases());
    while (page.more()) {
      page = page(all.get(all.size() - 1).lease());
      all.addAll(page.leases());
    }
    return all;
  }

  /** The leases that follow an id, 0 at first: a bounded part of {@link #list}. */
  public LeaseList page(long afterLease) {
    return calls.await(LeaseRequests.page(afterLease));
  }

  public CompletableFuture<LeaseList> pageAsync(long afterLease) {
    return calls.start(LeaseRequests.page(afterLease));
  }
}
