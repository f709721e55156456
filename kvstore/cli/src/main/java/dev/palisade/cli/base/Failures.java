package dev.palisade.cli.base;

import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.client.FenceState;
import dev.palisade.client.FencedException;
import dev.palisade.client.NoQuorumException;
import dev.palisade.client.NotLeaderException;
import dev.palisade.client.OverQuotaException;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.RefusedException;
import dev.palisade.client.TimedOutException;
import dev.palisade.client.UnguardedException;
import dev.palisade.client.UnknownOutcomeException;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.server.NodeFailedException;
import dev.palisade.kv.state.store.StateFormatException;
import dev.palisade.kv.state.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.rocksdb.RocksDBException;

/** Turns exceptions into messages for the user. */
public final class Failures {
  private Failures() {}

  /** The exit code and the message for an exception; unwraps wrappers. */
  public static CommandFailed of(Throwable thrown) {
    Throwable cause = thrown.getCause();
    if (isWrapper(thrown) && cause != null) {
      return of(cause);
    }
    return switch (thrown) {
      case CommandFailed failure -> failure;
      case PalisadeException refused -> ofClient(refused);
      case InterruptedException interrupted ->
          new CommandFailed(ExitCode.INTERRUPTED, "interrupted");
      case IllegalArgumentException wrong -> new CommandFailed(ExitCode.USAGE, Reasons.of(wrong));
      case IOException io -> new CommandFailed(ExitCode.ERROR, Reasons.of(io));
      case OutOfMemoryError tooLarge -> new CommandFailed(ExitCode.ERROR, Reasons.of(tooLarge));
      case NodeFailedException node ->
          new CommandFailed(ExitCode.ERROR, String.valueOf(node.getMessage()));
      case StateFormatException format ->
          new CommandFailed(ExitCode.ERROR, String.valueOf(format.getMessage()));
      case StoreException store -> new CommandFailed(ExitCode.ERROR, Reasons.of(store));
      case RocksDBException rocks -> new CommandFailed(ExitCode.ERROR, Reasons.of(rocks));
      default ->
          new CommandFailed(
              ExitCode.ERROR,
              "unexpected: %s (%s); --debug shows where"
                  .formatted(Reasons.of(thrown), thrown.getClass().getSimpleName()));
    };
  }

  private static CommandFailed notHolder(UnguardedException refusal) {
    return new CommandFailed(
        ExitCode.FENCED,
        ("refused: key '%s' lies below the protected prefix '%s', but the write does not prove the etcd lock '%s';"
                + " add --fence with the $PALISADE_FENCE that your own 'palisade lock --etcd' returned before this work began%s")
            .formatted(
                refusal.key(),
                refusal.prefix(),
                refusal.lockKey().orElseThrow(),
                WireErrors.OR_STOP),
        Optional.of(
            Json.object()
                .put("reason", "unguarded")
                .put("lock_key", refusal.lockKey().orElseThrow().toString())
                .put("prefix", refusal.prefix().toString())));
  }

  private static CommandFailed ofClient(PalisadeException thrown) {
    return switch (thrown) {
      case FencedException fenced ->
          new CommandFailed(ExitCode.FENCED, sentence(fenced), Optional.of(evidence(fenced)));
      case UnguardedException unguarded when unguarded.lockKey().isPresent() ->
          notHolder(unguarded);
      case UnguardedException unguarded ->
          new CommandFailed(
              ExitCode.FENCED,
              "refused: key '"
                  + unguarded.key()
                  + "' is protected by "
                  + (unguarded.fence().isEmpty()
                      ? "a fence that you may not see"
                      : "fence '" + unguarded.fence() + "'")
                  + " (prefix '"
                  + unguarded.prefix()
                  + "'), but the write carries no token of that fence; add --fence "
                  + (unguarded.fence().isEmpty() ? "NAME" : unguarded.fence())
                  + ":TOKEN with the token that your own grant or lock returned before this work began; "
                  + WireErrors.NO_READER
                  + "; "
                  + WireErrors.OWN_PROOF,
              Optional.of(
                  Json.object()
                      .put("reason", "unguarded")
                      .put("fence", unguarded.fence())
                      .put("prefix", unguarded.prefix().toString())));
      case OverQuotaException over ->
          new CommandFailed(
              ExitCode.ERROR,
              "refused: " + over.getMessage(),
              Optional.of(
                  Json.object()
                      .put("reason", "over_quota")
                      .put("prefix", over.prefix().toString())
                      .put("used_bytes", over.usedBytes())
                      .put("limit_bytes", over.limitBytes())
                      .put("added_bytes", over.addedBytes())));
      case NoQuorumException noQuorum -> noQuorum(noQuorum, "refused");
      case NotLeaderException notLeader -> noQuorum(notLeader, "refused");
      case TimedOutException timedOut -> noQuorum(timedOut, "refused");
      case UnknownOutcomeException unknown -> noQuorum(unknown, "unknown");
      case RefusedException refused ->
          new CommandFailed(ExitCode.ERROR, "refused: " + refused.getMessage());
    };
  }

  private static CommandFailed noQuorum(PalisadeException thrown, String outcome) {
    String reason = thrown.isWrongPort() ? "cannot connect: " : "no quorum: ";
    return new CommandFailed(
        ExitCode.NO_QUORUM,
        (outcome.equals("unknown") ? "outcome unknown: " : reason) + thrown.getMessage(),
        Optional.of(Json.object().put("outcome", outcome)));
  }

  /** Why a token was refused, and who holds the fence now. */
  static String sentence(FencedException fenced) {
    FenceState state = fenced.state();
    String token = "token " + fenced.presentedToken() + " of fence '" + state.fence() + "'";
    String now =
        state.kind() == FenceState.Kind.EXTERNAL
            ? "the highest token seen is " + state.currentToken()
            : "token "
                + state.currentToken()
                + " is held by '"
                + state.holder()
                + "' since "
                + HlcText.show(state.since().bits());
    String stop = "; " + WireErrors.STOP;
    return switch (fenced.reason()) {
      case STALE -> "fenced: " + token + " is stale; " + now + stop;
      case NEVER_MINTED -> "fenced: " + token + " was never minted; " + now + stop;
      case RELEASED -> "fenced: " + token + " was released" + stop;
      // The holder of etcd's lock of this name has no token of the fence.
      case HELD ->
          "fenced: fence '"
              + state.fence()
              + "' is not free; "
              + (state.currentToken() == 0 ? "it is held by " + state.holder() : now);
      case NO_SUCH_FENCE -> "fenced: there is no fence '" + state.fence() + "'" + stop;
      case PARENT_ENDED ->
          "fenced: "
              + token
              + " ended with its parent"
              + state.parent().map(parent -> ", " + parent).orElse("")
              + stop;
      case OTHER, OTHER_CLUSTER -> "fenced: " + fenced.getMessage();
    };
  }

  private static Json evidence(FencedException fenced) {
    return Json.object()
        .put("reason", fenced.reason().name().toLowerCase(Locale.ROOT))
        .put("presented_token", fenced.presentedToken())
        .put("fence", fenced.state().fence())
        .put("current_token", fenced.currentToken())
        .put("holder", fenced.holder())
        .put("since", HlcText.show(fenced.since().bits()))
        .put("released", fenced.state().released());
  }

  private static boolean isWrapper(Throwable thrown) {
    return thrown instanceof CompletionException
        || thrown instanceof ExecutionException
        || thrown instanceof UncheckedIOException;
  }
}
