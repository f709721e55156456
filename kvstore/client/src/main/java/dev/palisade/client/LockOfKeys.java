package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.Platform;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The lock that etcd's clients take. Each contender puts the key NAME/LEASE, and holds the lock
 * once no older key is left below NAME/. The create revision of that key is its ticket and its
 * token. To find the key before its own, a contender must read the whole queue. So it does that
 * only when it joins, and when that key has gone; otherwise it compares at most two keys.
 *
 * <p>While it is the turn of the native lock of that name, the store refuses the key. It keeps a
 * later turn for the contender, as long as that asks again.
 */
record LockOfKeys(String lock, AcquireOptions options, Deletions deletions, Platform platform)
    implements LockKind {
  /** The ticket of a contender whose key was refused. */
  private static final long NO_TICKET = 0;

  private static final long REJOIN_MILLIS = 250;

  /** Tells when a key may be gone. */
  interface Deletions {
    /**
     * Calls {@code then} once: with true after a deletion of the key behind this revision, or else
     * with false.
     */
    void await(
        ByteString key, long revision, long cluster, Duration atMost, Consumer<Boolean> then);
  }

  @Override
  public Request<Place> join(long lease, long cluster, Duration atMost) {
    TxnPut.Builder put =
        TxnPut.newBuilder()
            .setKey(KeyProofs.keyOf(lock, lease))
            .setValue(ByteString.copyFromUtf8(options.holder()))
            .setLease(lease);
    TxnRequest.Builder txn = reading(0).addSuccess(TxnOperation.newBuilder().setPut(put));
    if (options.waitsNot()) {
      KeyRange queue = KeyProofs.queueOf(lock);
      txn.addCompares(
          Compare.newBuilder()
              .setKey(queue.from())
              .setRangeEnd(queue.end())
              .setTarget(Compare.Target.VERSION)
              .setOperator(Compare.Operator.EQUAL));
    }
    return request(
        txn,
        atMost,
        lease,
        cluster,
        answer -> {
          if (!answer.getSucceeded()) {
            throw new LockBusyException(lock, WireResults.fenceState(holderIn(answer)));
          }
          return placeIn(answer, answer.getRevision());
        });
  }

  @Override
  public Request<Place> look(long lease, long cluster, Look look) {
    Place place = look.place();
    long ticket = place.ticket();
    if (ticket == NO_TICKET) {
      return join(lease, cluster, look.timeout());
    }
    if (place.ahead().isEmpty()) {
      TxnRequest.Builder txn = proving(reading(ticket - 1), lease, cluster, ticket);
      return request(txn, look.timeout(), lease, cluster, answer -> placeIn(answer, ticket));
    }
    TxnRequest.Builder txn =
        proving(TxnRequest.newBuilder(), lease, cluster, ticket)
            .addCompares(createRevision(place.ahead(), Compare.Operator.GREATER, 0))
            .addCompares(createRevision(place.ahead(), Compare.Operator.LESS, ticket));
    return request(
        txn,
        look.timeout(),
        lease,
        cluster,
        answer ->
            answer.getSucceeded()
                ? new Place(ticket, 0, true, place.holder(), place.ahead(), answer.getRevision())
                : place.outdated());
  }

  @Override
  public Request<Place> check(long lease, long cluster, Place place) {
    return request(
        proving(TxnRequest.newBuilder(), lease, cluster, place.ticket()),
        LockRequests.SPARE,
        lease,
        cluster,
        answer ->
            answer.getSucceeded()
                ? place
                : new Place(place.ticket(), 0, false, place.holder(), ByteString.EMPTY, 0));
  }

  /** Makes it a read that succeeds only while the contender's key exists. */
  private TxnRequest.Builder proving(
      TxnRequest.Builder txn, long lease, long cluster, long ticket) {
    return txn.addCompares(KeyProofs.proofOf(tokenOf(lease, cluster, ticket)))
        .setWhole(true)
        .setRead(Consistency.LINEARIZABLE);
  }

  private static Compare.Builder createRevision(
      ByteString key, Compare.Operator operator, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.Target.CREATE_REVISION)
        .setOperator(operator)
        .setNumber(revision);
  }

  @Override
  public @Nullable Place placeAfter(Throwable failure) {
    if (failure instanceof FencedException refusal
        && refusal.reason() == FencedException.Reason.HELD
        && !options.waitsNot()) {
      FenceState holder =
          FenceState.newBuilder().setFence(lock).setHolder(refusal.holder()).build();
      return new Place(NO_TICKET, 0, true, holder, ByteString.EMPTY, 0);
    }
    return null;
  }

  @Override
  public void beforeLook(Place place, long cluster, Duration atMost, Consumer<Place> look) {
    if (place.ticket() == NO_TICKET) {
      platform.after(Math.min(REJOIN_MILLIS, atMost.toMillis() + 1), () -> look.accept(place));
    } else if (place.ahead().isEmpty()) {
      look.accept(place);
    } else {
      deletions.await(
          place.ahead(),
          place.revision(),
          cluster,
          atMost,
          isGone -> look.accept(isGone ? place.outdated() : place));
    }
  }

  @Override
  public FenceToken tokenOf(long lease, long cluster, long token) {
    return FenceToken.ofEtcdLock(lock, lease, token);
  }

  /** Reads the oldest key, and the newest that was created up to this revision; 0 for any. */
  private TxnRequest.Builder reading(long upToRevision) {
    RangeQuery oldest = KeyProofs.oldestOf(lock);
    RangeQuery newest = oldest.descending().keysOnly();
    return TxnRequest.newBuilder()
        .setWhole(true)
        .addSuccess(TxnStep.range(oldest).operation())
        .addSuccess(
            TxnStep.range(upToRevision == 0 ? newest : newest.maxCreateRevision(upToRevision))
                .operation())
        .addFailure(TxnStep.range(oldest).operation());
  }

  private Request<Place> request(
      TxnRequest.Builder txn,
      Duration timeout,
      long lease,
      long cluster,
      Function<TxnResponse, Place> reader) {
    TxnRequest sent = txn.build();
    return new Request<>(
        Result.OutcomeCase.TXN,
        sent.hasRead() ? Call.Kind.REPEATABLE : Call.Kind.MUTATION,
        Optional.of(timeout),
        sent,
        operation -> operation.setTxn(sent).setLeaseCluster(cluster),
        result -> {
          // A backup has the key, but its cluster may have given the lock to another since.
          if (cluster != Origins.UNKNOWN && result.getCluster() != cluster) {
            throw new LeaseLostException(
                "lock '" + lock + "': another cluster answers", lease, LossReason.CLUSTER_CHANGED);
          }
          return reader.apply(result.getTxn());
        });
  }

  private Place placeIn(TxnResponse answer, long ticket) {
    Optional<KeyValue> ahead =
        answer.getSucceeded()
            ? firstOf(answer, 1).filter(key -> key.getCreateRevision() < ticket)
            : Optional.empty();
    return new Place(
        ticket,
        answer.getSucceeded() && ahead.isEmpty() ? ticket : 0,
        ahead.isPresent(),
        holderIn(answer),
        ahead.map(KeyValue::getKey).orElse(ByteString.EMPTY),
        answer.getRevision());
  }

  private FenceState holderIn(TxnResponse answer) {
    return KeyProofs.stateOf(lock, firstOf(answer, 0).map(WireResults::keyValue));
  }

  private static Optional<KeyValue> firstOf(TxnResponse answer, int step) {
    return answer.getResults(step).getRange().getKvsList().stream().findFirst();
  }
}
