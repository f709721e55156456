package dev.palisade.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The request of a transaction. It is sent in the oldest form that can say it, so that it works
 * with as many versions of the server as possible, and the others refuse it.
 */
final class TxnRequests {
  private TxnRequests() {}

  /**
   * @param txn its conditions and steps, without guards
   * @throws IllegalArgumentException if it must be whole, and that would change a condition's
   *     meaning
   */
  static <T> Request<T> of(
      TxnRequest txn, TxnSettings settings, Function<BranchResult, T> convert) {
    if (KeyProofs.areNeededFor(settings.guards())) {
      return KeyProofs.txn(txn, settings, convert);
    }
    boolean needsWhole = needsWhole(txn);
    if (needsWhole) {
      requireSameMeaningIfWhole(txn);
    }
    TxnRequest sent =
        txn.toBuilder()
            .setWhole(needsWhole || txn.getWhole())
            .addAllGuards(KvRequests.guards(settings.guardsToSend()))
            .build();
    Request<T> request =
        new Request<>(
            Result.OutcomeCase.TXN,
            kindOf(txn),
            settings.timeout(),
            sent,
            operation -> operation.setTxn(sent).setLeaseCluster(settings.leaseCluster()),
            result -> convert.apply(WireResults.txn(sent, result.getTxn(), result.getCluster())));
    return request.of(settings.tokenCluster());
  }

  /** The steps of both branches, without those of nested transactions. */
  static List<TxnOperation> operationsOf(TxnRequest txn) {
    List<TxnOperation> both = new ArrayList<>(txn.getSuccessList());
    both.addAll(txn.getFailureList());
    return both;
  }

  /** A transaction whose only step is this one. */
  static TxnRequest.Builder wrap(TxnRequest txn) {
    TxnRequest.Builder outer = txn.toBuilder().clearCompares().clearSuccess().clearFailure();
    return outer.addSuccess(TxnOperation.newBuilder().setTxn(txn.toBuilder().clearEndLease()));
  }

  private static Call.Kind kindOf(TxnRequest txn) {
    if (!txn.hasRead()) {
      return Call.Kind.MUTATION;
    }
    return txn.getRead() == Consistency.STALE ? Call.Kind.STALE_READ : Call.Kind.REPEATABLE;
  }

  private static boolean needsWhole(TxnRequest txn) {
    return txn.hasRead()
        || txn.getComparesList().stream().anyMatch(TxnRequests::needsWhole)
        || operationsOf(txn).stream().anyMatch(TxnRequests::needsWhole);
  }

  private static boolean needsWhole(Compare compare) {
    return !compare.getRangeEnd().isEmpty()
        || compare.getTarget() == Compare.Target.LEASE
        || compare.getTarget() == Compare.Target.TOKEN
        || compare.getTarget() == Compare.Target.FREE;
  }

  private static boolean needsWhole(TxnOperation operation) {
    return !isOnKeys(operation)
        || operation.getPut().getKeepValue()
        || operation.getPut().getKeepLease()
        || operation.getRange().hasWhole()
        || operation.getRange().getAtRevision() != 0;
  }

  private static boolean isOnKeys(TxnOperation operation) {
    return operation.hasPut()
        || operation.hasDelete()
        || operation.hasGet()
        || operation.hasRange();
  }

  /** One more step must not silently turn a condition from true to false. */
  private static void requireSameMeaningIfWhole(TxnRequest txn) {
    if (txn.getWhole()) {
      return;
    }
    for (Compare compare : txn.getComparesList()) {
      if (compare.getTarget() == Compare.Target.VALUE
          && compare.getOperator() == Compare.Operator.NOT_EQUAL
          && compare.getRangeEnd().isEmpty()) {
        throw new IllegalArgumentException(
            ("this transaction needs etcd's rules, under which 'value(%s) != …' is false for an absent"
                    + " key; accept that with whole() or --whole, or compare with = and swap the branches")
                .formatted(Bytes.of(compare.getKey())));
      }
    }
    for (TxnOperation operation : operationsOf(txn)) {
      if (operation.hasTxn()) {
        requireSameMeaningIfWhole(operation.getTxn());
      }
    }
  }
}
