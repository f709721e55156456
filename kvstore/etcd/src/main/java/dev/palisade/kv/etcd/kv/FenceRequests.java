package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.PutResponse;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.ResponseOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import dev.palisade.proto.kv.CheckRequest;
import dev.palisade.proto.kv.CheckResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import io.grpc.StatusRuntimeException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the requests about a key that stands for a fence. The key seems to exist while a token is
 * live: its value is the holder, and both of its revisions are the token. Each method throws a
 * {@link StatusRuntimeException} for a misuse, before it runs anything.
 */
final class FenceRequests {
  /** Runs a transaction whose operations are all on stored keys. */
  interface StoredTransactions {
    void run(EtcdCall<?> call, TxnRequest request, Consumer<TxnResponse> then);
  }

  private final EtcdNode node;
  private final StoredTransactions stored;

  FenceRequests(EtcdNode node, StoredTransactions stored) {
    this.node = node;
    this.stored = stored;
  }

  /** The token that a compare of such a key carries. */
  static Guard tokenOf(Compare compare) {
    String fence = FenceKeys.nameOf(compare.getKey(), compare.getRangeEnd());
    long token = numberOf(compare);
    if (token < 1 || compare.getTarget() == Compare.CompareTarget.VERSION) {
      throw FenceKeys.misuse(
          compare.getKey(),
          "compare it as %s, or with 0 in a transaction that only puts this key"
              .formatted(FenceKeys.compareOf(fence)));
    }
    return Guard.newBuilder().setFence(fence).setToken(token).build();
  }

  static StatusRuntimeException deletionWithoutToken(DeleteRangeRequest delete) {
    String fence = FenceKeys.nameOf(delete.getKey(), delete.getRangeEnd());
    return FenceKeys.misuse(
        delete.getKey(),
        "to release it, delete the key in a transaction that compares "
            + FenceKeys.compareOf(fence));
  }

  static StatusRuntimeException misuseInTransaction(ByteString key) {
    return FenceKeys.misuse(
        key,
        "a transaction that is not nested may put it alone if its revision is 0, or compare its"
            + " token and then get or delete it");
  }

  void range(EtcdCall<?> call, RangeRequest request, Consumer<RangeResponse> then) {
    look(
        call,
        request,
        call::fail,
        found -> then.accept(found.setHeader(node.header(revisionOf(found))).build()));
  }

  /** Takes the fence. With a lease, it is a lock that is never taken from another holder. */
  void put(EtcdCall<?> call, PutRequest request, Consumer<PutResponse> then) {
    call.run(
        taking(request),
        taken ->
            then.accept(PutResponse.newBuilder().setHeader(node.header(tokenOf(taken))).build()));
  }

  void txn(EtcdCall<?> call, TxnRequest request, Consumer<TxnResponse> then) {
    if (takesIfFree(request)) {
      takeIfFree(call, request, then);
    } else {
      new FenceTransaction(node, stored, call, request, then).begin();
    }
  }

  private static boolean takesIfFree(TxnRequest txn) {
    if (txn.getCompareCount() != 1 || txn.getSuccessCount() != 1) {
      return false;
    }
    Compare absent = txn.getCompare(0);
    ByteString key = absent.getKey();
    return numberOf(absent) == 0
        && absent.getRangeEnd().isEmpty()
        && txn.getSuccess(0).getRequestPut().getKey().equals(key)
        && txn.getFailureList().stream().allMatch(get -> get.getRequestRange().getKey().equals(key))
        && FenceKeys.isFence(key);
  }

  private void takeIfFree(EtcdCall<?> call, TxnRequest request, Consumer<TxnResponse> then) {
    request.getFailureList().forEach(get -> fenceOf(get.getRequestRange()));
    Operation.Builder taking = taking(request.getSuccess(0).getRequestPut());
    if (taking.hasGrant()) {
      taking.getGrantBuilder().setOnlyIfFree(true);
    }
    call.attempt(
        taking,
        result -> {
          FencedDetail fenced = result.getError().getFenced();
          if (!result.hasError()) {
            then.accept(taken(tokenOf(result)));
          } else if (fenced.getReason() == FencedDetail.Reason.HELD) {
            then.accept(held(request, fenced.getState()));
          } else {
            call.fail(result.getError());
          }
        });
  }

