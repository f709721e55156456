package dev.palisade.client;

import java.util.ArrayList;
import java.util.List;

/**
 * Which branch of a transaction ran, and the results of its steps.
 *
 * @param succeeded whether all conditions were true, so that the {@code then…} steps ran and not
 *     the {@code orElse…} ones
 * @param results one for each step of that branch, in order
 */
public record BranchResult(boolean succeeded, List<StepResult> results, long revision, Hlc hlc)
    implements StepResult {
  public BranchResult {
    results = List.copyOf(results);
  }

  /** Only the results of the operations on keys, of all levels, in the order in which they ran. */
  TxnResult flattened() {
    List<OperationResult> operations = new ArrayList<>(results.size());
    for (StepResult result : results) {
      if (result instanceof OperationResult operation) {
        operations.add(operation);
      } else if (result instanceof BranchResult nested) {
        operations.addAll(nested.flattened().results());
      }
    }
    return new TxnResult(succeeded, operations, revision, hlc);
  }
}
