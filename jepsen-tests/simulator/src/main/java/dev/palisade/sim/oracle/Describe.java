package dev.palisade.sim.oracle;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Describes commands, queries and outcomes briefly, for traces and violations. */
public final class Describe {
  private Describe() {}

  public static String of(Request request) {
    Request.Once once = request.once();
    String command = of(request.command());
    return once == null ? command : command + " (" + once.session() + "/" + once.sequence() + ")";
  }

  public static String of(Command command) {
    return switch (command) {
      case Command.Put(var key, var value, var guards, _, var lease) ->
          "put "
              + text(key)
              + "="
              + value(value)
              + of(guards)
              + (lease == 0 ? "" : " for lease " + lease);
      case Command.Delete(var range, var guards, _) -> "delete " + text(range.from()) + of(guards);
      case Command.Txn(var root, var guards, _, _) -> of(root) + of(guards);
      case Command.ProtectByLock(var prefix, var lock) ->
          "protect " + text(prefix) + " by the keys of " + text(lock.key());
      case Command.Compact(var revision) -> "compact at " + revision;
      case Command.Grant(var fence, var holder, var onlyIfFree, _, var force) ->
          (force ? "force " : "grant ") + fence + " to " + holder + (onlyIfFree ? " if free" : "");
      case Command.NoteRefusals(var tokens) -> "note refusals" + of(tokens);
      case Command.Release(var guard) -> "release" + of(List.of(guard));
      case Command.DeclareExternal(var fence, var mark) -> "declare " + fence + " at " + mark;
      case Command.Protect(var prefix, var fence) -> "protect " + text(prefix) + " by " + fence;
      case Command.ReplaceProtection(var prefix, _, var guards) ->
          "replace the protection of " + text(prefix) + of(guards);
      case Command.Unprotect(var prefix, var guards) -> "unprotect " + text(prefix) + of(guards);
      case Command.OpenSession _ -> "open a session";
      case Command.CloseSession(var id) -> "close session " + id;
      case Command.ExpireSessions(var ids) -> "expire sessions " + ids;
      case Command.Freeing _,
          Command.LeaseCommand _,
          Command.LockCommand _,
          Command.AccessCommand _,
          Command.ChangeAccessIf _,
          Command.QuotaCommand _ ->
          command.toString();
    };
  }

  public static String of(Query query) {
    return switch (query) {
      case Query.Get(var key, var at) -> "get " + text(key) + of(at);
      case Query.Range(var range, var at) ->
          (range.isPage() ? "range " : "whole range ") + text(range.keys().from()) + of(at);
      case Query.Txn(var root) -> "read " + of(root);
      case Query.CheckFence(var fence, var token) -> "check " + fence + "#" + token;
      case Query.ListFences list -> "list fences after '" + list.afterFence() + "'";
      case Query.LastChange(var key, var at) -> "last change of " + text(key) + of(at);
      case Query.PastOfFence(var fence) -> "past of " + fence;
    };
  }

  private static String of(Query.At at) {
    return switch (at) {
      case Query.At.Newest() -> "";
      case Query.At.Revision(var revision) -> " at revision " + revision;
      case Query.At.Watchable(var revision) -> " at watchable revision " + revision;
      case Query.At.Hlc(var hlc) -> " at time " + hlc;
      case Query.At.Token(var token) -> " as of token " + token;
    };
  }

  public static String of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.PutDone(var revision, _, _) -> "revision " + revision;
      case Outcome.DeleteDone(var revision, _, var deleted, _) ->
          "revision " + revision + ", " + deleted + " deleted";
      case Outcome.TxnDone(var root, _, _, _) ->
          "revision " + root.revision() + (root.succeeded() ? ", succeeded" : ", compare failed");
      case Outcome.NotHolder(_, var prefix, var lock) ->
          "unguarded: " + text(prefix) + " is protected by the keys of " + text(lock.key());
      case Outcome.Granted(var token, _, _) -> "token " + token;
      case Outcome.Released(var revision, _) -> "released at revision " + revision;
      case Outcome.Fenced(var reason, var token, var state) ->
          "fenced as " + reason + ": #" + token + " against #" + state.currentToken();
      case Outcome.Unguarded(_, var prefix, var fence) ->
          "unguarded: " + text(prefix) + " is protected by " + fence;
      default -> outcome.toString();
    };
  }

  private static String of(Step step) {
    return switch (step) {
      case Step.Put(var key, var value, _, _) ->
          "put " + text(key) + (value == null ? " as it is" : "=" + value(value));
      case Step.Delete(var range, _) -> "delete " + text(range.from());
      case Step.Get(var key) -> "get " + text(key);
      case Step.Range(_, var at) -> "range" + of(at);
      case Step.OfFence _ -> step.toString();
      case Step.Choice(var conditions, var success, var failure) ->
          "txn of "
              + conditions.size()
              + " compares, "
              + success.stream().map(Describe::of).toList()
              + " else "
              + failure.stream().map(Describe::of).toList();
    };
  }

  private static String of(List<Guard> guards) {
    return guards.stream()
        .map(guard -> " with " + guard.fence() + "#" + guard.token())
        .collect(Collectors.joining());
  }

  /** A value, shortened if it is long. */
  private static String value(byte[] bytes) {
    return bytes.length <= 40
        ? text(bytes)
        : text(Arrays.copyOf(bytes, 12)) + " (" + bytes.length + " bytes)";
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
