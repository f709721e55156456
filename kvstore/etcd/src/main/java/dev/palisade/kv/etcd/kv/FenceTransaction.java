package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.ResponseOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.ReleaseRequest;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A transaction that compares tokens, and also gets or releases their fences. Its part on stored
 * keys runs first, in one step; the fences follow. So its writes never land after its release.
 */
final class FenceTransaction {
  private final EtcdNode node;
  private final FenceRequests.StoredTransactions stored;
  private final EtcdCall<?> call;
  private final TxnRequest request;
  private final Consumer<TxnResponse> then;
  private final Map<ByteString, Guard> tokens = new HashMap<>();
  private final TxnRequest.Builder onStoredKeys;
  private TxnResponse.Builder answer = TxnResponse.newBuilder();
  private List<RequestOp> chosen = List.of();
  private boolean hasWritten;

  FenceTransaction(
      EtcdNode node,
      FenceRequests.StoredTransactions stored,
      EtcdCall<?> call,
      TxnRequest request,
      Consumer<TxnResponse> then) {
    this.node = node;
    this.stored = stored;
    this.call = call;
    this.request = request;
    this.then = then;
    for (Compare compare : request.getCompareList()) {
      if (FenceKeys.isFence(compare.getKey())) {
        tokens.put(compare.getKey(), FenceRequests.tokenOf(compare));
      }
    }
    for (RequestOp operation : request.getFailureList()) {
      if (operation.hasRequestDeleteRange() && isOnFence(operation)) {
        throw FenceRequests.deletionWithoutToken(operation.getRequestDeleteRange());
      }
    }
    onStoredKeys =
        TxnRequest.newBuilder()
            .addAllCompare(request.getCompareList())
            .addAllSuccess(request.getSuccessList().stream().filter(this::isStored).toList())
            .addAllFailure(request.getFailureList().stream().filter(this::isStored).toList());
  }

  /** Whether one of its own operations, not counting nested ones, has the key of a fence. */
  static boolean operatesOnFence(TxnRequest txn) {
    return txn.getSuccessList().stream().anyMatch(FenceTransaction::isOnFence)
        || txn.getFailureList().stream().anyMatch(FenceTransaction::isOnFence);
  }

  void begin() {
    stored.run(
        call,
        onStoredKeys.build(),
        first -> {
          answer = first.toBuilder();
          boolean holds = first.getSucceeded();
          chosen = holds ? request.getSuccessList() : request.getFailureList();
          hasWritten =
              KvOperations.writes(
                  holds ? onStoredKeys.getSuccessList() : onStoredKeys.getFailureList());
          continueAt(0);
        });
  }

  /** Checks an operation on a fence; returns false for it. */
  private boolean isStored(RequestOp operation) {
    ByteString key = keyOf(operation);
    if (!FenceKeys.isFence(key)) {
      return true;
    }
    if (operation.hasRequestPut() || !tokens.containsKey(key)) {
      throw FenceRequests.misuseInTransaction(key);
    }
    if (operation.hasRequestRange()) {
      FenceRequests.fenceOf(operation.getRequestRange());
      return false;
    }
    FenceKeys.nameOf(key, operation.getRequestDeleteRange().getRangeEnd());
    if (operation.getRequestDeleteRange().getPrevKv()) {
      throw FenceKeys.misuse(key, "delete it without prev_kv");
    }
    return false;
  }

  private void continueAt(int index) {
    int at = index;
    while (at < chosen.size() && !isOnFence(chosen.get(at))) {
      at++;
    }
    if (at == chosen.size()) {
      then.accept(answer.build());
    } else if (chosen.get(at).hasRequestRange()) {
      get(at);
    } else {
      release(at);
    }
  }

  private void get(int index) {
    FenceRequests.look(
        call,
        chosen.get(index).getRequestRange(),
        this::fail,
        found ->
            insert(
                index,
                ResponseOp.newBuilder().setResponseRange(found),
                FenceRequests.revisionOf(found)));
  }

  private void release(int index) {
    Guard token = Objects.requireNonNull(tokens.get(keyOf(chosen.get(index))));
    call.attempt(
        Operation.newBuilder().setRelease(ReleaseRequest.newBuilder().setGuard(token)),
        result -> {
          boolean hasEnded = result.getError().getCode() == ErrorCode.FENCED;
          if (hasEnded && !hasWritten) {
            begin(); // The token has ended meanwhile, so now the compare fails.
          } else if (hasEnded || !result.hasError()) {
            hasWritten = true;
            long revision =
                Math.max(answer.getHeader().getRevision(), result.getRelease().getRevision());
            DeleteRangeResponse.Builder deleted =
                DeleteRangeResponse.newBuilder()
                    .setHeader(KvAnswers.within(revision))
                    .setDeleted(hasEnded ? 0 : 1);
            insert(index, ResponseOp.newBuilder().setResponseDeleteRange(deleted), revision);
          } else {
            fail(result.getError());
          }
        });
  }

  private void insert(int index, ResponseOp.Builder response, long revision) {
    answer.addResponses(index, response);
    answer.setHeader(node.header(Math.max(revision, answer.getHeader().getRevision())));
    continueAt(index + 1);
  }

  private void fail(Error error) {
    if (hasWritten) {
      call.fail(
          EtcdErrors.own(
              Status.UNKNOWN,
              "the transaction was applied, but its operation on a fence then failed: "
                  + error.getMessage()));
    } else {
      call.fail(error);
    }
  }

  private static boolean isOnFence(RequestOp operation) {
    return FenceKeys.isFence(keyOf(operation));
  }

  private static ByteString keyOf(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> operation.getRequestRange().getKey();
      case REQUEST_PUT -> operation.getRequestPut().getKey();
      case REQUEST_DELETE_RANGE -> operation.getRequestDeleteRange().getKey();
      case REQUEST_TXN, REQUEST_NOT_SET -> ByteString.EMPTY;
    };
  }
}
