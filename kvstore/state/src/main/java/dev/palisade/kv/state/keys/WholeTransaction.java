package dev.palisade.kv.state.keys;

import static java.util.Objects.requireNonNull;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.Answer;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.keys.RevisionHistory.Resolved;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps on the {@link TxnPath} of a whole transaction, for the log and for reads. Like
 * etcd, it first checks all writes and then all revisions, against the state before it. Not
 * thread-safe.
 */
public final class WholeTransaction {
  private final KeyReader reader;
  private final @Nullable WholeWrites writes;
  private final List<TxnPath.Taken> taken;
  private final Iterator<Boolean> decisions;
  private @Nullable Refused refusal;

  /**
   * @param writes null if it only reads
   */
  public WholeTransaction(TxnPath path, KeyReader reader, @Nullable WholeWrites writes) {
    this.reader = reader;
    this.writes = writes;
    taken = path.taken();
    decisions = path.decisions();
  }

  /** Answers a transaction that only reads. */
  public static Answer read(Query.Txn txn, KeyReader reader, Predicate<Guard> isLive) {
    TxnPath path = new TxnPath(txn.root(), List.of(), reader, isLive);
    WholeTransaction transaction = new WholeTransaction(path, reader, null);
    StepResult.Chosen result = transaction.run(txn.root());
    Refused refusal = transaction.refusal();
    return refusal == null ? new Answer.Transacted(result) : new Answer.Refused(refusal);
  }

  /**
   * Runs it once. If it has a {@link #refusal} then, the caller drops the result and the changes.
   */
  public StepResult.Chosen run(Step.Choice root) {
    check();
    return follow(root);
  }

  /** Why it did not run to its end, or null. */
  public @Nullable Refused refusal() {
    // An exceeded budget comes first: what was judged with it may be wrong.
    return reader.budget().isExceeded() ? reader.budget().refusal() : refusal;
  }

  private boolean goesOn() {
    return refusal == null && !reader.budget().isExceeded();
  }

  private void check() {
    for (int i = 0; writes != null && goesOn() && i < taken.size(); i++) {
      refusal = writes.refusalOf(taken.get(i));
    }
    for (int i = 0; goesOn() && i < taken.size(); i++) {
      if (taken.get(i).step() instanceof Step.Range range
          && reader.resolve(range.at()) instanceof Resolved.Unreadable(var reason)) {
        refusal = reason;
      }
    }
  }

  private StepResult.Chosen follow(Step.Choice choice) {
    boolean succeeded = decisions.next();
    List<Step> steps = succeeded ? choice.success() : choice.failure();
    List<StepResult> results = new ArrayList<>(steps.size());
    for (int i = 0; goesOn() && i < steps.size(); i++) {
      switch (steps.get(i)) {
        case Step.Put put -> refusal = requireNonNull(writes).put(put, results);
        case Step.Delete delete -> refusal = requireNonNull(writes).delete(delete, results);
        case Step.Get(var key) ->
            results.add(new StepResult.Get(reader.get(key), reader.revision()));
        case Step.Range range -> read(range, results);
        case Step.Choice nested -> results.add(follow(nested));
      }
    }
    return new StepResult.Chosen(succeeded, results, reader.revision());
  }

  private void read(Step.Range range, List<StepResult> results) {
    switch (reader.resolve(range.at())) {
      case Resolved.At(var revision) -> {
        RangeResult result = reader.read(range.range(), revision);
        if (result != null) {
          results.add(new StepResult.Range(result, revision, reader.revision()));
        }
      }
      case Resolved.Unreadable(var reason) -> refusal = reason;
    }
  }
}
