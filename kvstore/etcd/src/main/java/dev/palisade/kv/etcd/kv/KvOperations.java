package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.kv.Compare.Operator;
import dev.palisade.proto.kv.Compare.Target;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRequestOrBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns requests that have passed {@link RequestChecks} into native operations. Its methods throw a
 * {@link StatusRuntimeException} for what has no translation.
 *
 * @param guards the tokens that every operation carries
 * @param compactedRevision as etcd counts it
 * @param importedRevision the compacted revision with which the state came from etcd, or 0
 */
record KvOperations(List<Guard> guards, long compactedRevision, long importedRevision) {
  Operation.Builder range(RangeRequest request) {
    RangeShape shape = new RangeShape(request);
    Operation.Builder operation = Operation.newBuilder();
    if (shape.isOneKey()) {
      operation
          .getGetBuilder()
          .setKey(request.getKey())
          .setConsistency(shape.consistency())
          .setAtRevision(shape.revision())
          .setAfterCompacted(needsChanges(shape.revision()))
          .addAllGuards(guards);
    } else {
      operation
          .getRangeBuilder()
          .setKey(request.getKey())
          .setRangeEnd(request.getRangeEnd())
          .setLimit(shape.limit())
          .setDescending(shape.isDescending())
          .setKeysOnly(shape.needsNoValues() && !request.getCountOnly())
          .setCountOnly(request.getCountOnly())
          .setWhole(shape.whole())
          .setConsistency(shape.consistency())
          .setAtRevision(shape.revision())
          .setAfterCompacted(needsChanges(shape.revision()))
          .addAllGuards(guards);
    }
    return operation;
  }

  /** A put, or a transaction with one if a native put cannot express it. */
  Operation.Builder put(PutRequest request) {
    // During a rolling upgrade, a leader of 0.5.0 refuses lease 1 in a native put.
    boolean isPlain =
        !request.getIgnoreValue()
            && !request.getIgnoreLease()
            && request.getValue().size() <= Limits.VALUE_BYTES
            && (request.getLease() == 0 || request.getLease() > 1);
    Operation.Builder operation = Operation.newBuilder();
    if (isPlain) {
      operation
          .getPutBuilder()
          .setKey(request.getKey())
          .setValue(request.getValue())
          .setLease(request.getLease())
          .setReturnPrevious(request.getPrevKv())
          .addAllGuards(guards);
    } else {
      operation
          .getTxnBuilder()
          .setWhole(true)
          .addSuccess(TxnOperation.newBuilder().setPut(within(request)))
          .addAllGuards(guards);
    }
    return operation;
  }

  Operation.Builder deleteRange(DeleteRangeRequest request) {
    Operation.Builder operation = Operation.newBuilder();
    operation
        .getDeleteBuilder()
        .setKey(request.getKey())
        .setRangeEnd(request.getRangeEnd())
        .setReturnPrevious(request.getPrevKv())
        .addAllGuards(guards);
    return operation;
  }

  Operation.Builder revoke(long lease) {
    Operation.Builder operation = Operation.newBuilder();
    if (guards.isEmpty()) {
      operation.getRevokeLeaseBuilder().setLease(lease);
    } else {
      operation.getFencedRevokeBuilder().setLease(lease).addAllGuards(guards);
    }
    return operation;
  }

  /** A transaction without a write is a read. */
  Operation.Builder txn(TxnRequest request) {
    var txn = lists(request, List.of()).setWhole(true);
    // A client whose header has tokens that have ended must be able to get the next ones.
    String taken = onlyTakesFence(txn) ? txn.getSuccess(0).getTakeFence().getFence() : "";
    if (guards.stream().noneMatch(guard -> guard.getFence().equals(taken))) {
      txn.addAllGuards(guards);
    }
    if (!writes(request)) {
      txn.setRead(isSerializable(request) ? Consistency.STALE : Consistency.LINEARIZABLE);
    }
    return Operation.newBuilder().setTxn(txn);
  }

  /** Whether it takes a fence, perhaps only if that is free, and otherwise at most reads it. */
  private static boolean onlyTakesFence(TxnRequestOrBuilder txn) {
    if (txn.getSuccessCount() != 1 || !txn.getSuccess(0).hasTakeFence()) {
      return false;
    }
    ByteString fence = txn.getSuccess(0).getTakeFence().getFenceBytes();
    return txn.getComparesList().stream()
            .allMatch(free -> free.getTarget() == Target.FREE && free.getKey().equals(fence))
        && txn.getFailureList().stream().allMatch(get -> get.getGetFenceBytes().equals(fence));
  }

  static boolean writes(TxnRequest txn) {
    return writes(txn.getSuccessList()) || writes(txn.getFailureList());
  }

  /** Whether one of these operations, or one that is nested in them, is a put or a deletion. */
  private static boolean writes(List<RequestOp> operations) {
    for (RequestOp operation : operations) {
      TxnRequest nested = operation.getRequestTxn();
      if (operation.hasRequestPut()
          || operation.hasRequestDeleteRange()
          || writes(nested.getSuccessList())
          || writes(nested.getFailureList())) {
        return true;
      }
    }
    return false;
  }

  /** Compares alone are linearizable here: they are how a client asks whether its token is live. */
  private static boolean isSerializable(TxnRequest txn) {
    return txn.getSuccessCount() + txn.getFailureCount() > 0
        && txn.getSuccessList().stream().allMatch(KvOperations::isSerializable)
        && txn.getFailureList().stream().allMatch(KvOperations::isSerializable);
  }

