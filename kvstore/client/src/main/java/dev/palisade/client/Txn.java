package dev.palisade.client;

import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Builds a transaction: conditions, the operations to run if all of them are true, and those to run
 * otherwise. A transaction runs atomically at one revision, and later operations see earlier ones.
 * At most 128 operations and 4 MiB, unless the nodes' settings allow more.
 *
 * <p>{@link #then} and {@link #orElse} take any {@link TxnStep}; {@code thenPut} and its like are
 * short for the common ones.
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

  /** The limit of the server. */
  private static final int MOST_LEVELS = 32;

  private final Calls calls;
  private final TxnRequest.Builder request = TxnRequest.newBuilder();
  private TxnSettings settings = TxnSettings.NONE;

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
   * NOT_EQUAL to every value, unless you call {@link #whole}.
   */
  public Txn ifValue(Bytes key, Operator operator, Bytes value) {
    return ifValues(KeyRange.key(key), operator, value);
  }

  /**
   * Requires this relation for the value of every key of a range, and that the range has a key. For
   * {@link KeyRange#key(Bytes)}, it is the same as {@link #ifValue}.
   */
  public Txn ifValues(KeyRange keys, Operator operator, Bytes value) {
    request.addCompares(compare(keys, Compare.Target.VALUE, operator).setValue(value.content()));
    return this;
  }

  /** Requires that a range has no keys. */
  public Txn ifEmpty(KeyRange keys) {
    return ifNumbers(keys, Field.VERSION, Operator.EQUAL, 0);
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

  /**
   * Requires that this revision created the key. If that is the holder's key of a {@linkplain
   * Fences#protectByLock(Bytes, Bytes) lock of keys}, the {@code then…} steps may write below the
   * prefixes that the lock protects.
   */
  public Txn ifCreateRevisionEquals(Bytes key, long createRevision) {
    return ifNumber(key, Field.CREATE_REVISION, Operator.EQUAL, createRevision);
  }

  /** As {@link #ifCreateRevisionEquals(Bytes, long)}. */
  public Txn ifCreateRevisionEquals(String key, long createRevision) {
    return ifCreateRevisionEquals(Bytes.of(key), createRevision);
  }

  /** Requires this relation for a number of the key, which is 0 if the key does not exist. */
  public Txn ifNumber(Bytes key, Field field, Operator operator, long number) {
    return ifNumbers(KeyRange.key(key), field, operator, number);
  }

  /**
   * Requires this relation for a number of every key of a range. A range without keys counts as one
   * key that does not exist.
   */
  public Txn ifNumbers(KeyRange keys, Field field, Operator operator, long number) {
    request.addCompares(compare(keys, onWire(field), operator).setNumber(number));
    return this;
  }

  /** Requires that a range has keys, and that all are attached to this lease. */
  public Txn ifAttachedTo(KeyRange keys, Lease lease) {
    return with(WriteOptions.none().attachedTo(lease)).ifLease(keys, Operator.EQUAL, lease.id());
  }

  /**
   * Requires this relation for the id of the lease of every key of a range. The id is 0 for a key
   * without a lease, and for a range without keys.
   */
  public Txn ifLease(KeyRange keys, Operator operator, long lease) {
    request.addCompares(compare(keys, Compare.Target.LEASE, operator).setNumber(lease));
    return this;
  }

  /**
   * Requires that a token is live; the {@code then…} steps carry it. Otherwise the {@code orElse…}
   * steps run, whereas {@link #withFence(FenceToken)} refuses the transaction.
   */
  public Txn ifLive(FenceToken token) {
    if (token.isOfEtcdLock()) {
      request.addCompares(KeyProofs.proofOf(token));
      return this;
    }
    request.addCompares(
        compare(KeyRange.key(token.fence()), Compare.Target.TOKEN, Operator.EQUAL)
            .setNumber(token.token()));
    settings = settings.and(TxnSettings.comparing(token));
    return this;
  }

  /** Requires that no token of a fence is live. */
  public Txn ifFree(String fence) {
    request.addCompares(compare(KeyRange.key(fence), Compare.Target.FREE, Operator.EQUAL));
    return this;
  }

  /** If the conditions are true, runs these steps after those that were added before. */
  public Txn then(TxnStep... steps) {
    for (TxnStep step : steps) {
      request.addSuccess(step.operation());
      settings = settings.and(step.settings());
    }
    return this;
  }

  /** If a condition is false, runs these steps after those that were added before. */
  public Txn orElse(TxnStep... steps) {
    for (TxnStep step : steps) {
      request.addFailure(step.operation());
      settings = settings.and(step.settings());
    }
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
    return then(TxnStep.put(key, value, options));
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
    return then(TxnStep.delete(range));
  }

  /** If the conditions are true, reads a key. */
  public Txn thenGet(Bytes key) {
    return then(TxnStep.get(key));
  }

  /** If the conditions are true, reads a key. */
  public Txn thenGet(String key) {
    return thenGet(Bytes.of(key));
  }

  /** If the conditions are true, reads a range. */
  public Txn thenRange(RangeQuery query) {
    return then(TxnStep.range(query));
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
    return orElse(TxnStep.put(key, value, options));
  }

  /** If a condition is false, as {@link #thenPut(Bytes, Bytes, WriteOptions)}. */
  public Txn orElsePut(String key, String value, WriteOptions options) {
    return orElsePut(Bytes.of(key), Bytes.of(value), options);
  }

  /** If a condition is false, deletes the keys of a range. */
  public Txn orElseDelete(KeyRange range) {
    return orElse(TxnStep.delete(range));
  }

  /** If a condition is false, reads a key. */
  public Txn orElseGet(Bytes key) {
    return orElse(TxnStep.get(key));
  }

  /** If a condition is false, reads a key. */
  public Txn orElseGet(String key) {
    return orElseGet(Bytes.of(key));
  }

  /** If a condition is false, reads a range. */
  public Txn orElseRange(RangeQuery query) {
    return orElse(TxnStep.range(query));
  }

  /**
   * Adds a fencing token. If it is not live, the store refuses the whole transaction, whichever
   * list would run.
   */
  public Txn withFence(FenceToken token) {
    return with(WriteOptions.fencedBy(token));
  }

  /** Adds the token of a lock: the store refuses the transaction unless the lock is still held. */
  public Txn withFence(LockHandle held) {
    return withFence(held.token());
  }

  /**
   * Makes this a whole transaction, which follows etcd's rules: ranges are refused rather than
   * shortened, and no condition on the value of an absent key is true.
   *
   * <p>A transaction is whole by itself if it nests, runs as a read, has a step on a fence,
   * compares a range, a lease or a fence, keeps a value or a lease, or has a range that is sorted,
   * filtered, counted with its pairs, or of the past. If it also compares the value of one key as
   * NOT_EQUAL, it needs this call: otherwise committing it throws an {@link
   * IllegalArgumentException}.
   */
  public Txn whole() {
    request.setWhole(true);
    return this;
  }

  /**
   * Runs it as a linearizable read, without an entry in the log. The store refuses it if a step of
   * either branch writes. Its result has no timestamp.
   */
  public Txn asRead() {
    request.setRead(Consistency.LINEARIZABLE);
    return this;
  }

  /** As {@link #asRead}, but it sees what one node has applied, and needs no quorum. */
  public Txn asStaleRead() {
    request.setRead(Consistency.STALE);
    return this;
  }

  /** Replaces the client's timeout for this call. */
  public Txn withTimeout(Duration timeout) {
    return with(WriteOptions.none().withTimeout(timeout));
  }

  /**
   * Runs the transaction and waits for the result. If a condition is false, this is a result and
   * not an exception.
   *
   * @throws PalisadeException if the transaction is refused, or its outcome is unknown
   */
  public TxnResult commit() {
    return calls.await(request(BranchResult::flattened));
  }

  /** Runs the transaction. */
  public CompletableFuture<TxnResult> commitAsync() {
    return calls.start(request(BranchResult::flattened));
  }

  /**
   * As {@link #commit}, with a result for every step: also for those on fences, and for each nested
   * transaction, which says whether its own conditions were true.
   */
  public BranchResult commitSteps() {
    return calls.await(request(Function.identity()));
  }

  /** As {@link #commitSteps}, without waiting. */
  public CompletableFuture<BranchResult> commitStepsAsync() {
    return calls.start(request(Function.identity()));
  }

  /** Runs it under the token of a lock, and ends the lock's lease. */
  Request<TxnResult> asLastWrite(FenceToken token, long lease, long leaseCluster) {
    if (request.hasRead()) {
      throw new IllegalArgumentException(
          "a transaction that releases a lock cannot run as a read; leave out asRead()");
    }
    TxnSettings ofLock = new TxnSettings(List.of(token), Optional.empty(), leaseCluster, List.of());
    return TxnRequests.of(
        request.clone().setEndLease(lease).build(), ofLock.and(settings), BranchResult::flattened);
  }

  TxnStep asStep() {
    TxnRequest txn = request.build();
    if (txn.hasRead()) {
      throw new IllegalArgumentException(
          "a nested transaction cannot run as a read; ask that of the outermost one");
    }
    // A much deeper message could not be parsed, which would end the stream with all its calls.
    if (levelsOf(txn) >= MOST_LEVELS) {
      throw new IllegalArgumentException(
          "the transaction has more than " + MOST_LEVELS + " levels; nest it less deeply");
    }
    return new TxnStep(TxnOperation.newBuilder().setTxn(txn), settings);
  }

  private static int levelsOf(TxnRequest txn) {
    int below = 0;
    for (TxnOperation operation : TxnRequests.operationsOf(txn)) {
      if (operation.hasTxn()) {
        below = Math.max(below, levelsOf(operation.getTxn()));
      }
    }
    return below + 1;
  }

  private <T> Request<T> request(Function<BranchResult, T> convert) {
    return TxnRequests.of(request.build(), settings, convert);
  }

  private Txn with(WriteOptions options) {
    settings = settings.and(TxnSettings.of(options));
    return this;
  }

  private static Compare.Builder compare(KeyRange keys, Compare.Target target, Operator operator) {
    return Compare.newBuilder()
        .setKey(keys.from())
        .setRangeEnd(keys.end())
        .setTarget(target)
        .setOperator(onWire(operator));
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
