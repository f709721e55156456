package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.Answer;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.fence.FenceHistoryRow;
import dev.palisade.kv.state.fence.FenceList;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.fence.LiveTokens;
import dev.palisade.kv.state.keys.Deferral;
import dev.palisade.kv.state.keys.KeyReader;
import dev.palisade.kv.state.keys.RevisionHistory.Resolved;
import dev.palisade.kv.state.keys.Transaction;
import dev.palisade.kv.state.store.Rules;
import dev.palisade.kv.state.store.Store;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Answers queries: between two batches on the applying thread, or on a {@link StateView}. Not
 * thread-safe.
 *
 * @param tokens judges tokens, since the rows of a fence do not say who shares its lock
 */
record Reads(Store store, Fences fences, LiveTokens tokens, Supplier<Rules> rules) {

  /** If the pause throws, a further call with the same query and reader continues the work. */
  Answer answer(Query query, KeyReader reader, Runnable pause) {
    Limits.Breach breach = Limits.check(query);
    if (breach != null) {
      return new Answer.Refused(new Outcome.Invalid(breach.message()));
    }
    reader.resume(pause);
    return switch (query) {
      case Query.Get(var key, var at) ->
          answerAt(
              reader.resolve(at), revision -> new Answer.Got(reader.get(key, revision), revision));
      case Query.LastChange(var key, var at) ->
          answerAt(reader.resolve(at), revision -> reader.lastChange(key, revision));
      case Query.Range(var range, var at) ->
          answerAt(reader.resolve(at), revision -> range(range, revision, reader));
      case Query.Txn txn -> Transaction.read(txn, reader, tokens);
      case Query.CheckFence(var fence, var token) -> {
        FenceState state = fences.find(fence);
        boolean live = token > 0 && tokens.isLive().test(new Guard(fence, token));
        yield new Answer.FenceChecked(live, state, reader.revision());
      }
      case Query.ListFences list -> FenceList.page(store, list, reader.revision(), rules.get());
      case Query.PastOfFence(var fence) -> {
        FenceHistory history = FenceHistoryRow.read(store, fence);
        List<Long> live =
            history.tokens().stream()
                .map(FenceHistory.Tenure::token)
                .filter(token -> tokens.isLive().test(new Guard(fence, token)))
                .toList();
        yield new Answer.FenceRemembered(fences.find(fence), history, live, reader.revision());
      }
    };
  }

  private static Answer answerAt(Resolved at, LongFunction<Answer> read) {
    return switch (at) {
      case Resolved.At(var revision) -> read.apply(revision);
      case Resolved.Unreadable(var reason) -> new Answer.Refused(reason);
    };
  }

  private static Answer range(RangeQuery range, long revision, KeyReader reader) {
    RangeResult result = reader.read(range, revision);
    Deferral deferral = reader.budget().deferral();
    if (deferral.isDeferred()) {
      deferral.leftOut(List.of(reader.sourceOf(range, revision)));
    }
    return result == null
        ? new Answer.Refused(reader.budget().refusal())
        : new Answer.Ranged(result, revision);
  }
}
