package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.engine.Call;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnDelete;
import dev.palisade.proto.kv.TxnGet;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRange;
import dev.palisade.proto.kv.TxnRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Builds a transaction: conditions, the operations to run if all of them are true, and those to run
 * otherwise. A transaction runs atomically at one revision, and later operations see earlier ones.
 * At most 128 operations and 4 MiB.
 *
 * <p>Not thread-safe; commit it only once.
 */
public final class Txn {
  /** The number that a condition compares; 0 if the key does not exist. */
  public enum Field {
    VERSION,
    CREATE_REVISION,
    MOD_REVISION
  }

  /** The relation that a condition checks. */
  public enum Operator {
    EQUAL,
    NOT_EQUAL,
    GREATER,
    LESS
  }

  private final Calls calls;
  private final TxnRequest.Builder request = TxnRequest.newBuilder();
  private Optional<Duration> timeout = Optional.empty();

  /** The oldest cluster that granted one of its leases. */
  private long leaseCluster = Origins.UNKNOWN;

  Txn(Calls calls) {
    this.calls = calls;
  }

  /** Requires that the key has this value. */
  public Txn ifValueEquals(Bytes key, Bytes value) {
    return ifValue(key, Operator.EQUAL, value);
  }

  /** Requires that the key has this value. */
  public Txn ifValueEquals(String key, String value) {
    return ifValueEquals(Bytes.of(key), Bytes.of(value));
  }

  /**
   * Requires this relation between the key's value and another one. A key that does not exist is
   * NOT_EQUAL to every value.
   */
  public Txn ifValue(Bytes key, Operator operator, Bytes value) {
    request.addCompares(
        Compare.newBuilder()
            .setKey(key.content())
            .setTarget(Compare.Target.VALUE)
            .setOperator(onWire(operator))
            .setValue(value.content()));
    return this;
  }

  /** Requires that the key does not exist. */
  public Txn ifAbsent(Bytes key) {
    return ifNumber(key, Field.VERSION, Operator.EQUAL, 0);
  }

  /** Requires that the key does not exist. */
  public Txn ifAbsent(String key) {
    return ifAbsent(Bytes.of(key));
  }

  /** Requires that the key exists. */
  public Txn ifPresent(Bytes key) {
    return ifNumber(key, Field.VERSION, Operator.GREATER, 0);
  }

  /** Requires that the key exists. */
  public Txn ifPresent(String key) {
    return ifPresent(Bytes.of(key));
  }

  /** Requires that this revision was the last one to write the key. */
  public Txn ifModRevisionEquals(Bytes key, long modRevision) {
    return ifNumber(key, Field.MOD_REVISION, Operator.EQUAL, modRevision);
  }

  /** Requires that this revision was the last one to write the key. */
  public Txn ifModRevisionEquals(String key, long modRevision) {
    return ifModRevisionEquals(Bytes.of(key), modRevision);
  }

  /** Requires this relation for a number of the key, which is 0 if the key does not exist. */
  public Txn ifNumber(Bytes key, Field field, Operator operator, long number) {
    request.addCompares(
        Compare.newBuilder()
            .setKey(key.content())
            .setTarget(onWire(field))
            .setOperator(onWire(operator))
            .setNumber(number));
    return this;
  }

  /** If the conditions are true, sets a key. */
  public Txn thenPut(Bytes key, Bytes value) {
    return thenPut(key, value, WriteOptions.none());
  }

  /** If the conditions are true, sets a key. */
  public Txn thenPut(String key, String value) {
    return thenPut(Bytes.of(key), Bytes.of(value));
  }

  /**
   * If the conditions are true, sets a key and, for example, attaches it to a lease. Tokens and a
   * timeout among the options apply to the whole transaction.
   */
  public Txn thenPut(Bytes key, Bytes value, WriteOptions options) {
    request.addSuccess(put(key, value, options));
    return this;
  }

  /** As {@link #thenPut(Bytes, Bytes, WriteOptions)}. */
  public Txn thenPut(String key, String value, WriteOptions options) {
    return thenPut(Bytes.of(key), Bytes.of(value), options);
  }

  /** If the conditions are true, deletes a key. */
  public Txn thenDelete(String key) {
    return thenDelete(KeyRange.key(key));
  }

  /** If the conditions are true, deletes the keys of a range. */
  public Txn thenDelete(KeyRange range) {
    request.addSuccess(delete(range));
    return this;
  }

  /** If the conditions are true, reads a key. */
  public Txn thenGet(Bytes key) {
    request.addSuccess(get(key));
    return this;
  }

  /** If the conditions are true, reads a key. */
  public Txn thenGet(String key) {
    return thenGet(Bytes.of(key));
  }

  /** If the conditions are true, reads a range. */
  public Txn thenRange(RangeQuery query) {
    request.addSuccess(range(query));
    return this;
  }

  /** If a condition is false, sets a key. */
  public Txn orElsePut(Bytes key, Bytes value) {
    return orElsePut(key, value, WriteOptions.none());
  }

  /** If a condition is false, sets a key. */
  public Txn orElsePut(String key, String value) {
    return orElsePut(Bytes.of(key), Bytes.of(value));
  }

