package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.KeyRead;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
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
   * @param reads the values that came with the token
   */
  record Place(
      long ticket,
      long token,
      boolean waits,
      FenceState holder,
      ByteString ahead,
      long revision,
      List<KeyRead> reads) {
    Place(
        long ticket,
        long token,
        boolean waits,
        FenceState holder,
        ByteString ahead,
        long revision) {
      this(ticket, token, waits, holder, ahead, revision, List.of());
    }

    /** The same place, if the key ahead may be gone: the next look reads the queue. */
    Place outdated() {
      return new Place(ticket, token, waits, holder, ByteString.EMPTY, revision);
    }
  }

  /**
   * The question what has become of a place.
   *
   * @param followsJoin whether any state since the answer to {@link #join} is new enough
   * @param atMost the store may hold its answer back for this long, while the place waits
   * @param timeout the call ends after this long without an answer
   */
  record Look(Place place, boolean followsJoin, Duration atMost, Duration timeout) {}

  /**
   * Asks for the lock, or a place in its queue.
   *
   * @param cluster the one that has granted the lease
   * @param atMost the call ends after this long
   */
  Request<Place> join(long lease, long cluster, Duration atMost);

  /** Asks what has become of a place that waits. */
  Request<Place> look(long lease, long cluster, Look look);

  /** Asks about a place that holds the lock; the answer has no token if it was taken away. */
  Request<Place> check(long lease, long cluster, Place place);

  /** The state of a contender that waits although its request has failed so; otherwise null. */
  default @Nullable Place placeAfter(Throwable failure) {
    return null;
  }

  /** Passes on what is known of the place when a look is worth a call, or after this long. */
  void beforeLook(Place place, long cluster, Duration atMost, Consumer<Place> look);

  FenceToken tokenOf(long lease, long cluster, long token);
}
