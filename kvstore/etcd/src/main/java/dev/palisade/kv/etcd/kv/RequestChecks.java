package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;

/**
 * What etcd refuses without looking at its state, in the order in which it looks. Each method
 * throws a {@link StatusRuntimeException} for the first fault.
 */
final class RequestChecks {

  private RequestChecks() {}

  static void check(RangeRequest range) {
    requireKey(range.getKey());
    if (range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
        || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
      throw invalid("invalid sort option");
    }
  }

  static void check(PutRequest put) {
    requireKey(put.getKey());
    if (put.getIgnoreValue() && !put.getValue().isEmpty()) {
      throw invalid("value is provided");
    }
    if (put.getIgnoreLease() && put.getLease() != 0) {
      throw invalid("lease is provided");
    }
  }

  static void check(DeleteRangeRequest delete) {
    requireKey(delete.getKey());
  }

  /**
   * @param maxTxnOps in one list; a nested one has what the longest list of its parent leaves
   */
  static void check(TxnRequest txn, int maxTxnOps) {
    checkLists(txn, maxTxnOps);
    if (WrittenKeys.overlap(txn.getSuccessList()) || WrittenKeys.overlap(txn.getFailureList())) {
      throw invalid("duplicate key given in txn request");
    }
  }

  /** A stream can only follow the order of keys. */
  static void checkStreamed(RangeRequest range) {
    check(range);
    if (range.getSortTarget() != RangeRequest.SortTarget.KEY
        || range.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
      throw unimplemented("RangeStream does not support custom sort orders");
    }
    if (new RangeShape(range).isFiltered()) {
      throw unimplemented("RangeStream does not support revision filters");
    }
  }

  private static void checkLists(TxnRequest txn, int most) {
    int longest =
        Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
    if (longest > most) {
      throw invalid("too many operations in txn request");
    }
    txn.getCompareList().forEach(compare -> requireKey(compare.getKey()));
    check(txn.getSuccessList(), most - longest);
    check(txn.getFailureList(), most - longest);
  }

  private static void check(List<RequestOp> operations, int mostNested) {
    for (RequestOp operation : operations) {
      switch (operation.getRequestCase()) {
        case REQUEST_RANGE -> check(operation.getRequestRange());
        case REQUEST_PUT -> check(operation.getRequestPut());
        case REQUEST_DELETE_RANGE -> check(operation.getRequestDeleteRange());
        case REQUEST_TXN -> checkLists(operation.getRequestTxn(), mostNested);
        case REQUEST_NOT_SET -> throw EtcdErrors.keyNotFound();
      }
    }
  }

  private static void requireKey(ByteString key) {
    if (key.isEmpty()) {
      throw invalid("key is not provided");
    }
  }

  private static StatusRuntimeException invalid(String text) {
    return EtcdErrors.known(Status.INVALID_ARGUMENT, text);
  }

  private static StatusRuntimeException unimplemented(String text) {
    return Status.UNIMPLEMENTED.withDescription(text).asRuntimeException();
  }
}
