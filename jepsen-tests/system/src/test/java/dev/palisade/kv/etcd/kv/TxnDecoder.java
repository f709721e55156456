package dev.palisade.kv.etcd.kv;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import dev.palisade.fuzz.Decoder;
import dev.palisade.kv.edge.wire.OperationDecoder;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import dev.palisade.proto.kv.Result;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;

/**
 * Translates a transaction of etcd, runs it, and translates its result. Its first operation also
 * runs as a call of its own. A refusal has a text, and an answer has a part for each operation.
 */
public final class TxnDecoder implements Decoder {
  private static final KvOperations OPERATIONS = new KvOperations(List.of(), 0, 0);

  @Override
  public boolean accepts(byte[] input) {
    TxnRequest txn;
    Result result;
    try {
      txn = TxnRequest.parseFrom(input);
      RequestChecks.check(txn, RequestLimits.ORIGINAL.operations());
      txn.getSuccessList().stream().limit(1).forEach(TxnDecoder::runAlone);
      result = OperationDecoder.resultOf(OPERATIONS.txn(txn).build());
    } catch (InvalidProtocolBufferException malformed) {
      return false;
    } catch (StatusRuntimeException refused) {
      return isExplained(refused.getStatus());
    }
    if (result == null) {
      return false;
    }
    if (result.hasError()) {
      return isExplained(EtcdErrors.of(result.getError()).getStatus());
    }
    TxnResponse answer = KvAnswers.txn(txn, result.getTxn()).build();
    Decoder.check(
        answer.getResponsesCount()
            == (answer.getSucceeded() ? txn.getSuccessCount() : txn.getFailureCount()),
        "each operation has an answer: " + answer);
    return true;
  }

  /** Returns false, as for every refused input. */
  private static boolean isExplained(Status refusal) {
    Decoder.check(
        String.valueOf(refusal.getDescription()).matches("(?s)(etcdserver|palisade): .+"),
        "a refusal says why: " + refusal);
    return false;
  }

  private static void runAlone(RequestOp request) {
    var operation =
        switch (request.getRequestCase()) {
          case REQUEST_RANGE -> OPERATIONS.range(request.getRequestRange());
          case REQUEST_PUT -> OPERATIONS.put(request.getRequestPut());
          case REQUEST_DELETE_RANGE -> OPERATIONS.deleteRange(request.getRequestDeleteRange());
          case REQUEST_TXN, REQUEST_NOT_SET -> OPERATIONS.txn(request.getRequestTxn());
        };
    OperationDecoder.resultOf(operation.build());
  }

  @Override
  public List<byte[]> examples() throws IOException {
    return List.of(
        bytes(
            """
            compare {key: "a" range_end: "z" target: LEASE result: NOT_EQUAL lease: 77}
            success {request_range {key: "a" range_end: "\\0" limit: 2 sort_target: MOD
                                    sort_order: DESCEND max_create_revision: 9}}
            success {request_txn {compare {key: "a" target: VALUE value: "1"}
                                  failure {request_put {key: "b" value: "2" prev_kv: true}}}}"""),
        bytes("success {request_put {key: 'a' lease: 2}} failure {request_range {key: 'a'}}"),
        bytes("success {request_delete_range {key: 'a' range_end: 'b' prev_kv: true}}"),
        bytes("success {request_range {key: 'a' revision: 4 count_only: true}}"));
  }

  private static byte[] bytes(String text) throws IOException {
    return TextFormat.parse(text, TxnRequest.class).toByteArray();
  }
}