  /** If a condition is false, as {@link #thenPut(Bytes, Bytes, WriteOptions)}. */
  public Txn orElsePut(Bytes key, Bytes value, WriteOptions options) {
    request.addFailure(put(key, value, options));
    return this;
  }

  /** If a condition is false, as {@link #thenPut(Bytes, Bytes, WriteOptions)}. */
  public Txn orElsePut(String key, String value, WriteOptions options) {
    return orElsePut(Bytes.of(key), Bytes.of(value), options);
  }

  /** If a condition is false, deletes the keys of a range. */
  public Txn orElseDelete(KeyRange range) {
    request.addFailure(delete(range));
    return this;
  }

  /** If a condition is false, reads a key. */
  public Txn orElseGet(Bytes key) {
    request.addFailure(get(key));
    return this;
  }

  /** If a condition is false, reads a key. */
  public Txn orElseGet(String key) {
    return orElseGet(Bytes.of(key));
  }

  /** If a condition is false, reads a range. */
  public Txn orElseRange(RangeQuery query) {
    request.addFailure(range(query));
    return this;
  }

  /**
   * Adds a fencing token. If it is not live, the store refuses the whole transaction, whichever
   * list would run.
   */
  public Txn withFence(FenceToken token) {
    request.addGuards(KvRequests.guard(token));
    return this;
  }

  /** Adds the token of a lock: the store refuses the transaction unless the lock is still held. */
  public Txn withFence(LockHandle held) {
    return withFence(held.token());
  }

  /**
   * Makes this a whole transaction, which needs feature level 4: a value may have 1.5 MiB, ranges
   * are refused rather than shortened, no condition on the value of an absent key is true, and a
   * condition can show that the client holds a {@linkplain Fences#protectByLock(Bytes, Bytes) lock
   * of keys}.
   */
  public Txn whole() {
    request.setWhole(true);
    return this;
  }

  /** Replaces the client's timeout for this call. */
  public Txn withTimeout(Duration timeout) {
    this.timeout = Optional.of(Timeouts.requirePositive(timeout));
    return this;
  }

  /**
   * Runs the transaction and waits for the result. If a condition is false, this is a result and
   * not an exception.
   *
   * @throws PalisadeException if the transaction is refused, or its outcome is unknown
   */
  public TxnResult commit() {
    return calls.await(request());
  }

  /** Runs the transaction. */
  public CompletableFuture<TxnResult> commitAsync() {
    return calls.start(request());
  }

  private Request<TxnResult> request() {
    TxnRequest txn = request.build();
    long ofLeases = leaseCluster;
    return new Request<>(Result.OutcomeCase.TXN, Call.Kind.MUTATION, timeout, txn) {
      @Override
      void fill(Operation.Builder operation) {
        operation.setTxn(txn).setLeaseCluster(ofLeases);
      }

      @Override
      TxnResult read(Result result) {
        return WireResults.txn(result.getTxn());
      }
    };
  }

  private TxnOperation put(Bytes key, Bytes value, WriteOptions options) {
    options.tokens().forEach(this::withFence);
    options.timeout().ifPresent(this::withTimeout);
    long granter = options.leaseCluster();
    if (granter != Origins.UNKNOWN && (leaseCluster == Origins.UNKNOWN || granter < leaseCluster)) {
      leaseCluster = granter;
    }
    return TxnOperation.newBuilder()
        .setPut(
            TxnPut.newBuilder()
                .setKey(key.content())
                .setValue(value.content())
                .setReturnPrevious(options.returnsPrevious())
                .setLease(options.lease()))
        .build();
  }

  private static TxnOperation delete(KeyRange range) {
    return TxnOperation.newBuilder()
        .setDelete(TxnDelete.newBuilder().setKey(range.from()).setRangeEnd(range.end()))
        .build();
  }

  private static TxnOperation get(Bytes key) {
    ByteString content = key.content();
    return TxnOperation.newBuilder().setGet(TxnGet.newBuilder().setKey(content)).build();
  }

  private static TxnOperation range(RangeQuery query) {
    KeyRange range =
        query
            .rest()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "no key of " + query.range() + " comes after the one given to after()"));
    return TxnOperation.newBuilder()
        .setRange(
            TxnRange.newBuilder()
                .setKey(range.from())
                .setRangeEnd(range.end())
                .setLimit(query.limitOrZero())
                .setDescending(query.isDescending())
                .setKeysOnly(query.shape() == RangeQuery.Shape.KEYS)
                .setCountOnly(query.shape() == RangeQuery.Shape.COUNT))
        .build();
  }

  private static Compare.Operator onWire(Operator operator) {
    return switch (operator) {
      case EQUAL -> Compare.Operator.EQUAL;
      case NOT_EQUAL -> Compare.Operator.NOT_EQUAL;
      case GREATER -> Compare.Operator.GREATER;
      case LESS -> Compare.Operator.LESS;
    };
  }

  private static Compare.Target onWire(Field field) {
    return switch (field) {
      case VERSION -> Compare.Target.VERSION;
      case CREATE_REVISION -> Compare.Target.CREATE_REVISION;
      case MOD_REVISION -> Compare.Target.MOD_REVISION;
    };
  }
}
