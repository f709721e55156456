package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;

/** Short ways to write etcd's requests in tests. */
final class EtcdRequests {
  private EtcdRequests() {}

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static PutRequest.Builder put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  static RangeRequest.Builder get(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key));
  }

  /** All keys that begin with this name and a slash. */
  static RangeRequest.Builder below(String name) {
    return get(name + "/").setRangeEnd(bytes(name + "0"));
  }

  static DeleteRangeRequest.Builder delete(String key) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key));
  }

  static Compare.Builder modifiedAt(String key, long revision) {
    return Compare.newBuilder()
        .setKey(bytes(key))
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(revision);
  }

  static TxnRequest.Builder txn(RequestOp... success) {
    return TxnRequest.newBuilder().addAllSuccess(List.of(success));
  }

  static RequestOp op(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  static RequestOp op(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  static RequestOp op(DeleteRangeRequest.Builder delete) {
    return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
  }

  static RequestOp op(TxnRequest.Builder txn) {
    return RequestOp.newBuilder().setRequestTxn(txn).build();
  }

  static List<String> keysOf(RangeResponse answer) {
    return answer.getKvsList().stream().map(pair -> pair.getKey().toStringUtf8()).toList();
  }

  /** The code and the text with which this call fails. */
  static String errorOf(Runnable call) {
    StatusRuntimeException error = catchThrowableOfType(StatusRuntimeException.class, call::run);
    Status status = error == null ? Status.OK : error.getStatus();
    return status.getCode() + " " + status.getDescription();
  }
}
