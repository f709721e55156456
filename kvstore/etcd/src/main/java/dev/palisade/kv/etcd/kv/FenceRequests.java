package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.etcd.ResponseOp;
import dev.palisade.proto.kv.Compare.Target;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.TxnFenceResult;
import dev.palisade.proto.kv.TxnTakeFence;
import io.grpc.StatusRuntimeException;
import java.util.List;

/**
 * Translates what is asked of a key that stands for a fence. The key seems to exist while a token
 * is live: its value is the holder, and both of its revisions are the token. Each method throws a
 * {@link StatusRuntimeException} for a misuse.
 */
final class FenceRequests {
  private FenceRequests() {}

  /** A compare with 0 asks whether the fence is free; any other carries a token. */
  static dev.palisade.proto.kv.Compare.Builder compare(Compare compare) {
    String fence = FenceKeys.nameOf(compare.getKey(), compare.getRangeEnd());
    long token = numberOf(compare);
    if (token < 0 || (token > 0 && compare.getTarget() == Compare.CompareTarget.VERSION)) {
      throw FenceKeys.misuse(
          compare.getKey(),
          "compare it as %s, or with 0 to ask whether it is free"
              .formatted(FenceKeys.compareOf(fence)));
    }
    return dev.palisade.proto.kv.Compare.newBuilder()
        .setTarget(token == 0 ? Target.FREE : Target.TOKEN)
        .setKey(ByteString.copyFromUtf8(fence))
        .setNumber(token);
  }

  /** With a lease, the fence is a lock that is never taken from another holder. */
  static TxnTakeFence.Builder take(PutRequest put) {
    String fence = FenceKeys.nameOf(put.getKey(), ByteString.EMPTY);
    if (put.getPrevKv() || put.getIgnoreValue() || put.getIgnoreLease()) {
      throw FenceKeys.misuse(put.getKey(), "put it without prev_kv, ignore_value or ignore_lease");
    }
    if (!put.getValue().isValidUtf8()) {
      throw FenceKeys.misuse(put.getKey(), "its value names the holder, and must be UTF-8");
    }
    return TxnTakeFence.newBuilder()
        .setFence(fence)
        .setHolderBytes(put.getValue())
        .setLease(put.getLease());
  }

  /**
   * The token that a deletion releases: that of the last of these compares that names its fence.
   */
  static Guard.Builder released(DeleteRangeRequest delete, List<Compare> held) {
    String fence = FenceKeys.nameOf(delete.getKey(), delete.getRangeEnd());
    if (delete.getPrevKv()) {
      throw FenceKeys.misuse(delete.getKey(), "delete it without prev_kv");
    }
    for (Compare compare : held.reversed()) {
      if (compare.getKey().equals(delete.getKey()) && numberOf(compare) > 0) {
        return Guard.newBuilder().setFence(fence).setToken(numberOf(compare));
      }
    }
    throw deletionWithoutToken(delete);
  }

  static StatusRuntimeException deletionWithoutToken(DeleteRangeRequest delete) {
    String fence = FenceKeys.nameOf(delete.getKey(), delete.getRangeEnd());
    return FenceKeys.misuse(
        delete.getKey(),
        "to release it, delete the key in a transaction that compares "
            + FenceKeys.compareOf(fence));
  }

  /** The fence that this get is about. */
  static String fenceOf(RangeRequest get) {
    String fence = FenceKeys.nameOf(get.getKey(), get.getRangeEnd());
    if (get.getRevision() > 0) {
      throw FenceKeys.misuse(
          get.getKey(), "it has no past revisions; run 'palisade fence history " + fence + "'");
    }
    return fence;
  }

  /** The answer to an operation on a fence, as within a transaction. */
  static ResponseOp.Builder answer(RequestOp request, TxnFenceResult result) {
    ResponseOp.Builder answer = ResponseOp.newBuilder();
    ResponseHeader header = KvAnswers.within(result.getRevision());
    long token = result.getToken();
    if (request.hasRequestPut()) {
      answer.getResponsePutBuilder().setHeader(header);
    } else if (request.hasRequestDeleteRange()) {
      answer.getResponseDeleteRangeBuilder().setHeader(header).setDeleted(token == 0 ? 0 : 1);
    } else {
      RangeRequest get = request.getRequestRange();
      KeyValue pair =
          KeyValue.newBuilder()
              .setKey(get.getKey())
              .setValue(result.getHolderBytes())
              .setCreateRevision(token)
              .setModRevision(token)
              .setVersion(1)
              .build();
      answer.setResponseRange(
          new RangeShape(get).answer(token == 0 ? null : pair).setHeader(header));
    }
    return answer;
  }

  /** The number that a revision or the version must equal; -1 for any other compare. */
  private static long numberOf(Compare compare) {
    if (compare.getResult() != Compare.CompareResult.EQUAL) {
      return -1;
    }
    return switch (compare.getTarget()) {
      case MOD -> compare.getModRevision();
      case CREATE -> compare.getCreateRevision();
      case VERSION -> compare.getVersion();
      case VALUE, LEASE, UNRECOGNIZED -> -1;
    };
  }
}
