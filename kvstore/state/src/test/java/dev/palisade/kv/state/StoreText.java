package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.Answer;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.keys.Quota;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** Outcomes and answers as golden scripts show them, one line each. */
final class StoreText {
  private StoreText() {}

  static String of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.PutDone(var revision, _, var previous) ->
          "revision " + revision + (previous == null ? "" : ", was " + value(previous));
      case Outcome.DeleteDone(var revision, _, var deleted, var previous) ->
          (deleted == 0 ? "nothing deleted" : "revision " + revision + ", " + deleted + " deleted")
              + (previous.isEmpty() ? "" : ": " + pairs(previous));
      case Outcome.TxnDone(StepResult.Chosen(var succeeded, var results, var revision), _, _, _) ->
          (succeeded ? "conditions held" : "conditions failed")
              + ", revision "
              + revision
              + (results.isEmpty() ? "" : ": ")
              + results.stream().map(StoreText::of).collect(Collectors.joining(", "));
      case Outcome.Compacted(var revision) -> "compacted up to revision " + revision;
      case Outcome.Granted(var token, _, var previous) ->
          "token " + token + (previous == null ? "" : " (before: " + before(previous) + ")");
      case Outcome.Released(var revision, _) -> "revision " + revision;
      case Outcome.ExternalDeclared(var revision) -> "revision " + revision;
      case Outcome.Protected(var revision) -> "revision " + revision;
      case Outcome.Unprotected(var revision) -> "revision " + revision;
      case Outcome.SessionOpened(var session, _) -> "session " + session;
      case Outcome.SessionClosed _ -> "closed";
      case Outcome.SessionsExpired(var count) -> count + " expired";
      case Outcome.RefusalsNoted(var count) -> count + " noted";
      case Outcome.FenceDeleted _, Outcome.AnswersDropped _, Outcome.HoldingsEnded _ ->
          outcome.toString();
      case Outcome.OfLease lease -> OwnershipWords.of(lease);
      case Outcome.OfLock lock -> OwnershipWords.of(lock);
      case Outcome.AccessChanged(var id) -> "roles changed, " + id;
      case Outcome.QuotaSet(var used, var counted) ->
          used + " bytes used" + (counted ? "" : " so far");
      case Outcome.QuotaRemoved() -> "removed";
      case Outcome.Refused refused -> of(refused);
    };
  }

  private static String of(Outcome.Refused refused) {
    return switch (refused) {
      case Fenced fenced -> "fenced: " + why(fenced);
      case Outcome.Unguarded(var key, var prefix, var fence) ->
          "refused: '%s' is protected by fence %s (prefix '%s'), and the write has no token of it"
              .formatted(text(key), fence, text(prefix));
      case Outcome.OverQuota(var prefix, var used, var limit, var added) ->
          "refused: quota of '%s' exceeded: %d of %d bytes used, %d more needed"
              .formatted(text(prefix), used, limit, added);
      case Outcome.Impossible(_, var message) -> "refused: " + message;
      case Outcome.NotHolder notHolder ->
          "refused: not the holder of lock " + text(notHolder.lock().key());
      case Outcome.LockedNatively locked -> "refused: it is the turn of lock " + locked.lock();
      case Outcome.Invalid(var message) -> "refused: " + message;
      case Outcome.RevisionCompacted(var compacted) ->
          "refused: compacted; the oldest revision to read is " + compacted;
      case Outcome.NoSuchSession(var session) -> "refused: session " + session + " is gone";
      case Outcome.Denied(var reason, var message) -> "refused: " + reason + ", " + message;
      case Outcome.LeaseEnded(var lease) -> "refused: lease " + lease + " has ended";
      case Outcome.NoRoom(var message) -> "refused: " + message;
      case Outcome.AnswerNotShort() -> "refused: the answer is not short";
    };
  }

  private static String why(Fenced fenced) {
    FenceState state = fenced.state();
    String presented = "token " + fenced.presentedToken() + " of " + state.fence();
    return switch (fenced.reason()) {
      case STALE -> presented + " is stale: " + now(state);
      case NEVER_MINTED -> presented + " was never minted: " + now(state);
      case RELEASED -> presented + " was released";
      case HELD -> state.fence() + " is held: " + now(state);
      case NO_SUCH_FENCE -> "there is no fence " + state.fence();
      case PARENT_ENDED -> presented + " ended with " + parent(state);
    };
  }

  private static String parent(FenceState state) {
    return state.parent() == null
        ? "its parent"
        : "token " + state.parent().token() + " of " + state.parent().fence();
  }

  static String now(FenceState state) {
    if (state.kind() == FenceKind.EXTERNAL) {
      return "the mark is " + state.currentToken();
    }
    return state.released()
        ? token(state)
        : token(state) + " since " + ScriptTime.show(state.sinceHlc());
  }

  private static String before(FenceState state) {
    return "token "
        + state.currentToken()
        + (state.released() ? ", released" : " of " + state.holder());
  }

  private static String token(FenceState state) {
    return "token "
        + state.currentToken()
        + (state.released() ? " was released" : " is held by " + state.holder());
  }

  static String of(List<Quota> quotas) {
    return quotas.stream()
        .map(
            quota ->
                "'%s' %d of %d bytes"
                    .formatted(text(quota.prefix()), quota.usedBytes(), quota.limitBytes()))
        .collect(Collectors.joining(", "));
  }

  private static String of(StepResult result) {
    return switch (result) {
      case StepResult.Put _ -> "put";
      case StepResult.Delete(var deleted, _, _) -> deleted + " deleted";
      case StepResult.Get(var found, _) -> found == null ? "nothing" : pairs(List.of(found));
      case StepResult.Fence _, StepResult.Chosen _ -> result.toString();
      case StepResult.Range(var range, _, _) -> pairs(range.pairs());
    };
  }

  static String of(Query query, Answer answer) {
    return switch (answer) {
      case Answer.Got(var found, _) -> found == null ? "nothing" : value(found);
      case Answer.Ranged(var range, _) ->
          (range.pairs().isEmpty() ? "nothing" : pairs(range.pairs()))
              + (range.more() ? ", and more" : "");
      case Answer.FenceChecked(var live, var state, _) ->
          (live ? "live" : "dead") + (state == null ? "" : ": " + now(state));
      case Answer.FencesListed _, Answer.LastChanged _, Answer.Transacted _ ->
          throw new IllegalArgumentException("not asked: " + query);
      case Answer.FenceRemembered(_, var history, var live, _) -> HistoryText.of(history, live);
      case Answer.Refused(var reason) -> of((Outcome) reason);
    };
  }

  /** {@code blue (revision 7, version 2)}. */
  private static String value(KeyValue pair) {
    return "%s (revision %d, version %d)"
        .formatted(text(pair.value()), pair.modRevision(), pair.version());
  }

  private static String pairs(List<KeyValue> pairs) {
    return pairs.stream()
        .map(pair -> text(pair.key()) + " = " + text(pair.value()))
        .collect(Collectors.joining(", "));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
