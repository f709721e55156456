package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.RangeQuery;
import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.Answer;
import dev.palisade.kv.state.fence.FenceHistoryRow;
import dev.palisade.kv.state.fence.FenceList;
import dev.palisade.kv.state.keys.AnswerBudget;
import dev.palisade.kv.state.keys.KeyReader;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.PastScan;
import dev.palisade.kv.state.keys.RevisionHistory;
import dev.palisade.kv.state.keys.RevisionHistory.Resolved;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.keys.VersionScan;
import dev.palisade.kv.state.keys.WholeTransaction;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Store;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers queries between two batches. Not thread-safe. */
final class Reads {
  private final Store store;
  private final AppliedPosition position;
  private final Keyspace keyspace;
  private final RevisionHistory past;
  private final CommandExecutor.Guarding guarding;

  Reads(
      Store store,
      AppliedPosition position,
      Keyspace keyspace,
      RevisionHistory past,
      CommandExecutor.Guarding guarding) {
    this.store = store;
    this.position = position;
    this.keyspace = keyspace;
    this.past = past;
    this.guarding = guarding;
  }

  Answer answer(Query query) {
    Limits.Breach breach = Limits.check(query);
    if (breach != null) {
      return new Answer.Refused(new Outcome.Invalid(breach.message()));
    }
    return switch (query) {
      case Query.Get(var key, var at) ->
          switch (past.resolve(at)) {
            case Resolved.At(var revision) -> new Answer.Got(get(key, revision), revision);
            case Resolved.Unreadable(var reason) -> new Answer.Refused(reason);
          };
      case Query.Range(var range, var at) ->
          switch (past.resolve(at)) {
            case Resolved.At(var revision) -> new Answer.Ranged(range(range, revision), revision);
            case Resolved.Unreadable(var reason) -> new Answer.Refused(reason);
          };
      case Query.Whole whole -> reader().answer(whole);
      case Query.Txn txn ->
          WholeTransaction.read(txn, reader(), token -> guarding.fences().check(token) == null);
      case Query.CheckFence(var fence, var token) -> {
        FenceState state = guarding.fences().find(fence);
        boolean live = token > 0 && guarding.fences().check(new Guard(fence, token)) == null;
        yield new Answer.FenceChecked(live, state, position.revision);
      }
      case Query.ListFences list -> FenceList.page(store, list, position.revision);
      case Query.PastOfFence(var fence) -> {
        FenceHistory history = FenceHistoryRow.read(store, fence);
        List<Long> live =
            history.tokens().stream()
                .map(FenceHistory.Tenure::token)
                .filter(token -> guarding.fences().check(new Guard(fence, token)) == null)
                .toList();
        yield new Answer.FenceRemembered(
            guarding.fences().find(fence), history, live, position.revision);
      }
    };
  }

  private KeyReader reader() {
    return new KeyReader(keyspace, past, AnswerBudget.ofRead(), () -> {});
  }

  private @Nullable KeyValue get(byte[] key, long atRevision) {
    if (atRevision == position.revision) {
      Version version = keyspace.find(key);
      return version == null ? null : keyspace.pairOf(version);
    }
    Version version = PastScan.find(store, key, atRevision);
    byte[] value = version == null ? null : version.value();
    return version == null || value == null ? null : version.pair(value);
  }

  private RangeResult range(RangeQuery query, long atRevision) {
    if (Keys.isEmpty(query.range())) {
      return AnswerBudget.nothing(query.shape());
    }
    try (VersionScan scan =
        atRevision == position.revision
            ? keyspace.scan(query.range(), query.direction())
            : new PastScan(store, query.range(), atRevision, query.direction())) {
      return AnswerBudget.readPiece(scan, query);
    }
  }
}
