package dev.palisade.kv.etcd.lock;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.lock.KeyQueue.Place;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.WatchStart;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call of Lock or Campaign. It joins a queue, and waits until its key is the first. It watches
 * only its own key and the one before, so a release wakes one candidate.
 *
 * @param <R> its answer
 */
final class Candidate<R> {
  /** Of the lease that etcd grants to a candidate that names none. */
  private static final long TTL_MILLIS = 60_000;

  /**
   * The candidate leads.
   *
   * @param joinedRevision the revision when it had joined the queue
   * @param revision the revision at which it was seen to be the first
   */
  record Victory(Place place, long lease, long joinedRevision, long revision) {}

  private final WaitingCall<R> call;
  private final KeyQueue queue;
  private final @Nullable ByteString value;
  private final Function<Victory, R> answerOf;
  private long lease;
  private long joinedRevision;

  /**
   * Has not joined yet.
   *
   * @param value of its key; null for an empty one that leaves an existing key as it is
   */
  Candidate(
      WaitingCall<R> call,
      KeyQueue queue,
      @Nullable ByteString value,
      Function<Victory, R> answerOf) {
    this.call = call;
    this.queue = queue;
    this.value = value;
    this.answerOf = answerOf;
  }

  /** Joins with this lease, or with a new one for 0. */
  void join(long withLease) {
    lease = withLease;
    StatusRuntimeException refusal = LockErrors.ofWrite(queue.keyOf(lease), call.caller());
    if (refusal != null) {
      call.fail(refusal);
    } else if (lease == 0) {
      GrantLeaseRequest.Builder grant = GrantLeaseRequest.newBuilder().setTtlMillis(TTL_MILLIS);
      call.run(
          Operation.newBuilder().setGrantLease(grant).build(),
          result -> join(result.getGrantLease().getLease()));
    } else {
      call.run(
          queue.join(lease, value == null ? ByteString.EMPTY : value),
          result -> joined(result.getTxn()));
    }
  }

  private void joined(TxnResponse txn) {
    joinedRevision = txn.getRevision();
    if (txn.getSucceeded()) {
      proceed(new Place(queue.keyOf(lease), joinedRevision), txn);
      return;
    }
    // An earlier call with this lease has a place. It may lead, so this call must not give it up.
    KeyValue existing = txn.getResults(0).getGet().getKv();
    Place place = new Place(existing.getKey(), existing.getCreateRevision());
    if (value == null || value.equals(existing.getValue())) {
      look(place);
    } else {
      call.run(place.proclaim(value, lease), _ -> look(place));
    }
  }

  private void look(Place place) {
    call.run(
        queue.predecessorOf(place),
        result -> {
          if (!result.getTxn().getSucceeded()) {
            call.whenAbandoned(() -> {});
            call.fail(LockErrors.expired());
          } else if (!call.isOver()) {
            proceed(place, result.getTxn());
          }
        });
  }

  /** Wins or waits; the first result of the transaction has the predecessor, if there is one. */
  private void proceed(Place place, TxnResponse txn) {
    RangeResponse before = txn.getResults(0).getRange();
    if (call.isOver()) {
      leave(place, place.leave());
    } else if (before.getKvsCount() == 0) {
      call.answer(answerOf.apply(new Victory(place, lease, joinedRevision, txn.getRevision())));
    } else {
      call.whenAbandoned(() -> leave(place, place.leave()));
      call.watch(
          List.of(deletionOf(before.getKvs(0).getKey()), deletionOf(place.key())),
          txn.getRevision(),
          _ -> look(place),
          () -> look(place));
    }
  }

  /**
   * Gives up the place. By the time of a second attempt, another call with the same lease may have
   * been told that it leads. So from then on a key that is the first stays until its lease ends.
   */
  private void leave(Place place, Operation deletion) {
    call.attempt(
        deletion,
        result -> {
          if (result.hasError() && WaitingCall.isTemporary(result.getError())) {
            call.afterPause(() -> leave(place, queue.leaveUnlessFirst(place)));
          }
        });
  }

  private static WatchStart.Builder deletionOf(ByteString key) {
    return WatchStart.newBuilder().setKey(key).setWithoutPuts(true);
  }
}
