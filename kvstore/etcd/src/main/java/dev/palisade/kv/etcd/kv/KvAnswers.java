package dev.palisade.kv.etcd.kv;

import dev.palisade.proto.etcd.DeleteRangeResponse;
import dev.palisade.proto.etcd.PutResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.etcd.ResponseOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import dev.palisade.proto.kv.DeleteResponse;
import dev.palisade.proto.kv.TxnResult;
import java.util.List;

/**
 * Turns native results into etcd's answers, with the headers that they have within a transaction:
 * only the revision so far, and nothing for a nested transaction.
 */
final class KvAnswers {
  private KvAnswers() {}

  static PutResponse.Builder put(dev.palisade.proto.kv.PutResponse put) {
    PutResponse.Builder answer = PutResponse.newBuilder().setHeader(within(put.getRevision()));
    return put.hasPrevious() ? answer.setPrevKv(EtcdPairs.of(put.getPrevious())) : answer;
  }

  static DeleteRangeResponse.Builder deleteRange(DeleteResponse delete) {
    DeleteRangeResponse.Builder answer =
        DeleteRangeResponse.newBuilder()
            .setHeader(within(delete.getRevision()))
            .setDeleted(delete.getDeleted());
    delete.getPreviousList().forEach(pair -> answer.addPrevKvs(EtcdPairs.of(pair)));
    return answer;
  }

  static TxnResponse.Builder txn(TxnRequest request, dev.palisade.proto.kv.TxnResponse txn) {
    List<RequestOp> ran = txn.getSucceeded() ? request.getSuccessList() : request.getFailureList();
    TxnResponse.Builder answer =
        TxnResponse.newBuilder()
            .setHeader(ResponseHeader.getDefaultInstance())
            .setSucceeded(txn.getSucceeded());
    for (int i = 0; i < ran.size(); i++) {
      answer.addResponses(operation(ran.get(i), txn.getResults(i)));
    }
    return answer;
  }

  static ResponseHeader within(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  private static ResponseOp.Builder operation(RequestOp request, TxnResult result) {
    ResponseOp.Builder answer = ResponseOp.newBuilder();
    RangeShape shape = new RangeShape(request.getRequestRange());
    return switch (result.getResultCase()) {
      case PUT -> answer.setResponsePut(put(result.getPut()));
      case DELETE -> answer.setResponseDeleteRange(deleteRange(result.getDelete()));
      case GET ->
          answer.setResponseRange(
              shape.answer(result.getGet()).setHeader(within(result.getGet().getNewestRevision())));
      case RANGE ->
          answer.setResponseRange(
              shape
                  .answer(result.getRange())
                  .setHeader(within(result.getRange().getNewestRevision())));
      case FENCE -> FenceRequests.answer(request, result.getFence());
      case TXN -> answer.setResponseTxn(txn(request.getRequestTxn(), result.getTxn()));
      case RESULT_NOT_SET -> throw new IllegalStateException("an operation has no result");
    };
  }
}
