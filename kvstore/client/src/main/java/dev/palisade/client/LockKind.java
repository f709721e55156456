package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.FenceState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How an {@link Acquisition} talks about the queue of one lock: a native one, or one of etcd. Under
 * both, a place ends with its lease.
 */
interface LockKind {
  /**
   * A place in the queue, as the store has answered.
   *
   * @param token 0 unless it holds the lock
   * @param waits false if it holds the lock, or has ended
   * @param holder who has the lock
   * @param ahead of an etcd lock: the key that it waits for, as of {@code revision}
   */
  record Place(
      long ticket, long token, boolean waits, FenceState holder, ByteString ahead, long revision) {}

  /**
   * Asks for the lock, or a place in its queue.
   *
   * @param cluster the one that has granted the lease
   * @param atMost the call ends after this long
   */
  Request<Place> join(long lease, long cluster, Duration atMost);

  /**
   * Asks what has become of a place.
   *
   * @param atMost the store may hold its answer back for this long, while the place waits
   * @param timeout the call ends after this long without an answer
   * @param followsJoin whether any state since the answer to {@link #join} is new enough
   */
  Request<Place> look(
      long lease,
      long cluster,
      long ticket,
      Duration atMost,
      Duration timeout,
      boolean followsJoin);

  /** The state of a contender that waits although its request has failed so; otherwise null. */
  default @Nullable Place placeAfter(Throwable failure) {
    return null;
  }

  /** Runs the next look when it is worth a call, and at the latest after this long. */
  void beforeLook(Place place, long cluster, Duration atMost, Runnable look);

  FenceToken tokenOf(long lease, long cluster, long token);
}