  private TxnResponse taken(long token) {
    PutResponse.Builder put = PutResponse.newBuilder().setHeader(KvAnswers.within(token));
    return TxnResponse.newBuilder()
        .setHeader(node.header(token))
        .setSucceeded(true)
        .addResponses(ResponseOp.newBuilder().setResponsePut(put))
        .build();
  }

  private TxnResponse held(TxnRequest request, FenceState fence) {
    long revision = Math.max(node.header().getRevision(), fence.getCurrentToken());
    TxnResponse.Builder answer = TxnResponse.newBuilder().setHeader(node.header(revision));
    for (RequestOp get : request.getFailureList()) {
      answer.addResponses(
          ResponseOp.newBuilder().setResponseRange(shown(get.getRequestRange(), fence, revision)));
    }
    return answer.build();
  }

  private static Operation.Builder taking(PutRequest put) {
    String fence = FenceKeys.nameOf(put.getKey(), ByteString.EMPTY);
    if (put.getPrevKv() || put.getIgnoreValue() || put.getIgnoreLease()) {
      throw FenceKeys.misuse(put.getKey(), "put it without prev_kv, ignore_value or ignore_lease");
    }
    if (!put.getValue().isValidUtf8()) {
      throw FenceKeys.misuse(put.getKey(), "its value names the holder, and must be UTF-8");
    }
    String holder = put.getValue().toStringUtf8();
    Operation.Builder operation = Operation.newBuilder();
    if (put.getLease() == 0) {
      operation.getGrantBuilder().setFence(fence).setHolder(holder);
    } else {
      operation
          .getAcquireBuilder()
          .setLock(fence)
          .setHolder(holder)
          .setLease(put.getLease())
          .setOnlyIfFree(true);
    }
    return operation;
  }

  private static long tokenOf(Result taken) {
    return taken.hasGrant() ? taken.getGrant().getToken() : taken.getAcquire().getToken();
  }

  /** Gets the key of a fence; the answer has the header that it has within a transaction. */
  static void look(
      EtcdCall<?> call,
      RangeRequest get,
      Consumer<Error> failed,
      Consumer<RangeResponse.Builder> then) {
    CheckRequest.Builder check =
        CheckRequest.newBuilder()
            .setFence(fenceOf(get))
            .setConsistency(new RangeShape(get).consistency());
    call.attempt(Operation.newBuilder().setCheck(check), new Look(call, get, check, failed, then));
  }

  /** Gets the state of a fence. It does not show that a parent has ended; a second check does. */
  private record Look(
      EtcdCall<?> call,
      RangeRequest get,
      CheckRequest.Builder check,
      Consumer<Error> failed,
      Consumer<RangeResponse.Builder> then)
      implements Consumer<Result> {
    @Override
    public void accept(Result result) {
      CheckResponse found = result.getCheck();
      FenceState fence = found.getState();
      if (result.hasError()) {
        failed.accept(result.getError());
      } else if (fence.hasParent() && check.getToken() != fence.getCurrentToken()) {
        check.setToken(fence.getCurrentToken());
        call.attempt(Operation.newBuilder().setCheck(check), this);
      } else {
        boolean isLive =
            fence.hasParent()
                ? found.getLive()
                : fence.getCurrentToken() > 0 && !fence.getReleased();
        then.accept(shown(get, isLive ? fence : null, found.getRevision()));
      }
    }
  }

  private static RangeResponse.Builder shown(
      RangeRequest get, @Nullable FenceState live, long revision) {
    KeyValue pair =
        live == null
            ? null
            : KeyValue.newBuilder()
                .setKey(get.getKey())
                .setValue(live.getHolderBytes())
                .setCreateRevision(live.getCurrentToken())
                .setModRevision(live.getCurrentToken())
                .setVersion(1)
                .build();
    return new RangeShape(get).answer(pair).setHeader(KvAnswers.within(revision));
  }

  static long revisionOf(RangeResponse.Builder found) {
    return found.getHeader().getRevision();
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
