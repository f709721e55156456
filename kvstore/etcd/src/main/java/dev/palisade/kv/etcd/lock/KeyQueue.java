package dev.palisade.kv.etcd.lock;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdCaller;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.TxnDelete;
import dev.palisade.proto.kv.TxnGet;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRange;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.WatchStart;
import dev.palisade.proto.kv.WholeRange;
import org.jspecify.annotations.Nullable;

/** The keys of one lock or election, in the order of their creation, and the operations on them. */
record KeyQueue(ByteString name) {
  /** A key, as long as it has not been deleted since this revision created it. */
  record Place(ByteString key, long createRevision) {
    static Place of(KeyValue pair) {
      return new Place(pair.getKey(), pair.getCreateRevision());
    }

    /** Sets its value if it exists. The key keeps its lease if {@code lease} is 0. */
    Operation proclaim(ByteString value, long lease) {
      TxnPut.Builder put =
          TxnPut.newBuilder().setKey(key).setValue(value).setLease(lease).setKeepLease(lease == 0);
      return operationOf(ifExists().addSuccess(TxnOperation.newBuilder().setPut(put)));
    }

    /** Deletes it if it exists. */
    Operation leave() {
      return operationOf(ifExists().addSuccess(delete(key)));
    }

    private TxnRequest.Builder ifExists() {
      return TxnRequest.newBuilder().addCompares(created(key, createRevision));
    }
  }

  /** The key of the candidate with this lease. A negative id keeps its sign, as in Go. */
  ByteString keyOf(long lease) {
    return from().concat(ByteString.copyFromUtf8(Long.toString(lease, 16)));
  }

  /**
   * Puts the key of this lease unless it exists. If it succeeds, its first result has the key that
   * was the last before; otherwise it has the existing key.
   */
  Operation join(long lease, ByteString value) {
    ByteString key = keyOf(lease);
    TxnPut.Builder put = TxnPut.newBuilder().setKey(key).setValue(value).setLease(lease);
    return operationOf(
        TxnRequest.newBuilder()
            .addCompares(created(key, 0))
            .addSuccess(lastUpTo(0))
            .addSuccess(TxnOperation.newBuilder().setPut(put))
            .addFailure(read(key)));
  }

  /** A read that succeeds if the place exists; its result then has the key directly before it. */
  Operation predecessorOf(Place place) {
    return operationOf(
        place
            .ifExists()
            .addSuccess(lastUpTo(place.createRevision() - 1))
            .setRead(Consistency.LINEARIZABLE));
  }

  /** A read whose result has a key that is older than the place, which need not exist any more. */
  Operation olderThan(Place place) {
    return operationOf(
        TxnRequest.newBuilder()
            .addSuccess(lastUpTo(place.createRevision() - 1))
            .setRead(Consistency.LINEARIZABLE));
  }

  /** A read whose result has the first key, with its value. */
  Operation first() {
    return operationOf(
        TxnRequest.newBuilder()
            .addSuccess(TxnOperation.newBuilder().setRange(oneByCreation(0)))
            .setRead(Consistency.LINEARIZABLE));
  }

  /**
   * Joins the place of an earlier call, and succeeds if that exists; its first result then has the
   * key directly before it. The first key of the queue is put only to change its value.
   *
   * @param value null keeps it
   */
  Operation share(Place place, @Nullable ByteString value) {
    TxnPut.Builder put = TxnPut.newBuilder().setKey(place.key()).setKeepLease(true);
    TxnOperation.Builder mark =
        value == null
            ? unlessFirst(place, TxnOperation.newBuilder().setPut(put.setKeepValue(true)))
            : TxnOperation.newBuilder().setPut(put.setValue(value));
    return operationOf(
        place.ifExists().addSuccess(lastUpTo(place.createRevision() - 1)).addSuccess(mark));
  }

  /**
   * Deletes the place if no call has joined it after this revision, and it is not the first. Any
   * call with its lease may have been told that the first key holds the lock.
   */
  Operation leaveIfWaiting(Place place, long joinedRevision) {
    Compare.Builder isUnchanged =
        created(place.key(), joinedRevision).setTarget(Compare.Target.MOD_REVISION);
    TxnOperation.Builder deletion = unlessFirst(place, delete(place.key()));
    return operationOf(place.ifExists().addCompares(isUnchanged).addSuccess(deletion));
  }

  /** Reads a key through the log, and so after the writes that were proposed before. */
  static Operation get(ByteString key) {
    return operationOf(TxnRequest.newBuilder().addSuccess(read(key)));
  }

  /** Watches the puts of all its keys. */
  WatchStart.Builder puts() {
    return WatchStart.newBuilder()
        .setKey(from())
        .setRangeEnd(toExclusive())
        .setWithoutDeletes(true);
  }

  /** Deletes a key, whenever it was created. */
  static Operation remove(ByteString key) {
    return operationOf(TxnRequest.newBuilder().addSuccess(delete(key)));
  }

  /** Makes a write carry the tokens of its caller, like the caller's other writes. */
  static Operation.Builder withTokens(Operation operation, EtcdCaller caller) {
    Operation.Builder carrying = operation.toBuilder();
    if (operation.hasTxn() && !operation.getTxn().hasRead()) {
      carrying.getTxnBuilder().addAllGuards(FenceKeys.guardsOf(caller.fences()));
    }
    return carrying;
  }

  private TxnOperation.Builder unlessFirst(Place place, TxnOperation.Builder step) {
    Compare.Builder noneIsOlder =
        created(from(), place.createRevision() - 1)
            .setRangeEnd(toExclusive())
            .setOperator(Compare.Operator.GREATER);
    return TxnOperation.newBuilder()
        .setTxn(TxnRequest.newBuilder().addCompares(noneIsOlder).addFailure(step));
  }

  private TxnOperation.Builder lastUpTo(long createRevision) {
    return TxnOperation.newBuilder()
        .setRange(oneByCreation(createRevision).setDescending(true).setKeysOnly(true));
  }

  /** Among the keys created up to this revision; among all for 0. */
  private TxnRange.Builder oneByCreation(long mostCreateRevision) {
    return TxnRange.newBuilder()
        .setKey(from())
        .setRangeEnd(toExclusive())
        .setLimit(1)
        .setWhole(
            WholeRange.newBuilder()
                .setOrder(WholeRange.Order.CREATE_REVISION)
                .setMaxCreateRevision(mostCreateRevision));
  }

  private ByteString from() {
    return name.concat(ByteString.copyFromUtf8("/"));
  }

  /** The digit zero follows the slash. */
  private ByteString toExclusive() {
    return name.concat(ByteString.copyFromUtf8("0"));
  }

  private static Compare.Builder created(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.Target.CREATE_REVISION)
        .setOperator(Compare.Operator.EQUAL)
        .setNumber(revision);
  }

  private static TxnOperation.Builder read(ByteString key) {
    return TxnOperation.newBuilder().setGet(TxnGet.newBuilder().setKey(key));
  }

  private static TxnOperation.Builder delete(ByteString key) {
    return TxnOperation.newBuilder().setDelete(TxnDelete.newBuilder().setKey(key));
  }

  private static Operation operationOf(TxnRequest.Builder txn) {
    return Operation.newBuilder().setTxn(txn.setWhole(true)).build();
  }
}
