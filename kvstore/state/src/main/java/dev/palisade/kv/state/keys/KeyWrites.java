package dev.palisade.kv.state.keys;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.fence.Protections;
import dev.palisade.kv.state.keys.TxnPath.Shown;
import dev.palisade.kv.state.lease.LeasedKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The puts and deletions of one transaction. Not thread-safe. */
public final class KeyWrites {
  private final Keyspace keyspace;
  private final Protections protections;
  private final LeasedKeys leased;
  private final KeyReader reader;
  private final AnswerBudget budget;
  private final Proofs proofs;

  private long deleted;
  private long deletedBytes;

  public KeyWrites(
      Keyspace keyspace,
      Protections protections,
      LeasedKeys leased,
      KeyReader reader,
      Proofs proofs) {
    this.proofs = proofs;
    this.keyspace = keyspace;
    this.protections = protections;
    this.leased = leased;
    this.reader = reader;
    budget = reader.budget();
  }

  /** Why the state before the transaction does not allow this step, or null. */
  @Nullable Refused refusalOf(TxnPath.Taken taken) {
    Shown shown = taken.shown();
    return switch (taken.step()) {
      case Step.Put put -> {
        Refused refusal = protections.missingFor(put.key(), by -> proofs.passes(put, shown, by));
        yield refusal != null ? refusal : refusalOf(put, keyspace.find(put.key()));
      }
      case Step.Delete delete ->
          protections.missingFor(delete.range(), by -> proofs.passes(delete, shown, by));
      case Step.Get _, Step.Range _, Step.OfFence _, Step.Choice _ -> null;
    };
  }

  private @Nullable Refused refusalOf(Step.Put put, @Nullable Version previous) {
    if (previous == null && put.keepsSomething()) {
      return new Outcome.Impossible(
          Outcome.Impossible.Reason.NO_SUCH_KEY,
          "key " + Keys.show(put.key()) + " does not exist, so it has no value or lease to keep");
    }
    Long lease = put.lease();
    boolean attaches =
        lease != null && lease != 0 && (previous == null || previous.lease() != lease);
    return attaches ? leased.refusalOf(requireNonNull(lease), put.key()) : null;
  }

  /** Runs a put and adds its result; returns why it cannot, or null. */
  @Nullable Refused put(Step.Put put, List<StepResult> results) {
    Version previous = keyspace.find(put.key());
    if (previous == null && put.keepsSomething()) {
      return refusalOf(put, null); // An earlier step has deleted it.
    }
    byte[] value = put.value();
    Long lease = put.lease();
    KeyValue shown = null;
    if (previous != null) {
      // A kept value is written again, although the request is short.
      if ((value == null && !budget.examine(previous.valueBytes()))
          || (put.returnPrevious()
              && !budget.take(previous)
              && !budget.takeDeferred(previous, previous.valueBytes()))) {
        return budget.refusal();
      }
      shown =
          put.returnPrevious() && !budget.deferral().isDeferred()
              ? keyspace.pairOf(previous)
              : null;
      value = value == null ? keyspace.valueOf(previous) : value;
      lease = requireNonNullElse(lease, previous.lease());
    }
    keyspace.put(put.key(), requireNonNull(value), requireNonNull(lease), previous);
    results.add(new StepResult.Put(shown, reader.revision()));
    return null;
  }

  /** Runs a deletion and adds its result; returns why it cannot, or null. */
  @Nullable Refused delete(Step.Delete delete, List<StepResult> results) {
    Deletion deletion = new Deletion(keyspace, budget, deleted, deletedBytes);
    Refused refusal = deletion.run(delete.range(), delete.returnPrevious());
    deleted += deletion.deleted();
    deletedBytes += deletion.deletedBytes();
    results.add(new StepResult.Delete(deletion.deleted(), deletion.previous(), reader.revision()));
    return refusal;
  }
}
