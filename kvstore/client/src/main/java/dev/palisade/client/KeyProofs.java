package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.TxnRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Calls that carry the token of an etcd lock. No fence knows that token, so they run within a
 * transaction that compares the create revision of the holder's key.
 */
final class KeyProofs {
  private static final int MOST_PAIRS = 10_000;

  private KeyProofs() {}

  static boolean areNeededFor(List<FenceToken> tokens) {
    for (FenceToken each : tokens) {
      if (each.isOfEtcdLock()) {
        return true;
      }
    }
    return false;
  }

  static ByteString keyOf(String lock, long lease) {
    return ByteString.copyFromUtf8(lock + "/" + Long.toHexString(lease));
  }

  static KeyRange queueOf(String lock) {
    return KeyRange.prefix(lock + "/");
  }

  /** Reads the key of the holder. */
  static RangeQuery oldestOf(String lock) {
    return RangeQuery.over(queueOf(lock)).sortedBy(RangeQuery.SortBy.CREATE_REVISION).limit(1);
  }

  static Compare proofOf(FenceToken token) {
    return Compare.newBuilder()
        .setKey(keyOf(token.fence(), token.etcdLease()))
        .setTarget(Compare.Target.CREATE_REVISION)
        .setOperator(Compare.Operator.EQUAL)
        .setNumber(token.token())
        .build();
  }

  /**
   * Describes the lock as a fence. The key names the holder if its value is empty, as etcdctl
   * leaves it, or if it has no lease: then it is data in the way of the lock.
   */
  static FenceState stateOf(String lock, Optional<KeyValue> holder) {
    FenceState.Builder state = FenceState.newBuilder().setFence(lock).setReleased(holder.isEmpty());
    holder.ifPresent(
        key ->
            state
                .setCurrentToken(key.createRevision())
                .setHolder(
                    (key.value().isEmpty() || key.lease() == 0 ? key.key() : key.value())
                        .toString())
                .setSinceHlc(key.hlc().bits()));
    return state.build();
  }

  /** The transaction within another one, which proves the first of its etcd locks. */
  static <T> Request<T> txn(
      TxnRequest txn, TxnSettings settings, Function<BranchResult, T> convert) {
    FenceToken token =
        settings.guards().stream().filter(FenceToken::isOfEtcdLock).findFirst().orElseThrow();
    TxnRequest outer =
        TxnRequests.wrap(txn)
            .addCompares(proofOf(token))
            .addFailure(TxnStep.range(oldestOf(token.fence())).operation())
            .build();
    return TxnRequests.of(
        outer,
        settings.without(token),
        ran -> {
          if (!ran.succeeded()) {
            throw lost(token, (RangeResult) ran.results().get(0));
          }
          return convert.apply((BranchResult) ran.results().get(0));
        });
  }

  static Request<GetResult> get(Bytes key, ReadOptions options) {
    if (options.revisionOrZero() == 0) {
      return read(TxnStep.get(key), options, GetResult.class::cast);
    }
    return read(
        TxnStep.range(RangeQuery.over(KeyRange.key(key)), options.revisionOrZero()),
        options,
        result -> {
          RangeResult found = (RangeResult) result;
          return new GetResult(found.kvs().stream().findFirst(), found.revision(), found.stale());
        });
  }

  static Request<RangeResult> range(RangeQuery query, ReadOptions options) {
    boolean hasRest = query.rest().isPresent();
    RangeQuery asked = hasRest ? query : RangeQuery.over(query.range()).limit(1);
    RangeQuery page = asked.limitOrZero() == 0 ? asked.limit(MOST_PAIRS) : asked;
    long revision = options.revisionOrZero();
    return read(
        revision == 0 ? TxnStep.range(page) : TxnStep.range(page, revision),
        options,
        result -> hasRest ? (RangeResult) result : ((RangeResult) result).ofNothing());
  }

  private static <T> Request<T> read(
      TxnStep step, ReadOptions options, Function<StepResult, T> convert) {
    if (options.hlcBitsOrZero() != 0 || options.asOf().isPresent()) {
      throw new IllegalArgumentException(
          "a read as of a time or a token cannot prove an etcd lock; read at a revision instead");
    }
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(step.operation())
            .setRead(options.isStale() ? Consistency.STALE : Consistency.LINEARIZABLE)
            .build();
    TxnSettings settings =
        new TxnSettings(options.tokens(), options.timeout(), Origins.UNKNOWN, List.of());
    return txn(txn, settings, ran -> convert.apply(ran.results().get(0)))
        .of(options.clusterOrZero())
        .hedgedAfter(options.hedgeAfter());
  }

  private static FencedException lost(FenceToken token, RangeResult oldest) {
    FenceState now = stateOf(token.fence(), oldest.kvs().stream().findFirst());
    String holder =
        now.getReleased()
            ? "nobody holds it"
            : "token " + now.getCurrentToken() + " is held by '" + now.getHolder() + "'";
    return new FencedException(
        "token %d of the etcd lock '%s' has ended; %s; stop this work, and drop its results"
            .formatted(token.token(), token.fence(), holder),
        now.getReleased() ? FencedException.Reason.RELEASED : FencedException.Reason.STALE,
        token.token(),
        WireResults.fenceState(now));
  }
}
