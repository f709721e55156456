package dev.palisade.client;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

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
  public Request<Place> look(long lease, long cluster, Look look) {
    return LockRequests.await(lock, look, options.readKeys()).of(cluster);
  }

  @Override
  public Request<Place> check(long lease, long cluster, Place place) {
    Look now = new Look(place, false, Duration.ZERO, LockRequests.SPARE);
    return LockRequests.await(lock, now, List.of()).of(cluster);
  }

  @Override
  public void beforeLook(Place place, long cluster, Duration atMost, Consumer<Place> look) {
    look.accept(place);
  }

  @Override
  public FenceToken tokenOf(long lease, long cluster, long token) {
    return new FenceToken(lock, token, cluster);
  }
}
