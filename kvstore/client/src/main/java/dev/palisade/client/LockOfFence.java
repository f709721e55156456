package dev.palisade.client;

import java.time.Duration;

/** A native lock: the store keeps its queue, and its leader answers when a wait is over. */
record LockOfFence(String lock, AcquireOptions options, SpareLeases spares) implements LockKind {
  @Override
  public Request<Place> join(long lease, long cluster, Duration atMost) {
    return LockRequests.acquire(lock, lease, options, atMost, spares, null).of(cluster);
  }

  /** The same for a lease with a spare id, which begins with this request. */
  Request<Place> leaseAndJoin(KeptLease lease, FirstSend sent, Duration atMost) {
    return LockRequests.acquire(lock, lease.id(), options, atMost, spares, sent)
        .of(lease.cluster());
  }

  @Override
  public Request<Place> look(
      long lease,
      long cluster,
      long ticket,
      Duration atMost,
      Duration timeout,
      boolean followsJoin) {
    return LockRequests.await(lock, ticket, atMost, timeout, followsJoin).of(cluster);
  }

  @Override
  public void beforeLook(Place place, long cluster, Duration atMost, Runnable look) {
    look.run();
  }

  @Override
  public FenceToken tokenOf(long lease, long cluster, long token) {
    return new FenceToken(lock, token, cluster);
  }
}
