package dev.palisade.kv.etcd.kv;

import static java.util.function.Predicate.not;

import dev.palisade.kv.edge.wire.WireTxns;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.state.keys.Deferral;
import dev.palisade.proto.kv.Compare.Target;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnFenceResult;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.TxnTakeFence;
import dev.palisade.raft.FeatureLevel;
import io.grpc.Status;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs an operation that uses fences. Below feature level 5, no entry has both keys and fences, so
 * this splits the operation: its tokens are checked first, then the keys change, then the fences.
 * That is not one step, but no write lands after its release.
 */
record LegacyFences(EtcdNode node, EtcdCall<?> call, Consumer<Result> then) {
  void run(Operation.Builder operation) {
    TxnRequest txn = operation.getTxn();
    if (hasOneTransaction()
        || !(operation.hasFencedRevoke() || (!txn.hasRead() && usesFences(txn)))) {
      call.run(operation, then);
      return;
    }
    call.deferBeyond(Deferral.NEVER); // Its answer joins several results.
    TxnRequest.Builder check =
        read()
            .addAllGuards(txn.getGuardsList())
            .addAllGuards(operation.getFencedRevoke().getGuardsList());
    call.run(Operation.newBuilder().setTxn(check), _ -> split(operation));
  }

  private boolean hasOneTransaction() {
    return node.state().get().featureLevel() >= FeatureLevel.ONE_TRANSACTION;
  }

  private static boolean usesFences(TxnRequest txn) {
    return asksIfFree(txn)
        || WireTxns.operationsOf(txn).stream()
            .anyMatch(each -> WireTxns.isOfFence(each) || usesFences(each.getTxn()));
  }

  private static boolean canSplit(TxnRequest txn) {
    return !asksIfFree(txn)
        && WireTxns.operationsOf(txn).stream()
            .noneMatch(each -> each.hasTakeFence() || usesFences(each.getTxn()));
  }

  private static boolean asksIfFree(TxnRequest txn) {
    return txn.getComparesList().stream().anyMatch(each -> each.getTarget() == Target.FREE);
  }

  private void split(Operation.Builder operation) {
    TxnRequest txn = operation.getTxn();
    Operation.Builder first = Operation.newBuilder();
    if (hasOneTransaction()) {
      call.run(operation, then); // This node was only behind, and the read has caught it up.
    } else if (operation.hasFencedRevoke()) {
      first.getRevokeLeaseBuilder().setLease(operation.getFencedRevoke().getLease());
      call.run(first, then);
    } else if (KvOperations.onlyTakesFence(txn)) {
      take(txn);
    } else if (!canSplit(txn)) {
      call.fail(
          EtcdErrors.own(
              Status.FAILED_PRECONDITION,
              "this use of a fence in a transaction needs feature level 5; upgrade all members"));
    } else {
      TxnRequest.Builder onKeys = txn.toBuilder().clearSuccess().clearFailure();
      txn.getSuccessList().stream().filter(not(WireTxns::isOfFence)).forEach(onKeys::addSuccess);
      txn.getFailureList().stream().filter(not(WireTxns::isOfFence)).forEach(onKeys::addFailure);
      if (!writes(txn)) {
        onKeys.setRead(Consistency.LINEARIZABLE);
      }
      call.run(first.setTxn(onKeys), result -> continueAt(0, txn, result.getTxn().toBuilder()));
    }
  }

  private void take(TxnRequest txn) {
    TxnTakeFence take = txn.getSuccess(0).getTakeFence();
    boolean ifFree = txn.getComparesCount() > 0;
    Operation.Builder operation = Operation.newBuilder();
    if (take.getLease() == 0) {
      operation
          .getGrantBuilder()
          .setFence(take.getFence())
          .setHolder(take.getHolder())
          .setOnlyIfFree(ifFree);
    } else {
      operation
          .getAcquireBuilder()
          .setLock(take.getFence())
          .setHolder(take.getHolder())
          .setLease(take.getLease())
          .setOnlyIfFree(true);
    }
    call.attempt(operation, result -> taken(txn, result));
  }