  private static boolean isSerializable(RequestOp operation) {
    return operation.getRequestRange().getSerializable();
  }

  /** Translates a transaction that runs only if the compares above it hold. */
  private dev.palisade.proto.kv.TxnRequest.Builder lists(TxnRequest request, List<Compare> above) {
    List<Compare> held = new ArrayList<>(above);
    held.addAll(request.getCompareList());
    var txn = dev.palisade.proto.kv.TxnRequest.newBuilder();
    request.getCompareList().forEach(compare -> txn.addCompares(compare(compare)));
    request.getSuccessList().forEach(operation -> txn.addSuccess(within(operation, held)));
    request.getFailureList().forEach(operation -> txn.addFailure(within(operation, above)));
    return txn;
  }

  private TxnOperation.Builder within(RequestOp request, List<Compare> held) {
    TxnOperation.Builder operation = TxnOperation.newBuilder();
    if (FenceKeys.isFence(request.getRequestRange().getKey())) {
      return operation.setGetFence(FenceRequests.fenceOf(request.getRequestRange()));
    }
    if (FenceKeys.isFence(request.getRequestPut().getKey())) {
      return operation.setTakeFence(FenceRequests.take(request.getRequestPut()));
    }
    if (FenceKeys.isFence(request.getRequestDeleteRange().getKey())) {
      return operation.setReleaseFence(
          FenceRequests.released(request.getRequestDeleteRange(), held));
    }
    switch (request.getRequestCase()) {
      case REQUEST_RANGE -> read(request.getRequestRange(), operation);
      case REQUEST_PUT -> operation.setPut(within(request.getRequestPut()));
      case REQUEST_DELETE_RANGE -> {
        DeleteRangeRequest delete = request.getRequestDeleteRange();
        operation
            .getDeleteBuilder()
            .setKey(delete.getKey())
            .setRangeEnd(delete.getRangeEnd())
            .setReturnPrevious(delete.getPrevKv());
      }
      case REQUEST_TXN -> operation.setTxn(lists(request.getRequestTxn(), held));
      case REQUEST_NOT_SET -> throw EtcdErrors.keyNotFound();
    }
    return operation;
  }

  private static TxnPut.Builder within(PutRequest put) {
    return TxnPut.newBuilder()
        .setKey(put.getKey())
        .setValue(put.getValue())
        .setLease(put.getLease())
        .setReturnPrevious(put.getPrevKv())
        .setKeepValue(put.getIgnoreValue())
        .setKeepLease(put.getIgnoreLease());
  }

  private void read(RangeRequest range, TxnOperation.Builder into) {
    RangeShape shape = new RangeShape(range);
    // Only within a transaction does etcd take a negative revision for a compacted one.
    long revision = range.getRevision() < 0 && compactedRevision > 0 ? 1 : shape.revision();
    if (shape.isOneKey() && revision == 0 && !range.getKeysOnly() && !range.getCountOnly()) {
      into.getGetBuilder().setKey(range.getKey());
      return;
    }
    into.getRangeBuilder()
        .setKey(range.getKey())
        .setRangeEnd(range.getRangeEnd())
        .setLimit(shape.limit())
        .setDescending(shape.isDescending())
        .setKeysOnly(shape.needsNoValues() && !range.getCountOnly())
        .setCountOnly(range.getCountOnly())
        .setWhole(shape.whole())
        .setAtRevision(revision)
        .setAfterCompacted(needsChanges(revision));
  }

  /**
   * A revision without its changes counts as compacted, except the one that was copied from etcd.
   */
  private boolean needsChanges(long revision) {
    return importedRevision == 0 || revision != importedRevision;
  }

  private static dev.palisade.proto.kv.Compare.Builder compare(Compare request) {
    var compare = dev.palisade.proto.kv.Compare.newBuilder();
    if (FenceKeys.isFence(request.getKey())) {
      return FenceRequests.compare(request);
    }
    compare
        .setKey(request.getKey())
        .setRangeEnd(request.getRangeEnd())
        .setOperator(operator(request));
    return switch (request.getTarget()) {
      case VERSION -> compare.setTarget(Target.VERSION).setNumber(request.getVersion());
      case CREATE ->
          compare.setTarget(Target.CREATE_REVISION).setNumber(request.getCreateRevision());
      case MOD -> compare.setTarget(Target.MOD_REVISION).setNumber(request.getModRevision());
      case LEASE -> compare.setTarget(Target.LEASE).setNumber(request.getLease());
      case VALUE -> compare.setTarget(Target.VALUE).setValue(request.getValue());
      case UNRECOGNIZED ->
          throw unknown("target", request.getTargetValue(), "VERSION, CREATE, MOD, VALUE or LEASE");
    };
  }

  private static Operator operator(Compare compare) {
    return switch (compare.getResult()) {
      case EQUAL -> Operator.EQUAL;
      case GREATER -> Operator.GREATER;
      case LESS -> Operator.LESS;
      case NOT_EQUAL -> Operator.NOT_EQUAL;
      case UNRECOGNIZED ->
          throw unknown("result", compare.getResultValue(), "EQUAL, GREATER, LESS or NOT_EQUAL");
    };
  }

  private static StatusRuntimeException unknown(String field, int value, String expected) {
    return EtcdErrors.own(
        Status.INVALID_ARGUMENT,
        "unknown %s %d of a compare; expected %s".formatted(field, value, expected));
  }
}
