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
 * <p>Calls with the same lease share one key, also at different nodes. Each call that waits puts
 * the key, so its mod revision tells a {@link CleanUp} whether another call has joined since.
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
  private boolean hasOwnLease;

  /** Null until it has joined. */
  private @Nullable Place joined;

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
    call.whenAbandoned(this::leave);
  }

  /** Joins with this lease, or with a new one for 0. */
  void join(long withLease) {
    lease = withLease;
    StatusRuntimeException refusal = LockErrors.ofWrite(queue.keyOf(lease), call.caller());
    if (refusal != null) {
      call.fail(refusal);
    } else if (lease == 0) {
      hasOwnLease = true;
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
    if (txn.getSucceeded()) {
      enter(new Place(queue.keyOf(lease), txn.getRevision()), txn);
      return;
    }
    KeyValue existing = txn.getResults(0).getGet().getKv();
    Place place = Place.of(existing);
    call.run(
        queue.share(place, existing.getValue().equals(value) ? null : value),
        result -> {
          if (result.getTxn().getSucceeded()) {
            enter(place, result.getTxn());
          } else {
            join(lease); // The earlier call has left meanwhile.
          }
        });
  }

  private void enter(Place place, TxnResponse txn) {
    joined = place;
    joinedRevision = txn.getRevision();
    proceed(place, txn);
  }

  /** Wins or waits; the first result of the transaction has the predecessor, if there is one. */
  private void proceed(Place place, TxnResponse txn) {
    RangeResponse before = txn.getResults(0).getRange();
    if (before.getKvsCount() == 0) {
      call.answer(answerOf.apply(new Victory(place, lease, joinedRevision, txn.getRevision())));
    } else {
      call.watch(
          List.of(deletionOf(before.getKvs(0).getKey()), deletionOf(place.key())),
          txn.getRevision(),
          _ -> look(place),
          () -> look(place));
    }
  }

  private void look(Place place) {
    call.run(
        queue.predecessorOf(place),
        result -> {
          if (result.getTxn().getSucceeded()) {
            proceed(place, result.getTxn());
          } else {
            lost(place);
          }
        });
  }

  /** If another call had joined the key, its clean-up may have deleted it; this one goes on. */
  private void lost(Place place) {
    joined = null;
    call.watch(
        List.of(WatchStart.newBuilder().setKey(place.key())),
        joinedRevision,
        next -> {
          if (next.getDeleted()) {
            call.fail(LockErrors.expired());
          } else {
            joinAgain(place);
          }
        },
        () -> call.fail(LockErrors.lostPlace()));
  }

  /** Unless an older key is still there, the other call may have held the lock and unlocked it. */
  private void joinAgain(Place lost) {
    call.run(
        queue.olderThan(lost),
        result -> {
          if (result.getTxn().getResults(0).getRange().getKvsCount() > 0) {
            join(lease);
          } else {
            call.fail(LockErrors.lostPlace());
          }
        });
  }

  private void leave() {
    CleanUp cleanUp = new CleanUp(call, queue);
    ByteString key = queue.keyOf(lease);
    boolean isInDoubt = call.isInDoubt() && lease != 0;
    if (hasOwnLease && (joined != null || isInDoubt)) {
      cleanUp.remove(key, KeyQueue.remove(key)); // No other call knows this lease.
      return;
    }
    if (joined != null) {
      cleanUp.remove(key, queue.leaveIfWaiting(joined, joinedRevision));
    }
    if (isInDoubt) {
      cleanUp.findAndRemove(key);
    }
  }

  private static WatchStart.Builder deletionOf(ByteString key) {
    return WatchStart.newBuilder().setKey(key).setWithoutPuts(true);
  }
}
