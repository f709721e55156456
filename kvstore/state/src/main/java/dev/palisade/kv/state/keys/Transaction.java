package dev.palisade.kv.state.keys;

import static java.util.Objects.requireNonNull;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.Answer;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.fence.LiveTokens;
import dev.palisade.kv.state.keys.RevisionHistory.Resolved;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps on the {@link TxnPath} of a transaction, for the log and for reads. Like etcd, it
 * first checks all writes and then all revisions, against the state before it. Not thread-safe.
 */
public final class Transaction {
  private final Step.Choice root;
  private final Dialect dialect;
  private final KeyReader reader;
  private final TxnPath path;
  private final List<StepResult> keyResults = new ArrayList<>(1);
  private final List<PairSource> sources = new ArrayList<>(0);
  private @Nullable Refused refusal;

  /** The newest revision among the results that {@link #finish} has collected. */
  private long revision;

  /** Judges the conditions of a transaction whose guards are live. */
  public Transaction(Command.Write txn, KeyReader reader, LiveTokens fences) {
    this.reader = reader;
    root = txn.root();
    dialect = txn.dialect();
    revision = reader.revision();
    path = new TxnPath(root, txn.guards(), dialect, reader, fences);
  }

  /** Answers a transaction that only reads. */
  public static Answer read(Query.Txn query, KeyReader reader, LiveTokens fences) {
    Transaction txn =
        new Transaction(new Command.Txn(query.root(), List.of(), Dialect.WHOLE), reader, fences);
    Refused refusal = txn.runKeySteps(null);
    if (refusal != null) {
      return new Answer.Refused(refusal);
    }
    return new Answer.Transacted(
        txn.finish(
            get -> StepResult.Fence.of(fences.ofFence().apply(get.fence()), reader.revision())));
  }

  public TxnPath path() {
    return path;
  }

  /**
   * Runs the steps on keys. If it returns a refusal, the caller must undo their changes.
   *
   * @param writes null if it only reads
   */
  public @Nullable Refused runKeySteps(@Nullable KeyWrites writes) {
    List<TxnPath.Taken> taken = path.taken();
    for (int i = 0; writes != null && goesOn() && i < taken.size(); i++) {
      refusal = writes.refusalOf(taken.get(i));
    }
    for (int i = 0; goesOn() && i < taken.size(); i++) {
      if (taken.get(i).step() instanceof Step.Range range
          && reader.resolve(range.at()) instanceof Resolved.Unreadable(var reason)) {
        refusal = reason;
      }
    }
    for (int i = 0; goesOn() && i < taken.size(); i++) {
      run(taken.get(i).step(), writes);
    }
    return reader.budget().isExceeded() ? tooMuch() : refusal;
  }

  /** Runs the steps on fences, which can no longer fail, and returns the results of all steps. */
  public StepResult.Chosen finish(Function<Step.OfFence, StepResult> runner) {
    Deferral deferral = reader.budget().deferral();
    if (deferral.isDeferred()) {
      deferral.leftOut(sources);
      keyResults.replaceAll(StepResult::outline);
    }
    return collect(root, path.decisions(), keyResults.iterator(), runner);
  }

  private boolean goesOn() {
    return refusal == null && !reader.budget().isExceeded();
  }

  /** It replaces the refusal of a check, which may be wrong because it could not read enough. */
  private Refused tooMuch() {
    if (dialect == Dialect.WHOLE) {
      return reader.budget().refusal();
    }
    return refusal instanceof Outcome.Invalid ofDeletion
        ? ofDeletion
        : reader.budget().refusalOfPages();
  }

  /** A later step may defer the answer, and with it the pairs of this one. */
  private void noteSource(Step step) {
    switch (step) {
      case Step.Put put when put.returnPrevious() -> noteSource(Command.KeyRange.ofKey(put.key()));
      case Step.Delete delete when delete.returnPrevious() -> noteSource(delete.range());
      case Step.Get(var key) -> noteSource(Command.KeyRange.ofKey(key));
      case Step.Range(var range, var at) ->
          sources.add(reader.sourceOf(range, ((Resolved.At) reader.resolve(at)).revision()));
      case Step.Put _, Step.Delete _, Step.OfFence _, Step.Choice _ -> {}
    }
  }

  private void noteSource(Command.KeyRange keys) {
    sources.add(reader.sourceOf(RangeQuery.of(keys), reader.revision()));
  }

  private void run(Step step, @Nullable KeyWrites writes) {
    if (reader.budget().deferral().isAllowed()) {
      noteSource(step);
    }
    switch (step) {
      case Step.Put put -> refusal = requireNonNull(writes).put(put, keyResults);
      case Step.Delete delete -> refusal = requireNonNull(writes).delete(delete, keyResults);
      case Step.Get(var key) ->
          keyResults.add(new StepResult.Get(reader.get(key), reader.revision()));
      case Step.Range(var range, var at) -> {
        long readRevision = ((Resolved.At) reader.resolve(at)).revision();
        Outcome.RangeResult result = reader.read(range, readRevision);
        if (result != null) {
          keyResults.add(new StepResult.Range(result, readRevision, reader.revision()));
        }
      }
      case Step.OfFence _, Step.Choice _ ->
          throw new IllegalArgumentException("not on keys: " + step);
    }
  }

  private StepResult.Chosen collect(
      Step.Choice choice,
      Iterator<Boolean> decisions,
      Iterator<StepResult> ofKeys,
      Function<Step.OfFence, StepResult> runner) {
    boolean succeeded = decisions.next();
    List<StepResult> results = new ArrayList<>(1);
    for (Step step : succeeded ? choice.success() : choice.failure()) {
      results.add(
          switch (step) {
            case Step.Choice nested -> collect(nested, decisions, ofKeys, runner);
            case Step.OfFence ofFence -> runner.apply(ofFence);
            case Step.Put _, Step.Delete _, Step.Get _, Step.Range _ -> ofKeys.next();
          });
      revision = Math.max(revision, results.getLast().revision());
    }
    return new StepResult.Chosen(succeeded, results, revision);
  }
}
