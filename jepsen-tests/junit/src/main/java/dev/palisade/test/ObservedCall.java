package dev.palisade.test;

import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A call with its answer.
 *
 * @param began when it began, as a number in the sequence of the test's events
 * @param ended when it ended, in the same sequence
 */
record ObservedCall(long began, long ended, Operation request, Result answer) {
  /** A step of a transaction that ran. */
  record Step(TxnOperation operation, TxnResult result) {}

  /** The revision that the call created or saw; 0 if its answer does not say. */
  long revision() {
    return switch (answer.getOutcomeCase()) {
      case PUT -> answer.getPut().getRevision();
      case DELETE -> answer.getDelete().getRevision();
      case TXN ->
          request.getTxn().getRead() == Consistency.STALE ? 0 : answer.getTxn().getRevision();
      case GRANT -> answer.getGrant().getToken();
      case GET -> isOfThePresent() ? answer.getGet().getRevision() : 0;
      case RANGE -> isOfThePresent() ? answer.getRange().getRevision() : 0;
      default -> 0;
    };
  }

  /** Whether a read had to see the newest state. */
  private boolean isOfThePresent() {
    if (request.hasGet()) {
      return !answer.getGet().getStale()
          && request.getGet().getAtRevision() == 0
          && request.getGet().getAtHlc() == 0;
    }
    return !answer.getRange().getStale()
        && request.getRange().getAtRevision() == 0
        && request.getRange().getAtHlc() == 0;
  }

  /** Whether it created its revision, rather than only saw it. */
  boolean writes() {
    return switch (answer.getOutcomeCase()) {
      case PUT, GRANT -> true;
      case DELETE -> answer.getDelete().getDeleted() > 0;
      case TXN ->
          steps().stream()
              .map(Step::result)
              .anyMatch(each -> each.hasPut() || each.getDelete().getDeleted() > 0);
      default -> false;
    };
  }

  /** The steps that a transaction ran, on all levels, in order. */
  List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    addSteps(request.getTxn(), answer.getTxn(), steps);
    return steps;
  }

  private static void addSteps(TxnRequest txn, TxnResponse response, List<Step> steps) {
    List<TxnOperation> ran = response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
    for (int i = 0; i < Math.min(ran.size(), response.getResultsCount()); i++) {
      if (ran.get(i).hasTxn()) {
        addSteps(ran.get(i).getTxn(), response.getResults(i).getTxn(), steps);
      } else {
        steps.add(new Step(ran.get(i), response.getResults(i)));
      }
    }
  }

  @Override
  public String toString() {
    String what = request.getRequestCase().name().toLowerCase(Locale.ROOT);
    return switch (request.getRequestCase()) {
      case PUT -> what + " '" + request.getPut().getKey().toStringUtf8() + "'";
      case GET -> what + " '" + request.getGet().getKey().toStringUtf8() + "'";
      case DELETE -> what + " '" + request.getDelete().getKey().toStringUtf8() + "'";
      case GRANT -> what + " of fence '" + request.getGrant().getFence() + "'";
      default -> what;
    };
  }
}
