package dev.palisade.sim.client;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Result;
import dev.palisade.sim.client.SimCall.Ending;
import dev.palisade.sim.oracle.AppliedLog;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Oracles;
import dev.palisade.sim.oracle.RealTimeOrder;
import dev.palisade.sim.oracle.Violation;
import org.jspecify.annotations.Nullable;

/** Passes the answers that clients got to the oracles. Not thread-safe. */
final class OracleReporter {
  private final AppliedLog applied;
  private final RealTimeOrder history;

  OracleReporter(Oracles oracles) {
    applied = oracles.applied();
    history = oracles.history();
  }

  /** Reports how a call ended; returns a short description. */
  String report(SimCall call, Ending ending) {
    return switch (ending) {
      case Ending.Answered(var result) -> answered(call, result);
      case Ending.Refused(var why, var error) -> refused(call, why, error);
      case Ending.Unknown(var why) -> "unknown: " + why;
    };
  }

  private String answered(SimCall call, Result result) {
    boolean isWrite = call.operation() instanceof ClientOperation.Write;
    if (result.hasGet() || result.hasRange() || (result.hasTxn() && !isWrite)) {
      return read(call, queryOf(call), WireAnswers.of(result));
    }
    if (!(call.operation() instanceof ClientOperation.Write(_, var value))) {
      throw new Violation(
          Oracle.STATE_MODEL, call + " was answered with " + result.getOutcomeCase());
    }
    return switch (result.getOutcomeCase()) {
      case PUT -> {
        long revision = result.getPut().getRevision();
        applied.acknowledged(value, revision);
        yield wrote(call, revision);
      }
      case TXN -> {
        long revision = result.getTxn().getRevision();
        if (result.getTxn().getSucceeded()) {
          applied.acknowledged(value, revision);
          yield wrote(call, revision);
        }
        applied.refused(value, "its compare failed");
        yield changedNothing(call, revision);
      }
      case DELETE -> {
        long revision = result.getDelete().getRevision();
        yield result.getDelete().getDeleted() > 0
            ? wrote(call, revision)
            : changedNothing(call, revision);
      }
      case GRANT -> wrote(call, result.getGrant().getToken());
      case RELEASE -> wrote(call, result.getRelease().getRevision());
      case UNPROTECT -> wrote(call, result.getUnprotect().getRevision());
      case COMPACT, DECLARE_EXTERNAL, PROTECT -> "done";
      default ->
          throw new Violation(
              Oracle.STATE_MODEL, call + " was answered with " + result.getOutcomeCase());
    };
  }

  private String wrote(SimCall call, long revision) {
    history.wrote(call, call.begun(), revision);
    return "revision " + revision;
  }

  private String changedNothing(SimCall call, long revision) {
    history.read(call, call.begun(), revision);
    return "nothing changed at revision " + revision;
  }

  private String read(SimCall call, Query query, Query.Answer answer) {
    applied.read(query, answer);
    return switch (answer) {
      case Query.Answer.Got(var found, var revision) -> {
        sawNewest(call, query, revision);
        yield (found == null ? "nothing" : found.modRevision()) + " at revision " + revision;
      }
      case Query.Answer.Ranged(var result, var revision) -> {
        sawNewest(call, query, revision);
        yield result.pairs().size() + " pairs at revision " + revision;
      }
      case Query.Answer.Transacted(var root) -> {
        sawNewest(call, query, root.revision());
        yield root.results().size() + " results at revision " + root.revision();
      }
      case Query.Answer.Refused _,
          Query.Answer.FenceChecked _,
          Query.Answer.FencesListed _,
          Query.Answer.LastChanged _,
          Query.Answer.FenceRemembered _ ->
          "refused";
    };
  }

  private void sawNewest(SimCall call, Query query, long revision) {
    if (call.operation() instanceof ClientOperation.Read && query.at() instanceof Query.At.Newest) {
      history.read(call, call.begun(), revision);
    }
  }

  private String refused(SimCall call, String why, @Nullable Error error) {
    switch (call.operation()) {
      case ClientOperation.Write(_, var value) -> {
        if (!value.isEmpty()) {
          applied.refused(value, why);
        }
      }
      case ClientOperation.Read(var query) -> {
        readRefused(query, error);
        // A linearizable read, so the node must know everything that was acknowledged before.
        if (error != null
            && WireAnswers.refusal(error) instanceof Query.Answer.Refused(var reason)
            && reason instanceof Outcome.Invalid
            && query.at() instanceof Query.At.Revision(var asked)) {
          history.isToCome(call, call.begun(), asked);
        }
      }
      case ClientOperation.StaleRead(var query) -> readRefused(query, error);
    }
    return "refused: " + why;
  }

  private void readRefused(Query query, @Nullable Error error) {
    Query.Answer answer = error == null ? null : WireAnswers.refusal(error);
    if (answer != null) {
      applied.read(query, answer);
    }
  }

  private static Query queryOf(SimCall call) {
    return switch (call.operation()) {
      case ClientOperation.Read(var query) -> query;
      case ClientOperation.StaleRead(var query) -> query;
      case ClientOperation.Write _ ->
          throw new Violation(Oracle.STATE_MODEL, call + " was answered as a read");
    };
  }
}
