package dev.palisade.client;

import dev.palisade.proto.kv.TxnDelete;
import dev.palisade.proto.kv.TxnGet;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRange;
import dev.palisade.proto.kv.TxnTakeFence;

/**
 * One step of a transaction, for {@link Txn#then} and {@link Txn#orElse}. Tokens and a timeout
 * among its options apply to the whole transaction, whichever branch runs. Immutable.
 *
 * <p>The steps on fences run after all steps on keys, in the same atomic change, and each grant or
 * release has a revision of its own.
 */
public final class TxnStep {
  private final TxnOperation operation;
  private final TxnSettings settings;

  TxnStep(TxnOperation.Builder operation, TxnSettings settings) {
    this.operation = operation.build();
    this.settings = settings;
  }

  /** Sets a key. Gives a {@link PutResult}. */
  public static TxnStep put(String key, String value) {
    return put(Bytes.of(key), Bytes.of(value), WriteOptions.none());
  }

  /** Sets a key and, for example, attaches it to a lease. Gives a {@link PutResult}. */
  public static TxnStep put(Bytes key, Bytes value, WriteOptions options) {
    if (options.keepsValue() && !value.isEmpty()) {
      throw new IllegalArgumentException(
          "the put of '" + key + "' cannot both keep its value and set one; give an empty value");
    }
    if (options.keepsLease() && options.lease() != 0) {
      throw new IllegalArgumentException(
          "the put of '" + key + "' cannot both keep its lease and set one; give one of them");
    }
    TxnPut.Builder put =
        TxnPut.newBuilder()
            .setKey(key.content())
            .setValue(value.content())
            .setReturnPrevious(options.returnsPrevious())
            .setLease(options.lease())
            .setKeepValue(options.keepsValue())
            .setKeepLease(options.keepsLease());
    return new TxnStep(TxnOperation.newBuilder().setPut(put), TxnSettings.of(options));
  }

  /** Deletes the keys of a range. Gives a {@link DeleteResult}. */
  public static TxnStep delete(KeyRange range) {
    return delete(range, WriteOptions.none());
  }

  /** Deletes the keys of a range and, for example, returns them. Gives a {@link DeleteResult}. */
  public static TxnStep delete(KeyRange range, WriteOptions options) {
    TxnDelete.Builder delete =
        TxnDelete.newBuilder()
            .setKey(range.from())
            .setRangeEnd(range.end())
            .setReturnPrevious(options.returnsPrevious());
    return new TxnStep(
        TxnOperation.newBuilder().setDelete(delete), TxnSettings.of(options.forDelete()));
  }

  /** Reads a key. Gives a {@link GetResult}. */
  public static TxnStep get(String key) {
    return get(Bytes.of(key));
  }

  /** Reads a key. Gives a {@link GetResult}. */
  public static TxnStep get(Bytes key) {
    return new TxnStep(
        TxnOperation.newBuilder().setGet(TxnGet.newBuilder().setKey(key.content())),
        TxnSettings.NONE);
  }

  /** Reads a range. Gives a {@link RangeResult}. */
  public static TxnStep range(RangeQuery query) {
    return read(query, 0);
  }

  /**
   * Reads a range as of a revision. If that is compacted or in the future, the store refuses the
   * transaction. Gives a {@link RangeResult}.
   */
  public static TxnStep range(RangeQuery query, long atRevision) {
    if (atRevision < 1) {
      throw new IllegalArgumentException("revision must be at least 1, was " + atRevision);
    }
    return read(query, atRevision);
  }

  /**
   * Runs another transaction, as it is built by now, as a part of this one. Its conditions see the
   * state before the outermost transaction. Gives a {@link BranchResult}.
   */
  public static TxnStep nested(Txn txn) {
    return txn.asStep();
  }

  /**
   * Grants a token, as {@link Fences#grant} does; {@link Txn#ifFree} spares another grant. The
   * writes of this transaction do not carry the new token. A transaction may grant one token, of a
   * fence that it does not release. Gives a {@link FenceResult}.
   */
  public static TxnStep grantFence(String fence, String holder) {
    return grant(fence, holder, WriteOptions.none());
  }

  /**
   * Grants a token that ends with a lease. While another token is live, the store refuses the
   * transaction with a {@link FencedException}. Gives a {@link FenceResult}.
   */
  public static TxnStep grantFence(String fence, String holder, Lease lease) {
    return grant(fence, holder, WriteOptions.none().attachedTo(lease));
  }

  /** As {@link #grantFence(String, String, Lease)}, with the id of the lease; 0 for none. */
  public static TxnStep grantFence(String fence, String holder, long lease) {
    return grant(fence, holder, WriteOptions.none().attachedTo(lease));
  }

  /** Reads the live token of a fence, and its holder. Gives a {@link FenceResult}. */
  public static TxnStep checkFence(String fence) {
    return new TxnStep(
        TxnOperation.newBuilder().setGetFence(Utf8.checked("fence name", fence)), TxnSettings.NONE);
  }

  /**
   * Releases a token. If it is not live, the store refuses the transaction with a {@link
   * FencedException}. Gives a {@link FenceResult}.
   */
  public static TxnStep releaseFence(FenceToken token) {
    return new TxnStep(
        TxnOperation.newBuilder().setReleaseFence(KvRequests.guard(token)), TxnSettings.NONE);
  }

  private static TxnStep grant(String fence, String holder, WriteOptions attachment) {
    TxnTakeFence.Builder take =
        TxnTakeFence.newBuilder()
            .setFence(Utf8.checked("fence name", fence))
            .setHolder(Utf8.checked("holder", holder))
            .setLease(attachment.lease());
    return new TxnStep(TxnOperation.newBuilder().setTakeFence(take), TxnSettings.of(attachment));
  }

  private static TxnStep read(RangeQuery query, long atRevisionOrZero) {
    KeyRange keys =
        query
            .rest()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "no key of " + query.range() + " comes after the one given to after()"));
    TxnRange.Builder range =
        TxnRange.newBuilder()
            .setKey(keys.from())
            .setRangeEnd(keys.end())
            .setLimit(query.limitOrZero())
            .setDescending(query.isDescending())
            .setKeysOnly(query.shape() == RangeQuery.Shape.KEYS)
            .setCountOnly(query.shape() == RangeQuery.Shape.COUNT)
            .setAtRevision(atRevisionOrZero);
    query.selection().ifPresent(range::setWhole);
    return new TxnStep(TxnOperation.newBuilder().setRange(range), TxnSettings.NONE);
  }

  TxnOperation operation() {
    return operation;
  }

  TxnSettings settings() {
    return settings;
  }
}
