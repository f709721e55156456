package dev.palisade.sim.client;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Query.Answer;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.TxnResult;
import org.jspecify.annotations.Nullable;

/** Converts answers from the wire format to outcomes of the state machine. */
final class WireAnswers {
  private WireAnswers() {}

  /** The answer to a get, a range, or a transaction that ran as a read. */
  static Answer of(Result result) {
    if (result.hasGet()) {
      GetResponse get = result.getGet();
      return new Answer.Got(get.hasKv() ? pair(get.getKv()) : null, get.getRevision());
    }
    return result.hasTxn()
        ? new Answer.Transacted(chosen(result.getTxn()))
        : new Answer.Ranged(range(result.getRange()), result.getRange().getRevision());
  }

  private static StepResult.Chosen chosen(TxnResponse txn) {
    return new StepResult.Chosen(
        txn.getSucceeded(),
        txn.getResultsList().stream().map(WireAnswers::read).toList(),
        txn.getRevision());
  }

  private static StepResult read(TxnResult result) {
    GetResponse get = result.getGet();
    RangeResponse range = result.getRange();
    return switch (result.getResultCase()) {
      case GET ->
          new StepResult.Get(get.hasKv() ? pair(get.getKv()) : null, get.getNewestRevision());
      case RANGE ->
          new StepResult.Range(range(range), range.getRevision(), range.getNewestRevision());
      case FENCE ->
          new StepResult.Fence(
              result.getFence().getToken(),
              result.getFence().getHolder(),
              result.getFence().getRevision());
      case TXN -> chosen(result.getTxn());
      case PUT, DELETE, RESULT_NOT_SET ->
          throw new IllegalArgumentException("not the result of a read: " + result);
    };
  }

  private static RangeResult range(RangeResponse range) {
    return new RangeResult(
        range.getKvsList().stream().map(WireAnswers::pair).toList(),
        range.getCount(),
        range.getMore());
  }

  /** The state machine's refusal of a read; null if the error comes from elsewhere. */
  static Answer.@Nullable Refused refusal(Error error) {
    return switch (error.getCode()) {
      case COMPACTED ->
          new Answer.Refused(
              new Outcome.RevisionCompacted(error.getCompacted().getCompactedRevision()));
      case INVALID -> new Answer.Refused(new Outcome.Invalid(error.getMessage()));
      default -> null;
    };
  }

  private static KeyValue pair(dev.palisade.proto.kv.KeyValue pair) {
    return new KeyValue(
        pair.getKey().toByteArray(),
        pair.getValue().toByteArray(),
        pair.getCreateRevision(),
        pair.getModRevision(),
        pair.getVersion(),
        pair.getHlc(),
        pair.getLease());
  }
}
