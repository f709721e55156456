package dev.palisade.sim.client;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Query.Answer;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.Result;
import org.jspecify.annotations.Nullable;

/** Converts answers from the wire format to outcomes of the state machine. */
final class WireAnswers {
  private WireAnswers() {}

  /** The answer to a get or a range. */
  static Answer of(Result result) {
    if (result.hasGet()) {
      GetResponse get = result.getGet();
      return new Answer.Got(get.hasKv() ? pair(get.getKv()) : null, get.getRevision());
    }
    RangeResponse range = result.getRange();
    return new Answer.Ranged(
        new RangeResult(
            range.getKvsList().stream().map(WireAnswers::pair).toList(),
            range.getCount(),
            range.getMore()),
        range.getRevision());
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
