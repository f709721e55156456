package dev.palisade.client;

import java.util.List;

/**
 * The result of a transaction.
 *
 * @param succeeded whether all conditions were true, so that the {@code then…} operations ran and
 *     not the {@code orElse…} ones
 * @param results one for each operation on keys that ran, in order, including those of nested
 *     transactions; {@link Txn#commitSteps} gives the results of all steps
 */
public record TxnResult(boolean succeeded, List<OperationResult> results, long revision, Hlc hlc) {
  public TxnResult {
    results = List.copyOf(results);
  }
}
