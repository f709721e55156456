package dev.palisade.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The requests about keys and values. */
final class KvRequests {
  /** A filtered range gets pages of the same size as a plain one. */
  private static final int PAGE_BYTES = 1 << 20;

  private KvRequests() {}

  static Guard guard(FenceToken token) {
    return Guard.newBuilder()
        .setFence(token.requireNative().fence())
        .setToken(token.token())
        .setCluster(token.cluster())
        .build();
  }

  static List<Guard> guards(List<FenceToken> tokens) {
    return tokens.stream().map(KvRequests::guard).toList();
  }

  static Call.Kind kindOf(ReadOptions options) {
    return options.isStale() ? Call.Kind.STALE_READ : Call.Kind.REPEATABLE;
  }

  static Consistency consistencyOf(ReadOptions options) {
    return options.isStale() ? Consistency.STALE : Consistency.LINEARIZABLE;
  }

  static Request<PutResult> put(Bytes key, Bytes value, WriteOptions options) {
    if (options.keepsValue() || options.keepsLease() || KeyProofs.areNeededFor(options.tokens())) {
      return alone(TxnStep.put(key, value, options), PutResult.class);
    }
    PutRequest.Builder builder =
        PutRequest.newBuilder()
            .setKey(key.content())
            .setValue(value.content())
            .setLease(options.lease())
            .setReturnPrevious(options.returnsPrevious());
    if (!options.tokens().isEmpty()) {
      builder.addAllGuards(guards(options.tokens()));
    }
    PutRequest put = builder.build();
    return new Request<>(
        Result.OutcomeCase.PUT,
        Call.Kind.MUTATION,
        options.timeout(),
        put,
        operation -> operation.setPut(put).setLeaseCluster(options.leaseCluster()),
        result -> WireResults.put(result.getPut()));
  }

  /** For a write that only a transaction can express. */
  private static <T> Request<T> alone(TxnStep step, Class<T> result) {
    TxnRequest txn = TxnRequest.newBuilder().addSuccess(step.operation()).build();
    return TxnRequests.of(txn, step.settings(), ran -> result.cast(ran.results().get(0)));
  }

  static Request<GetResult> get(Bytes key, ReadOptions options) {
    if (KeyProofs.areNeededFor(options.tokens())) {
      return KeyProofs.get(key, options);
    }
    return get(GetRequest.newBuilder(), key, options, WireResults::get);
  }

  static Request<LastChange> lastChange(Bytes key, ReadOptions options) {
    return get(GetRequest.newBuilder().setLastChange(true), key, options, LastChange::new);
  }

  private static <T> Request<T> get(
      GetRequest.Builder builder, Bytes key, ReadOptions options, Function<GetResponse, T> reader) {
    builder
        .setKey(key.content())
        .setConsistency(consistencyOf(options))
        .setAtRevision(options.revisionOrZero())
        .setAtHlc(options.hlcBitsOrZero())
        .addAllGuards(guards(options.tokens()));
    options.asOf().ifPresent(token -> builder.setAsOfToken(guard(token)));
    GetRequest get = builder.build();
    return new Request<>(
            Result.OutcomeCase.GET,
            kindOf(options),
            options.timeout(),
            get,
            operation -> operation.setGet(get).setCluster(options.clusterOrZero()),
            result -> reader.apply(result.getGet()))
        .hedgedAfter(options.hedgeAfter());
  }

  static Request<DeleteResult> delete(KeyRange range, WriteOptions options) {
    if (KeyProofs.areNeededFor(options.tokens())) {
      return alone(TxnStep.delete(range, options), DeleteResult.class);
    }
    DeleteRequest delete =
        DeleteRequest.newBuilder()
            .setKey(range.from())
            .setRangeEnd(range.end())
            .addAllGuards(guards(options.forDelete().tokens()))
            .setReturnPrevious(options.returnsPrevious())
            .build();
    return new Request<>(
        Result.OutcomeCase.DELETE,
        Call.Kind.MUTATION,
        options.timeout(),
        delete,
        operation -> operation.setDelete(delete),
        result -> WireResults.delete(result.getDelete()));
  }

  static Request<RangeResult> range(RangeQuery query, ReadOptions options) {
    if (KeyProofs.areNeededFor(options.tokens())) {
      return KeyProofs.range(query, options);
    }
    Optional<KeyRange> rest = query.rest();
    // If nothing is left to read, the answer still has the revision, and whether it is stale.
    KeyRange asked = rest.orElse(query.range());
    RangeRequest.Builder builder =
        RangeRequest.newBuilder()
            .setKey(asked.from())
            .setRangeEnd(asked.end())
            .setLimit(rest.isPresent() ? query.limitOrZero() : 1)
            .setDescending(query.isDescending())
            .setKeysOnly(query.shape() == RangeQuery.Shape.KEYS)
            .setCountOnly(query.shape() == RangeQuery.Shape.COUNT)
            .setConsistency(consistencyOf(options))
            .setAtRevision(options.revisionOrZero())
            .setAtHlc(options.hlcBitsOrZero())
            .addAllGuards(guards(options.tokens()));
    options.asOf().ifPresent(token -> builder.setAsOfToken(guard(token)));
    query
        .selection()
        .ifPresent(
            selection ->
                builder.setWhole(
                    selection.toBuilder().setMaxBytes(query.isInKeyOrder() ? PAGE_BYTES : 0)));
    RangeRequest range = builder.build();
    return new Request<>(
            Result.OutcomeCase.RANGE,
            kindOf(options),
            options.timeout(),
            range,
            operation -> operation.setRange(range).setCluster(options.clusterOrZero()),
            result -> {
              RangeResult answer = WireResults.range(result.getRange());
              return rest.isPresent() ? answer : answer.ofNothing();
            })
        .hedgedAfter(options.hedgeAfter());
  }

  static Request<Long> compact(long revision, long keep) {
    CompactRequest compact =
        CompactRequest.newBuilder().setRevision(revision).setKeep(keep).build();
    return Request.mutation(
        Result.OutcomeCase.COMPACT,
        compact,
        operation -> operation.setCompact(compact),
        result -> result.getCompact().getCompactedRevision());
  }
}
