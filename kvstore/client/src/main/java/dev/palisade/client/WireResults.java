package dev.palisade.client;

import dev.palisade.proto.kv.CheckResponse;
import dev.palisade.proto.kv.DeleteResponse;
import dev.palisade.proto.kv.FenceHistoryResponse;
import dev.palisade.proto.kv.FenceKind;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.ListFencesResponse;
import dev.palisade.proto.kv.PastToken;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.TxnFenceResult;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts answers from the wire format to the results of this package. */
final class WireResults {
  private WireResults() {}

  static KeyValue keyValue(dev.palisade.proto.kv.KeyValue kv) {
    return new KeyValue(
        Bytes.of(kv.getKey()),
        Bytes.of(kv.getValue()),
        kv.getCreateRevision(),
        kv.getModRevision(),
        kv.getVersion(),
        new Hlc(kv.getHlc()),
        kv.getLease());
  }

  private static List<KeyValue> keyValues(List<dev.palisade.proto.kv.KeyValue> kvs) {
    return kvs.stream().map(WireResults::keyValue).toList();
  }

  static PutResult put(PutResponse response) {
    Optional<KeyValue> previous =
        response.hasPrevious() ? Optional.of(keyValue(response.getPrevious())) : Optional.empty();
    return new PutResult(response.getRevision(), new Hlc(response.getHlc()), previous);
  }

  static GetResult get(GetResponse response) {
    Optional<KeyValue> kv =
        response.hasKv() ? Optional.of(keyValue(response.getKv())) : Optional.empty();
    return new GetResult(kv, response.getRevision(), response.getStale());
  }

  static DeleteResult delete(DeleteResponse response) {
    return new DeleteResult(
        response.getRevision(),
        new Hlc(response.getHlc()),
        response.getDeleted(),
        keyValues(response.getPreviousList()));
  }

  static RangeResult range(RangeResponse response) {
    return new RangeResult(
        keyValues(response.getKvsList()),
        response.getCount(),
        response.getMore(),
        response.getRevision(),
        response.getStale());
  }

  /**
   * @param cluster the identity of the cluster that answered
   */
  static BranchResult txn(TxnRequest request, TxnResponse response, long cluster) {
    List<TxnOperation> ran =
        response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
    if (response.getResultsCount() > ran.size()) {
      throw new IllegalStateException("the server answered more steps than the transaction has");
    }
    List<StepResult> results = new ArrayList<>(ran.size());
    for (int i = 0; i < response.getResultsCount(); i++) {
      results.add(step(ran.get(i), response.getResults(i), cluster));
    }
    return new BranchResult(
        response.getSucceeded(), results, response.getRevision(), new Hlc(response.getHlc()));
  }

  private static StepResult step(
      TxnOperation step, dev.palisade.proto.kv.TxnResult result, long cluster) {
    return switch (result.getResultCase()) {
      case PUT -> put(result.getPut());
      case DELETE -> delete(result.getDelete());
      case GET -> get(result.getGet());
      case RANGE -> range(result.getRange());
      case TXN -> txn(step.getTxn(), result.getTxn(), cluster);
      case FENCE -> fence(step, result.getFence(), cluster);
      case RESULT_NOT_SET ->
          throw new IllegalStateException(
              "the server answered an operation of a transaction with a result that this client"
                  + " does not know; use a client of the server's version");
    };
  }

  private static FenceResult fence(TxnOperation step, TxnFenceResult result, long cluster) {
    String fence =
        switch (step.getOperationCase()) {
          case TAKE_FENCE -> step.getTakeFence().getFence();
          case RELEASE_FENCE -> step.getReleaseFence().getFence();
          default -> step.getGetFence();
        };
    Optional<FenceToken> token =
        result.getToken() == 0
            ? Optional.empty()
            : Optional.of(new FenceToken(fence, result.getToken(), cluster));
    return new FenceResult(token, result.getHolder(), result.getRevision());
  }

  static FenceState fenceState(dev.palisade.proto.kv.FenceState state) {
    return new FenceState(
        state.getFence(),
        state.getKind() == FenceKind.EXTERNAL ? FenceState.Kind.EXTERNAL : FenceState.Kind.MINTED,
        state.getCurrentToken(),
        state.getHolder(),
        new Hlc(state.getSinceHlc()),
        state.getReleased(),
        state.hasParent() ? Optional.of(token(state.getParent())) : Optional.empty());
  }

  static FenceToken token(Guard guard) {
    return new FenceToken(guard.getFence(), guard.getToken());
  }

  static FenceHistory history(String fence, FenceHistoryResponse response) {
    return new FenceHistory(
        response.hasState() ? Optional.of(fenceState(response.getState())) : Optional.empty(),
        response.getTokensList().stream().map(each -> tenure(fence, each)).toList(),
        response.getRefusalsList().stream()
            .map(
                each ->
                    new FenceHistory.Refusal(
                        new FenceToken(fence, each.getToken()),
                        Refusals.reason(each.getReason()),
                        each.getHolder(),
                        each.getCurrentToken(),
                        each.getCurrentHolder(),
                        new Hlc(each.getFirstHlc()),
                        new Hlc(each.getLastHlc()),
                        each.getTimes()))
            .toList(),
        response.getRevision(),
        response.getStale());
  }

  private static FenceHistory.Tenure tenure(String fence, PastToken past) {
    return new FenceHistory.Tenure(
        new FenceToken(fence, past.getToken()),
        past.getHolder(),
        new Hlc(past.getSinceHlc()),
        past.getUntilHlc() == 0 ? Optional.empty() : Optional.of(new Hlc(past.getUntilHlc())),
        past.getLive(),
        past.hasParent() ? Optional.of(token(past.getParent())) : Optional.empty());
  }

  static FenceCheck check(CheckResponse response) {
    Optional<FenceState> state =
        response.hasState() ? Optional.of(fenceState(response.getState())) : Optional.empty();
    return new FenceCheck(response.getLive(), state, response.getRevision(), response.getStale());
  }

  static FenceList fences(ListFencesResponse response) {
    return new FenceList(
        response.getFencesList().stream().map(WireResults::fenceState).toList(),
        response.getProtectionsList().stream()
            .map(
                protection ->
                    new FenceList.Protection(
                        Bytes.of(protection.getPrefix()), protection.getFence()))
            .toList(),
        response.getMore(),
        response.getRevision(),
        response.getStale());
  }
}