  private void taken(TxnRequest txn, Result result) {
    TxnResponse.Builder answer = TxnResponse.newBuilder();
    FencedDetail fenced = result.getError().getFenced();
    if (!result.hasError()) {
      long token = Math.max(result.getGrant().getToken(), result.getAcquire().getToken());
      insert(answer.setSucceeded(true), 0, token, "", token);
    } else if (txn.getComparesCount() > 0 && fenced.getReason() == FencedDetail.Reason.HELD) {
      FenceState held = fenced.getState();
      answer.setRevision(Math.max(node.header().getRevision(), held.getCurrentToken()));
      txn.getFailureList()
          .forEach(_ -> insert(answer, 0, held.getCurrentToken(), held.getHolder(), 0));
    } else {
      call.fail(result.getError());
      return;
    }
    then.accept(Result.newBuilder().setTxn(answer).build());
  }

  private void continueAt(int at, TxnRequest txn, TxnResponse.Builder answer) {
    List<TxnOperation> chosen = answer.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
    if (at == chosen.size()) {
      then.accept(Result.newBuilder().setTxn(answer).build());
    } else if (chosen.get(at).hasGetFence()) {
      call.attempt(
          Operation.newBuilder().setTxn(read().addSuccess(chosen.get(at))),
          result -> ran(at, txn, answer, result));
    } else if (chosen.get(at).hasReleaseFence()) {
      Operation.Builder release = Operation.newBuilder();
      release.getReleaseBuilder().setGuard(chosen.get(at).getReleaseFence());
      call.attempt(release, result -> ran(at, txn, answer, result));
    } else {
      continueAt(at + 1, txn, answer);
    }
  }

  private void ran(int at, TxnRequest txn, TxnResponse.Builder answer, Result result) {
    List<TxnOperation> chosen = answer.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
    boolean hasWritten =
        writes(TxnRequest.newBuilder().addAllSuccess(chosen).build())
            || chosen.subList(0, at).stream().anyMatch(TxnOperation::hasReleaseFence);
    boolean hasEnded = result.getError().getCode() == ErrorCode.FENCED;
    if (result.hasTxn()) {
      TxnFenceResult found = result.getTxn().getResults(0).getFence();
      insert(answer, at, found.getToken(), found.getHolder(), found.getRevision());
      continueAt(at + 1, txn, answer);
    } else if (result.hasRelease() || (hasEnded && hasWritten)) {
      long token = hasEnded ? 0 : chosen.get(at).getReleaseFence().getToken();
      insert(answer, at, token, "", result.getRelease().getRevision());
      continueAt(at + 1, txn, answer);
    } else if (hasEnded) {
      split(Operation.newBuilder().setTxn(txn)); // Now its compare of the token fails.
    } else if (hasWritten) {
      String what = "the transaction was applied, but its operation on a fence then failed: ";
      call.fail(EtcdErrors.own(Status.UNKNOWN, what + result.getError().getMessage()));
    } else {
      call.fail(result.getError());
    }
  }

  private static void insert(
      TxnResponse.Builder answer, int at, long token, String holder, long revision) {
    answer.setRevision(Math.max(revision, answer.getRevision()));
    TxnFenceResult.Builder result = answer.addResultsBuilder(at).getFenceBuilder();
    result.setToken(token).setHolder(holder).setRevision(answer.getRevision());
  }

  private static boolean writes(TxnRequest txn) {
    return WireTxns.operationsOf(txn).stream()
        .anyMatch(each -> each.hasPut() || each.hasDelete() || writes(each.getTxn()));
  }

  private static TxnRequest.Builder read() {
    return TxnRequest.newBuilder().setWhole(true).setRead(Consistency.LINEARIZABLE);
  }
}
